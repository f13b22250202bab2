#pragma once

#include "kondctl/why/graph/snapshot.hpp"
#include "kondctl/why/views/live_graph.hpp"

#include <cstdint>
#include <deque>
#include <string>
#include <unordered_map>
#include <utility>

namespace konductor::kondctl {

/// Turns a series of graphs into what the dashboard's page asks for: the nodes that have changed since a version.
class Feed {
 public:
  /// `cluster_name` is for people.
  explicit Feed(std::string cluster_name) : cluster_name_(std::move(cluster_name)) {}

  /// The graph was built from `cluster`.
  void update(const Graph& graph, const Snapshot& cluster);
  /// Returns JSON. It has all nodes if `since` is 0, unknown or too old. The picture has the last graph of update().
  [[nodiscard]] std::string changes(std::uint64_t since, const LiveGraph& picture) const;

 private:
  struct Entry {
    std::string json;
    std::uint64_t changed = 0;  // versions
    std::uint64_t seen = 0;
  };

  std::string cluster_name_;
  std::uint64_t version_ = 0;
  std::uint64_t complete_from_ = 1;  // `removed_` has all that was removed after this version
  std::unordered_map<std::string, Entry> entries_;
  std::deque<std::pair<std::uint64_t, std::string>> removed_;
};

}  // namespace konductor::kondctl

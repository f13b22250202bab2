#pragma once

#include "kondctl/why/graph/snapshot.hpp"
#include "kondctl/why/views/live_graph.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <deque>
#include <string>
#include <unordered_map>
#include <utility>

namespace konductor::kondctl {

/// Turns successive graphs into the updates that the dashboard's page polls for: the nodes changed since a version.
class Feed {
 public:
  explicit Feed(std::string cluster_name) : cluster_name_(std::move(cluster_name)) {}

  /// Begins a new version. The graph must have been built from `cluster`.
  void update(const Graph& graph, const Snapshot& cluster);
  /// Returns JSON, with all nodes if `since` is 0, unknown or too old. `live` must have the graph of the last update().
  [[nodiscard]] std::string changes(std::uint64_t since, const LiveGraph& live) const;

 private:
  struct Entry {
    std::string json;
    std::uint64_t changed = 0;  // the version that last changed the node
    std::uint64_t seen = 0;     // the last version that had the node
    std::uint64_t number = 0;   // a short name for the id
  };

  [[nodiscard]] Entry& keep(const std::string& id);
  void store(Entry& entry, const nlohmann::json& shown) const;
  /// Gives each claim beyond the heads of a primitive's lists an entry. Returns the numbers of the waiting ones.
  [[nodiscard]] nlohmann::json add_further_claims(const Graph& graph, const Snapshot& cluster, NodeId id);

  std::string cluster_name_;  // the page shows it
  std::uint64_t version_ = 0;
  std::uint64_t last_number_ = 0;
  std::uint64_t complete_from_ = 1;                            // `removed_` has every removal after this version
  std::unordered_map<std::string, Entry> entries_;             // by Node::id, or by the id of a claim
  std::deque<std::pair<std::uint64_t, std::string>> removed_;  // version and Node::id, the oldest first
};

}  // namespace konductor::kondctl

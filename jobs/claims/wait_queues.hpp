#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace konductor::jobs {

/// What a waiting workload asks for, if it must have several grants at once.
struct Demand {
  std::string queue = {};                    // equal for workloads of a namespace with equal requirements
  std::vector<std::string> primitives = {};  // as "KIND/NAMESPACE/NAME"
  std::int64_t priority = 0;
  std::int64_t created = 0;  // of the workload, in microseconds since the epoch
  bool is_starved = false;   // it has given grants back too often
};

/// Keeps workloads that need several grants from taking grants away from each other forever. Among workloads with the
/// same demand, only the first asks. The oldest starved workload "insists": it keeps its grants while it waits for
/// more. A new leader rebuilds the same queues from the workloads.
class WaitQueues {
 public:
  /// Sets or removes the demand of a workload. Returns the key of another workload that has become first in its queue.
  std::optional<std::string> put(const std::string& key, std::optional<Demand> demand);

  [[nodiscard]] bool contains(const std::string& key) const { return entries_.contains(key); }
  [[nodiscard]] bool has_queue(const std::string& queue) const { return queues_.contains(queue); }
  [[nodiscard]] bool is_first(const std::string& key) const;
  /// Returns whether this is the oldest starved workload among those that share a primitive with it.
  [[nodiscard]] bool insists(const std::string& key) const;

 private:
  struct Entry {
    Demand demand;
    std::uint64_t number = 0;  // orders workloads that were created in the same second
  };
  using Rank = std::tuple<std::int64_t, std::int64_t, std::uint64_t>;  // negated priority, creation time, Entry::number
  using Starved = std::tuple<std::string, std::int64_t, std::uint64_t>;  // primitive, creation time, Entry::number
  static Rank rank_of(const Entry& entry) { return {-entry.demand.priority, entry.demand.created, entry.number}; }

  std::map<std::string, Entry> entries_;                       // by workload key
  std::map<std::string, std::map<Rank, std::string>> queues_;  // the keys in each queue
  std::set<Starved> starved_;                                  // an element for each primitive of each starved workload
  std::uint64_t joined_ = 0;                                   // the last Entry::number
};

}  // namespace konductor::jobs

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace konductor::jobs {

/// What a waiting workload asks for, if it must have several grants at once.
struct Demand {
  std::string queue = {};                    // equal for workloads of a namespace with equal requirements
  std::vector<std::string> primitives = {};  // see primitive_path()
  std::int64_t priority = 0;
  std::int64_t since = 0;   // when the workload began to wait, in microseconds since the epoch
  bool is_starved = false;  // it has given grants back too often
  bool operator==(const Demand&) const = default;
};

/// Keeps workloads that need several grants from taking grants away from each other forever. Among workloads with the
/// same demand, only the first ones by priority and age may ask. The *width* of their queue says how many. The oldest
/// starved workload "insists": it keeps its grants while it waits for more.
class WaitQueues {
 public:
  using Keys = std::vector<std::string>;

  /// The oldest workload of a queue also asks once this many have passed it, so that a primitive can age its priority.
  static constexpr int max_passed = 16;

  explicit WaitQueues(std::size_t first_width = 1) : first_width_(first_width) {}

  // Each of these three returns the workloads for which may_ask() may have changed.
  /// Sets or removes the demand of a workload.
  Keys put(const std::string& key, std::optional<Demand> demand);
  /// Removes a workload that has got all its grants, and lets one more workload of its queue ask.
  Keys widen(const std::string& key);
  /// The workload gives grants back, because it lacks `primitive`. Only the first of its queue may still ask.
  Keys narrow(const std::string& key, const std::string& primitive);

  [[nodiscard]] bool contains(const std::string& key) const { return entries_.contains(key); }
  [[nodiscard]] bool has_queue(const std::string& queue) const { return queues_.contains(queue); }
  /// Returns true for a workload without a demand too.
  [[nodiscard]] bool may_ask(const std::string& key) const;
  /// Returns whether the workload's queue has had several workloads at once.
  [[nodiscard]] bool has_peers(const std::string& key) const;
  /// Returns the primitive of the last narrow() of the workload's queue.
  [[nodiscard]] std::optional<std::string> bottleneck_of(const std::string& key) const;
  /// Returns whether this is the oldest starved workload among those that share a primitive with it.
  [[nodiscard]] bool insists(const std::string& key) const;

 private:
  using Age = std::pair<std::int64_t, std::string>;  // Demand::since, and the workload's key
  using Rank = std::pair<std::int64_t, Age>;         // begins with the negated priority
  struct Queue {
    std::size_t width = 1;
    std::set<Rank> askers = {};  // the best `width` workloads
    std::set<Rank> others = {};
    std::set<Age> by_age = {};
    int passed = 0;  // how many workloads have got their grants since the first of `by_age` is the oldest
    bool has_peers = false;
    std::optional<std::string> bottleneck = {};
  };

  void remove(const std::string& key, const Demand& demand);
  void add(const std::string& key, const Demand& demand);
  void rebalance(const std::string& name, Keys& changed);
  [[nodiscard]] const Queue* queue_of(const std::string& key) const;

  std::size_t first_width_;
  std::map<std::string, Demand> entries_;          // by workload key
  std::map<std::string, Queue> queues_;            // never empty between two calls
  std::set<std::pair<std::string, Age>> starved_;  // an element for each primitive of each starved workload
};

}  // namespace konductor::jobs

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace konductor::jobs {

/// The needs of a Job that must have several grants at once, and lacks one of them.
struct Demand {
  std::string queue;                    // the same for all Jobs of a namespace that need the same units
  std::vector<std::string> primitives;  // as "KIND/NAMESPACE/NAME"
  std::int64_t priority = 0;
  std::int64_t created = 0;
  bool is_starved = false;  // it has given back too often
};

/// Decides which of these Jobs may ask, and which may keep what it gets. docs/decisions/0026 has the reasons. A new
/// leader builds the same queues from the Jobs.
class WaitQueues {
 public:
  /// Sets the demand of a Job, or ends it. Returns the key of another Job that is first in its queue because of this.
  std::optional<std::string> put(const std::string& key, std::optional<Demand> demand);

  [[nodiscard]] bool has_job(const std::string& key) const { return members_.contains(key); }
  [[nodiscard]] bool has_queue(const std::string& queue) const { return queues_.contains(queue); }
  /// Returns false if another Job that needs the same goes before this one.
  [[nodiscard]] bool is_first(const std::string& key) const;
  /// Returns whether this is the oldest starved Job among those that share a primitive with it.
  [[nodiscard]] bool insists(const std::string& key) const;

 private:
  struct Member {
    Demand demand;
    std::uint64_t number = 0;  // orders Jobs that were created in the same second
  };
  using Rank = std::tuple<std::int64_t, std::int64_t, std::uint64_t>;
  using Starved = std::tuple<std::string, std::int64_t, std::uint64_t>;  // primitive, creation, Member::number
  static Rank rank_of(const Member& member) { return {-member.demand.priority, member.demand.created, member.number}; }

  std::map<std::string, Member> members_;                      // by the keys of the Jobs
  std::map<std::string, std::map<Rank, std::string>> queues_;  // the keys in each queue
  std::set<Starved> starved_;                                  // an element for each primitive of each starved Job
  std::uint64_t joined_ = 0;
};

}  // namespace konductor::jobs

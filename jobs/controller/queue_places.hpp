#pragma once

#include "jobs/claims/blocked_locks.hpp"
#include "jobs/claims/claim_step.hpp"
#include "jobs/claims/wait_queues.hpp"
#include "jobs/controller/machine_parts.hpp"

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace konductor::jobs {

/// Knows the place of each waiting workload among the others: since when it waits, whether it may ask now, and for
/// which lock it should ask first. See docs/internals/design.md#several-locks.
///
/// Nothing here is needed for a limit to hold. A new leader begins empty, and learns it again.
class QueuePlaces {
 public:
  /// How long the workload has waited for its awaited_claim().
  struct Wait {
    std::optional<kube::MonoTime> acknowledged;  // when the operator's answer was first seen
    kube::Duration for_consumed{0};              // includes the waits for earlier consumed grants
  };

  explicit QueuePlaces(const MachineParts& parts) : parts_(parts) {}

  /// Records the workload's state, and sets the members of `context` that depend on other workloads.
  void update(const std::string& key, const KnownWorkload& known, const Requirements& requirements, const Wait& wait,
              kube::Now now, StepContext& context);
  /// Until its next update(), no other workload waits behind this one.
  void stand_aside(const std::string& key);
  void forget(const std::string& key);

  /// Returns the place for the claim that `step` creates.
  [[nodiscard]] ClaimPlace place_for(const Workload& workload, const Step& step, kube::WallTime now);

 private:
  /// What is known of a workload that has waited for an opening, until shortly after the opening.
  struct Opening {
    std::vector<std::string> primitives = {};      // those that it will ask, as counted in `at_openings_`
    bool was_closed = false;                       // it has waited for a primitive that `closes`
    std::optional<kube::MonoTime> opened_at = {};  // absent while it waits
  };
  struct PerWorkload {
    std::optional<kube::WallTime> since;  // absent unless it waits
    bool keeps_place = false;             // its claims carry `since`
    bool has_queued = false;              // see StepContext
    std::optional<Opening> opening;
    bool announces_first = false;  // an older rival waits for that
  };
  /// The arguments of update(), for a workload that waits.
  struct Asker {
    const Workload& workload;
    const Claims& claims;
    const Requirements& requirements;
    BlockedLocks::Waiter waiter;
    kube::Now now;
  };

  kube::WallTime tick(kube::WallTime now);
  kube::WallTime begin_wait(const Workload& workload, const Claims& claims, kube::WallTime now);
  void follow_opening(const Asker& asker, StepContext& context);
  void leave_opening(PerWorkload& state);
  bool awaits_newer_rival(const Asker& asker);
  void join_throttled(const Asker& asker, kube::Duration consumed_wait, StepContext& context);
  void join_queue(const Asker& asker, StepContext& context);
  [[nodiscard]] const Requirement* first_choice(const Asker& asker) const;
  [[nodiscard]] std::optional<BlockedLocks::Waiter> first_waiter(const Asker& asker, const Requirement& lock) const;
  void wake(const WaitQueues::Keys& keys);

  /// A new queue lets many ask, so that the operator orders them if all goes well, but not thousands.
  static constexpr std::size_t first_width = 32;
  /// A primitive that has opened grants to all at once, and these grants soon expire. This many starts fit into that
  /// time even at 20 requests a second.
  static constexpr std::size_t starts_at_once = 16;

  MachineParts parts_;
  std::map<std::string, PerWorkload> workloads_;  // by workload key
  WaitQueues queues_{first_width};                // workloads that need several held grants
  WaitQueues throttled_;                          // a throttled workload stays here until it starts
  WaitQueues long_waiters_;                       // throttled workloads that have exceeded long_wait and still wait
  WaitQueues starters_{starts_at_once};           // workloads that lack only the grants of primitives that close
  BlockedLocks blocked_;
  std::map<std::string, std::size_t> at_openings_;  // by primitive_path(): how many workloads have it in their Opening
  kube::WallTime last_tick_{};
  std::uint64_t waits_begun_ = 0;
};

}  // namespace konductor::jobs

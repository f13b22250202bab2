#pragma once

#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/workloads/pod.hpp"

#include <chrono>
#include <optional>
#include <span>
#include <vector>

/// Decides which claim a waiting workload creates, changes or deletes next.
namespace konductor::jobs {

/// A workload that has waited this long for a consumed grant is "throttled": it gives its held grants back, and waits
/// for a reservation first. See docs/internals/design.md#throttled-workloads.
inline constexpr kube::Duration long_wait = std::chrono::seconds{10};

/// The next write for a workload. After that write, deciding again returns the following step.
struct Step {
  enum class Kind {
    none,             // nothing to do until something changes
    write_primitive,  // create or update the primitive that is made for this workload alone
    create_claim,     // create the claim for `requirement`
    confirm,          // let the announced or reserved `claim` ask for its grant
    defer,            // let `claim`, which waits for a consumed grant, only reserve it
    mark_overtaken,   // record on the waiting `claim` that a newer workload has started
    yield,            // delete the reserved `claim`, because another reservation takes too long
    set_priority,     // give the waiting `claim` the workload's priority
    start,            // all requirements are met: let the workload run
    fail,             // the workload can never start, or is replaced: end it
    complete,         // the work was done elsewhere: end the workload as a success
    mark_spent,       // list the unwanted grant `claim` in the started_annotation, so that no replica uses it
    give_back,        // like mark_spent, because the workload lacks another grant
    suspend,          // the run is over: suspend the workload, so that another run must wait
    remove,           // delete `claim`; if it is granted, first wait until no Pod of the workload runs
  };
  Kind kind = Kind::none;
  const Requirement* requirement = nullptr;
  const ManagedClaim* claim = nullptr;
  const char* outcome = nullptr;                     // for `remove`: report this on the claim, and do not delete it yet
  core::Intent intent = core::Intent::acquire;       // for `create_claim`
  std::optional<kube::Duration> requeue_after = {};  // for `none`: decide again after this time
};

/// The inputs of a step besides the workload and its claims.
struct StepContext {
  kube::WallTime now{};
  bool may_ask = true;                        // see WaitQueues
  bool insists = false;                       // it keeps its grants while it waits for more
  bool has_waited = false;                    // `waited` is too long for a grant that was free
  const Workload* deleted = nullptr;          // the last known state of a deleted workload
  kube::Duration waited{0};                   // for the awaited_claim(), since the operator acknowledged it
  int yields = 0;                             // how many `yield` steps the workload has taken
  bool expects_long_wait = false;             // it, or a workload with equal requirements, has exceeded long_wait
  bool is_throttled = false;                  // it has exceeded long_wait at some time since it began to wait
  bool follows_throttled = false;             // a throttled workload with equal requirements goes first
  bool insists_while_throttled = false;       // like `insists`, while it waits for a consumed grant
  GateHistory gates = {};                     // only for a Pod
  bool cannot_start_now = false;              // WaitOptions::forbids_waiting(), and its time_to_give_up() has passed
  const Requirement* first_choice = nullptr;  // the unmet lock to ask for next; null: the first in the fixed order
  bool waits_briefly = false;                 // see MachineSettings::brief_wait
  bool has_peers = false;                     // other workloads have the same locks and keys
  bool is_starved = false;                    // see Demand
  bool has_queued = false;                    // it has waited for a lock since it began to wait
  bool is_misplaced = false;     // it may not ask, and waits for another lock than the one that its queue lacks
  bool is_paced = false;         // enough other workloads are asking the primitive that has opened
  bool announces_first = false;  // an older rival waits for its announcement
  bool awaits_rival = false;     // it waits for the announcement of a newer rival
};

/// Returns the next step towards meeting all requirements of a workload that has not started. The result does not
/// depend on how the workload is suspended or started, so it is never `fail`, `complete` or `suspend`.
[[nodiscard]] Step next_claim_step(const Claims& claims, const Requirements& requirements, const StepContext& context);

enum class RequirementStage {
  met,           // this requirement and all earlier ones are met
  out_of_order,  // met, but an earlier requirement is not; such a grant is always given back
  next,          // the workload asks for it now
  later
};
/// `met` has an element for each requirement, in order. While a claim waits, the workload asks for nothing else.
[[nodiscard]] std::vector<RequirementStage> stages_of(const std::vector<bool>& met, bool has_waiting_claim);

/// Returns a held grant that the workload must give back because it waits for `awaited`, or null.
[[nodiscard]] const ManagedClaim* grant_to_give_back(const ManagedClaim& awaited, const Claims& claims,
                                                     const Requirements& requirements, const StepContext& context);

/// Returns the first step in deleting a claim that no Pod has used.
[[nodiscard]] Step drop_claim(const ManagedClaim& claim);

[[nodiscard]] bool is_met(const Requirement& requirement, const Claims& claims);
/// Returns whether the workload waits for a primitive to open. It requests no grant meanwhile.
[[nodiscard]] bool waits_outside(const Claims& claims, const Requirements& requirements);
[[nodiscard]] bool lacks_held(const Claims& claims, const Requirements& requirements);
/// Returns the requirements for consumed grants. They come last in `requirements.all`.
[[nodiscard]] std::span<const Requirement> consumed_of(const Requirements& requirements);

/// For a workload that must start now or fail. If a primitive blocks the workload, returns for how long that must last
/// before the workload gives up. Returns nothing if the workload proceeds, or if the operator has yet to answer.
[[nodiscard]] std::optional<kube::Duration> time_to_give_up(const Claims& claims, const Requirements& requirements);

/// Returns the claim that says that the workload's work is done already, or null.
[[nodiscard]] const ManagedClaim* done_claim(const Claims& claims, const Requirements& requirements);

/// Returns the claim whose grant the workload is waiting for, or null.
[[nodiscard]] const ManagedClaim* awaited_claim(const Claims& claims);
/// Returns the requirement of the awaited_claim() if that is for a held grant, and only has to wait. Otherwise null.
[[nodiscard]] const Requirement* awaited_lock(const Claims& claims, const Requirements& requirements);

[[nodiscard]] const ManagedClaim* held_grant(const Claims& claims);
/// Returns whether the workload has a held grant, or waits for one.
[[nodiscard]] bool competes_for_held(const Claims& claims);
/// Returns whether the awaited_claim() is for a consumed grant, and is not reserved yet.
[[nodiscard]] bool awaits_consumed_grant(const Claims& claims);
/// Returns whether the workload reserves a consumed grant while it lacks a held grant. That means it is throttled.
[[nodiscard]] bool reserves_without_held(const Claims& claims, const Requirements& requirements);

}  // namespace konductor::jobs

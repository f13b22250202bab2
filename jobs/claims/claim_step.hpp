#pragma once

#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/workloads/workload.hpp"

#include <chrono>
#include <optional>
#include <span>
#include <vector>

namespace konductor::jobs {

/// A Job that has waited so long for a consumed grant takes its turn to be far away. docs/decisions/0049 has the rules.
inline constexpr kube::Duration long_wait = std::chrono::seconds{10};

/// The next write that a Job needs. Decided again on its own result, the answer is the step after it.
struct Step {
  enum class Kind {
    rest,       // nothing, until something changes
    make,       // create the Job's own primitive `need`, or give it the present list
    ask,        // create the claim for `need`
    confirm,    // let `claim`, which is announced or reserved, ask for its grant
    defer,      // let `claim`, which waits for a consumed grant, only reserve it
    overtake,   // say on `claim`, which waits, that a newer Job has started
    yield,      // delete `claim`, which is reserved, because the Job waits too long for another one
    reorder,    // give `claim`, which waits, the Job's priority
    start,      // the Job has all that it needs: let it run
    fail,       // the Job waits in vain, or is replaced: end it
    complete,   // somebody else has done the Job's work: end it
    spend,      // the Job no longer asks for `claim`, which holds: mark it, so that nobody starts the Job with it
    give_back,  // the same, because the Job lacks another claim
    hold,       // the Job's run is over: suspend it, so that another run must wait
    remove,     // delete `claim`. If it holds, no Pod of the Job may still run
  };
  Kind kind = Kind::rest;
  const Requirement* need = nullptr;
  const KeptClaim* claim = nullptr;
  const char* outcome = nullptr;                // for `remove`: report this on the claim, and do not delete it yet
  core::Intent intent = core::Intent::acquire;  // for `ask`
  std::optional<kube::Duration> rest_for = {};  // for `rest`: time alone changes the step then
};

/// A step depends on these facts, and on the Job's own objects.
struct Situation {
  kube::WallTime now{};
  bool is_first = true;               // WaitQueues::is_first()
  bool insists = false;               // WaitQueues::insists()
  bool has_waited = false;            // the awaited_claim() was not granted at once
  const Workload* deleted = nullptr;  // the last state of a Job that no longer exists, if that is known
  kube::Duration waited{0};           // for the awaited_claim(), since the operator's answer
  int yields = 0;                     // the Job's steps `yield`
  bool may_announce = true;           // false: the operator has granted a claim that was only announced
  bool is_turn_far = false;           // it, or a Job with the same needs, awaits_turn() for longer than long_wait
  bool is_throttled = false;          // its turn was far at some time of this wait
  bool follows_throttled = false;     // it is throttled, and another such Job with the same needs goes first
  bool insists_on_turn = false;       // WaitQueues::insists(), among the throttled Jobs
};

/// Returns the next step towards all the claims of these needs, for a workload that has not started. It does not depend
/// on how the workload is held back or started, so it is never `fail`, `complete` or `hold`.
[[nodiscard]] Step next_claim_step(const std::vector<KeptClaim>& claims, const Requirements& needs,
                                   const Situation& situation);

enum class RequirementStage {
  met,           // and so are all needs before it
  out_of_order,  // it is met, but an earlier need is not. The Job gives such a grant back, also if it insists
  next,          // the Job asks for it now
  later
};
/// `met` has an element for each need, in their order. A Job whose claim waits asks for nothing else meanwhile.
[[nodiscard]] std::vector<RequirementStage> stages_of(const std::vector<bool>& met, bool has_waiting_claim);

/// Returns the step that begins to get rid of a claim which no Pod has used.
[[nodiscard]] Step drop_claim(const KeptClaim& claim);

/// Returns whether the Job has what it needs of this primitive.
[[nodiscard]] bool is_met(const Requirement& need, const std::vector<KeptClaim>& claims);
/// Returns whether the Job lacks a grant that it would keep while it runs.
[[nodiscard]] bool lacks_held(const std::vector<KeptClaim>& claims, const Requirements& needs);
/// Returns the needs for grants that a start uses up. They are the last ones.
[[nodiscard]] std::span<const Requirement> consumed_of(const Requirements& needs);

/// Returns the claim that says that the Job's work is done already, or null.
[[nodiscard]] const KeptClaim* done_claim(const std::vector<KeptClaim>& claims, const Requirements& needs);

/// Returns the claim for a grant that the Job waits for, or null.
[[nodiscard]] const KeptClaim* awaited_claim(const std::vector<KeptClaim>& claims);

/// Returns the first grant that the Job has and would keep while it runs, or null.
[[nodiscard]] const KeptClaim* held_grant(const std::vector<KeptClaim>& claims);
/// Returns whether the Job has such a grant, or asks for one.
[[nodiscard]] bool competes_for_held(const std::vector<KeptClaim>& claims);
/// Returns whether the awaited_claim() is for a consumed grant, and its turn has yet to come.
[[nodiscard]] bool awaits_turn(const std::vector<KeptClaim>& claims);
/// Returns whether the Job reserves a consumed grant while it lacks a held one. It is throttled then.
[[nodiscard]] bool reserves_without_held(const std::vector<KeptClaim>& claims, const Requirements& needs);

}  // namespace konductor::jobs

#pragma once

#include "jobs/claims/kept_claim.hpp"
#include "jobs/claims/lines.hpp"
#include "jobs/claims/needs.hpp"
#include "jobs/workloads/job.hpp"

#include <optional>
#include <vector>

namespace konductor::jobs {

/// The next write that a Job needs. Decided again on its own result, the answer is the step after it.
struct Step {
  enum class Kind {
    rest,       // nothing, until something changes
    make,       // create the Job's own primitive `need`, or give it the present list
    ask,        // create the claim for `need`
    reorder,    // give `claim`, which waits, the Job's priority
    start,      // the Job has all that it needs: let it run
    fail,       // the Job waits in vain: end it
    complete,   // somebody else has done the Job's work: end it
    spend,      // the Job no longer asks for `claim`, which holds: mark it, so that nobody starts the Job with it
    give_back,  // the same, because the Job lacks another claim
    hold,       // the Job's run is over: suspend it, so that another run must wait
    remove,     // delete `claim`. If it holds, no Pod of the Job may still run
  };
  Kind kind = Kind::rest;
  const Need* need = nullptr;
  const KeptClaim* claim = nullptr;
  const char* outcome = nullptr;  // for `remove`: report this on the claim, and do not delete it yet
};

/// A step depends on these facts, and on the Job's own objects.
struct Situation {
  kube::WallTime now{};
  bool is_first = true;          // Lines::is_first()
  bool insists = false;          // Lines::insists()
  bool has_waited = false;       // the awaited_claim() was not granted at once
  const Job* deleted = nullptr;  // the last state of a Job that no longer exists, if it had finished
};

/// `job` is null if it no longer exists. Two replicas may decide at the same time, and from old views. This is safe:
/// a claim that holds is only removed if the Job is over for good, or is suspended and names this claim as used.
/// Neither is ever undone. A finished Job that can restart is not over for good, so it is suspended first. Each write
/// has the resourceVersion of the object that it changes. Before `start`, `spend` and `give_back`, the caller must have
/// read each claim once since it knows this state of the Job.
[[nodiscard]] Step next_step(const Job* job, const std::vector<KeptClaim>& claims, const Needs& needs,
                             const Situation& situation = {});

/// Returns whether the Job's started_annotation names this claim.
[[nodiscard]] bool was_started_with(const Job& job, const KeptClaim& claim);

/// Returns whether the Job has what it needs of this primitive.
[[nodiscard]] bool is_met(const Need& need, const std::vector<KeptClaim>& claims);

/// Returns the claim that says that the Job's work is done already, or null.
[[nodiscard]] const KeptClaim* done_claim(const std::vector<KeptClaim>& claims, const Needs& needs);

/// Returns the claim for a grant that the Job waits for, or null.
[[nodiscard]] const KeptClaim* awaited_claim(const std::vector<KeptClaim>& claims);

/// Returns nothing unless the Job needs several grants, lacks one of them, and waits for nothing else.
[[nodiscard]] std::optional<Demand> demand_of(const Job* job, const std::vector<KeptClaim>& claims, const Needs& needs);

}  // namespace konductor::jobs

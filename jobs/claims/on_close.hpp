#pragma once

#include "jobs/claims/requirements.hpp"

#include <optional>
#include <string>

/// The rules for a Job with the on_close_annotation, which is stopped when one of its primitives closes.
///
/// The stop takes two writes. The first suspends the Job together with the stop_annotation, as a user would, so that
/// every admission policy lets it pass. The second removes that annotation again. From then on the Job is an ordinary
/// waiting Job: nothing but its suspension records the stop.
namespace konductor::jobs {

/// Returns why Konductor could not stop this Job and start it again. The message is for users.
[[nodiscard]] std::optional<std::string> find_on_close_problem(const std::vector<Requirement>& requirements,
                                                               const WaitOptions& options);

/// A user's stop_annotation alone does not suspend a running Job, so the closing must still find its requirements.
[[nodiscard]] Workload without_stop(Workload workload);

/// Returns the requirement because of which the Job must not run now, or null. The function does not wait for the
/// operator to publish a closing whose time is known.
[[nodiscard]] const Requirement* stopping_requirement(const Requirements& requirements, kube::WallTime now);

/// Returns the earliest known time at which one of the open primitives closes.
[[nodiscard]] std::optional<kube::WallTime> next_closing(const Requirements& requirements);

struct ClosingStep {
  enum class Kind { none, stop, remove_stop };
  Kind kind = Kind::none;
  const Requirement* closed = nullptr;           // for `stop`
  std::optional<kube::WallTime> closes_at = {};  // for `none`: decide again at this time
};
/// `requirements` are those of the Job without_stop().
[[nodiscard]] ClosingStep next_closing_step(const Workload& job, const Requirements& requirements, kube::WallTime now);

[[nodiscard]] core::PlanEvent stopped_at_closing_event(const Requirement& closed, kube::WallTime now);

/// Returns a Warning for a running Job if one of its primitives is missing or invalid, and so will not stop it.
[[nodiscard]] std::optional<core::PlanEvent> find_ignored_on_close(const Requirements& requirements);

}  // namespace konductor::jobs

#include "jobs/claims/on_close.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::jobs {

std::optional<std::string> find_on_close_problem(const std::vector<Requirement>& requirements,
                                                 const WaitOptions& options) {
  if (!options.stops_at_closing) return std::nullopt;
  if (std::ranges::none_of(requirements, [](const Requirement& item) { return item.kind->closes; }))
    return fmt::format(
        "it has the annotation {}, but names no primitive that closes. Name one in a label of the Job or in the "
        "annotation {}, or remove the annotation. A scheduling gate of the Job's Pods does not count",
        on_close_annotation, for_annotation);
  if (options.forbids_waiting())
    return fmt::format("the annotation {} makes it wait for the next opening, but {}: 0s forbids that. Remove one",
                       on_close_annotation, timeout_annotation);
  // Before Kubernetes 1.36, the Pod template is immutable after the first start.
  for (const Requirement& requirement : requirements)
    if (!requirement.kind->given_word.empty())
      return fmt::format(
          "after a stop by the annotation {}, its new Pods might not learn which {} {} grants. Let the Pods take the "
          "{} with a scheduling gate, or remove the annotation",
          on_close_annotation, requirement.kind->given_word, to_string(requirement), requirement.kind->given_word);
  return std::nullopt;
}

Workload without_stop(Workload workload) {
  workload.annotations.erase(stop_annotation);
  return workload;
}

const Requirement* stopping_requirement(const Requirements& requirements, kube::WallTime now) {
  if (!requirements.options.stops_at_closing) return nullptr;
  const auto found = std::ranges::find_if(requirements.all,
                                          [now](const Requirement& item) { return item.closing().stops_work_at(now); });
  return found == requirements.all.end() ? nullptr : &*found;
}

std::optional<kube::WallTime> next_closing(const Requirements& requirements) {
  std::optional<kube::WallTime> earliest;
  for (const Requirement& requirement : requirements.all)
    if (const auto time = requirement.closing().closes_at()) earliest = std::min(*time, earliest.value_or(*time));
  return earliest;
}

ClosingStep next_closing_step(const Workload& job, const Requirements& requirements, kube::WallTime now) {
  const bool may_be_stopped = job.runs_until_closing();
  // The stop comes first, because admission may have undone the suspension and kept the annotation.
  if (const Requirement* closed = may_be_stopped ? stopping_requirement(requirements, now) : nullptr)
    return {ClosingStep::Kind::stop, closed};
  if (job.has_stop_of_closing()) return {ClosingStep::Kind::remove_stop};
  return {.closes_at = may_be_stopped ? next_closing(requirements) : std::nullopt};
}

core::PlanEvent stopped_at_closing_event(const Requirement& closed, kube::WallTime now) {
  // With the time, each night's Event differs from the one that was published before.
  return {/*warning=*/false, stopped_at_closing_reason,
          fmt::format("Konductor has suspended the Job at {}, because {} is closed and the Job has the annotation {}",
                      kube::to_rfc3339(now), to_string(closed), on_close_annotation)};
}

std::optional<core::PlanEvent> find_ignored_on_close(const Requirements& requirements) {
  if (!requirements.options.stops_at_closing) return std::nullopt;
  for (const Requirement& requirement : requirements.all) {
    const bool is_usable = requirement.watched != nullptr && !requirement.watched->state.is_undecidable;
    if (requirement.kind->closes && !is_usable)
      return core::PlanEvent{
          /*warning=*/true, annotation_ignored_reason,
          fmt::format("{0} does not stop the Job while {1} is missing or invalid. Create or correct {1}",
                      on_close_annotation, to_string(requirement))};
  }
  return std::nullopt;
}

}  // namespace konductor::jobs

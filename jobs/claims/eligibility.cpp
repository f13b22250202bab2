#include "jobs/claims/eligibility.hpp"

#include "jobs/claims/requirements.hpp"
#include "jobs/workloads/keys.hpp"

#include <fmt/format.h>

namespace konductor::jobs {

std::optional<core::PlanEvent> kueue_event(const Workload& job, bool has_our_label) {
  using core::PlanEvent;
  constexpr const char* managed = "ManagedByKueue";
  if (job.is_running || !job.type->started_by_kueue) return std::nullopt;
  if (!job.blocks_kueue_admission()) {
    if (!job.is_managed_by_kueue()) return std::nullopt;
    return has_our_label ? PlanEvent{true, managed, kueue_comes_first} : PlanEvent{};
  }
  const auto fact = fmt::format("annotation {} has {}", admission_annotation, admission_name);
  if (!job.is_managed_by_kueue() || !has_our_label) {
    if (!job.suspended) return std::nullopt;
    return PlanEvent{true, invalid_request,
                     fmt::format("{}, but the {} lacks {}. Add the label, or remove that name", fact, job.type->kind,
                                 has_our_label ? std::string("the label ") + queue_label : "a label of Konductor")};
  }
  if (job.suspended) return std::nullopt;
  return PlanEvent{true, managed,
                   fmt::format("the {} runs without Konductor's limit, although its {}. Check that Kueue serves its "
                               "namespace and type, and has the feature AdmissionGatedBy turned on",
                               job.type->kind, fact)};
}

std::string why_it_cannot_wait(const Workload& job) {
  constexpr std::size_t longest_label_value = 63;
  const auto& type = *job.type;
  if (job.own_selector)
    return "it has spec.manualSelector: true, so its Pods cannot be found. Create it without that field";
  if (!type.pods.name_label.empty() && job.name.name.size() > longest_label_value)
    return fmt::format("its Pods cannot be found by their label {}. Give it a name of at most {} characters",
                       type.pods.name_label, longest_label_value);
  if (job.unmet != nullptr) return fmt::format("{} for a {} that waits", requirement_of(*job.unmet), type.kind);
  return {};
}

std::string why_pods_cannot_be_told(const Workload& job) {
  if (job.type->is_pod()) return {};
  if (!job.type->is_batch_job())
    return "a " + job.type->kind + " has no single Pod template. Use `kondctl` in its Pods";
  if (job.is_managed_by_kueue()) return "Kueue manages its Pod template. Use `kondctl` in its Pods";
  return job.was_started ? "the Job was started before, and its Pod template is final. Create the Job again" : "";
}

}  // namespace konductor::jobs

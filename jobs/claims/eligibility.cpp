#include "jobs/claims/eligibility.hpp"

#include "jobs/claims/reasons.hpp"
#include "jobs/workloads/keys.hpp"

#include <fmt/format.h>
#include <utility>

namespace konductor::jobs {

std::optional<Requirements> requirements_left_to_kueue(const Workload& workload, bool has_our_label) {
  const auto warn = [](const char* reason, std::string message) {
    return Requirements{{}, core::PlanEvent{/*warning=*/true, reason, std::move(message)}};
  };
  if (workload.is_running || !workload.type->started_by_kueue) return std::nullopt;
  if (!workload.blocks_kueue_admission()) {
    if (!workload.is_managed_by_kueue()) return std::nullopt;
    return has_our_label ? warn(managed_by_kueue_reason, kueue_comes_first) : Requirements{};
  }
  const auto fact = fmt::format("annotation {} has {}", admission_annotation, admission_name);
  if (!workload.is_managed_by_kueue() || !has_our_label) {
    if (!workload.suspended) return std::nullopt;
    const std::string missing = has_our_label ? fmt::format("the label {}", queue_label) : "a label of Konductor";
    return warn(invalid_request, fmt::format("{}, but the {} lacks {}. Add the label, or remove that name", fact,
                                             workload.type->kind, missing));
  }
  if (workload.suspended) return std::nullopt;  // the normal case: it waits for Konductor, then for Kueue
  return warn(managed_by_kueue_reason,
              fmt::format("the {} runs without Konductor's limit, although its {}. Check that Kueue serves its "
                          "namespace and type, and has the feature AdmissionGatedBy turned on",
                          workload.type->kind, fact));
}

std::optional<std::string> find_reason_not_to_wait(const Workload& workload) {
  constexpr std::size_t max_label_value_length = 63;
  const auto& type = *workload.type;
  if (workload.has_manual_selector)
    return "it has spec.manualSelector: true, so its Pods cannot be found. Create it without that field";
  if (!type.pods.name_label.empty() && workload.name.name.size() > max_label_value_length)
    return fmt::format("its Pods cannot be found by their label {}. Give it a name of at most {} characters",
                       type.pods.name_label, max_label_value_length);
  if (workload.unmet != nullptr)
    return fmt::format("{} for a {} that waits", describe_rule(*workload.unmet), type.kind);
  return std::nullopt;
}

std::optional<std::string> find_pod_annotation_problem(const Workload& workload) {
  // A Pod gets the value in an annotation of its own, so it needs no template.
  if (workload.type->is_pod()) return std::nullopt;
  if (!workload.type->is_batch_job())
    return fmt::format("a {} has no single Pod template. Use `kondctl` in its Pods", workload.type->kind);
  if (workload.is_managed_by_kueue()) return "Kueue manages its Pod template. Use `kondctl` in its Pods";
  if (workload.was_started) return "the Job was started before, and its Pod template is final. Create the Job again";
  return std::nullopt;
}

}  // namespace konductor::jobs

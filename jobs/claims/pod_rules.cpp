#include "jobs/claims/pod_rules.hpp"

#include "core/model/reasons.hpp"
#include "jobs/claims/imposed_limits.hpp"
#include "jobs/claims/reasons.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace konductor::jobs {
namespace {

/// In the waiting_annotation, the names of scheduling gates follow this text. The bytes are part of the stored format.
constexpr std::string_view blocking_gates_lead = "another controller must first remove the scheduling gate ";

std::string encode_blocking_gates(const std::vector<std::string>& gates) {
  return fmt::format("{}{}", blocking_gates_lead, fmt::join(gates, " and "));
}

/// The result also contains each separating word "and".
std::vector<std::string> decode_blocking_gates(std::string_view annotation) {
  const auto at = annotation.find(blocking_gates_lead);
  return split_list(at == std::string_view::npos ? "" : annotation.substr(at + blocking_gates_lead.size()));
}

}  // namespace

std::optional<Requirements> requirements_of_idle_pod(const Workload& pod) {
  const auto invalid = [](std::string why) {
    return Requirements{{}, core::PlanEvent{/*warning=*/true, invalid_request, std::move(why)}};
  };
  for (const std::string& gate : pod.scheduling_gates) {
    // If the gate lacks the word, find() returns npos, and the test is false.
    const bool domain_looks_like_ours = gate.find("konductor") < gate.find('/');
    if (parse_gate_name(gate) || !domain_looks_like_ours) continue;
    return invalid(fmt::format("scheduling gate {} must be called KIND.{}NAME or {}. {}", gate, prefix, wait_gate,
                               gates_are_final));
  }
  if (pod.suspended) {
    if (!pod.has_annotation(stop_annotation)) return std::nullopt;
    return Requirements{{},
                        core::PlanEvent{/*warning=*/false, core::waiting_reason,
                                        fmt::format("the annotation {} stops it", stop_annotation)}};
  }
  // The Pod runs. Its options still matter, because they say when it releases its grants.
  const auto [options, error] = wait_options_of(pod);
  // A Pod that never had a gate may have copies of its workload's annotations.
  const bool reports_error = error && pod.has_annotation(opened_annotation);
  Requirements requirements = reports_error ? invalid(*error) : Requirements{};
  requirements.options = options;
  return requirements;
}

std::string explain_malformed_label(const Workload& pod) {
  const auto label = pod.labels.find(pod_gate_label);
  return fmt::format("label {} is {}: write KIND.NAME, or wait. {}", pod_gate_label,
                     label == pod.labels.end() ? "malformed" : kube::quoted(label->second), gates_are_final);
}

std::optional<std::string> find_pod_requirement_problem(const Workload& pod,
                                                        const std::vector<Requirement>& requirements,
                                                        const WaitOptions& options) {
  for (const Requirement& requirement : requirements) {
    const auto& kind = *requirement.kind;
    if (kind.holders_report)
      return fmt::format(
          "a Pod cannot hold {0}, because Konductor cannot end a Pod whose work is done already. Let a suspended Job "
          "hold it, or use `kondctl {1} run` in the Pod. To wait until the work is done, write the gate {2} and the "
          "annotation {3}after: {1}/{4}",
          to_string(requirement), kind.display_name(), wait_gate, prefix, requirement.primitive);
    if (options.holds_until_ready && requirement.is_held() && !kind.limits_starts)
      return fmt::format("annotation {} is Ready, but a Pod must hold {} for as long as it runs. Remove the annotation",
                         until_annotation, to_string(requirement));
    if (pod.is_of_job && !kind.given_word.empty() && !pod.annotation(prefix + kind.given_word).empty())
      return fmt::format(
          "it has the annotation {}{} from its Job, and {} would overwrite it. Let only the Job or only "
          "its Pods wait for this kind",
          prefix, kind.given_word, to_string(requirement));
  }
  if (options.holds_until_ready && std::ranges::none_of(requirements, &Requirement::is_held))
    return fmt::format("annotation {} is Ready, but the Pod holds nothing. Remove the annotation", until_annotation);
  return std::nullopt;
}

std::optional<core::PlanEvent> other_gates_event(const Workload& pod) {
  auto others = other_gates(pod);
  for (const std::string& later : pod.type->later_gates) std::erase(others, later);
  if (others.empty()) return std::nullopt;
  return core::PlanEvent{/*warning=*/false, core::waiting_reason, encode_blocking_gates(others)};
}

void hide_later_gates(Workload& pod) {
  const std::string_view waiting_text = pod.annotation(waiting_annotation);
  if (waiting_text.empty() || requirements_of_idle_pod(pod)) return;
  const auto blocking = decode_blocking_gates(waiting_text);
  for (const std::string& gate : other_gates(pod))
    if (!std::ranges::contains(blocking, gate)) std::erase(pod.scheduling_gates, gate);
}

std::optional<core::PlanEvent> pod_group_event(const Workload& pod, const std::vector<Requirement>& requirements) {
  const auto held = std::ranges::find_if(requirements, &Requirement::is_held);
  if (pod.pod_group.empty() || held == requirements.end()) return std::nullopt;
  return core::PlanEvent{
      /*warning=*/true, part_of_pod_group_reason,
      fmt::format(
          "the Pod belongs to the group {}, but each Pod asks for {} by itself. If the group must run together, "
          "it can get only a part and hold that for ever. Let only one of its Pods ask, or a suspended workload",
          kube::quoted(pod.pod_group), to_string(*held))};
}

std::optional<core::PlanEvent> waiting_replica_event(const Workload& pod,
                                                     const std::vector<Requirement>& requirements) {
  const auto closed =
      std::ranges::find_if(requirements, [](const Requirement& item) { return item.closing().is_closed; });
  if (pod.replica_of.empty() || !pod.is_waiting() || closed == requirements.end()) return std::nullopt;
  const std::string fix =
      closed->imposed
          ? fmt::format("Ask the cluster's administrators to exempt such Pods from the {}", to_string(*closed->imposed))
          : fmt::format("Remove {} from the Pod template, and limit rollouts with `kondctl {} run` or a hook instead",
                        to_string(*closed), closed->kind->display_name());
  return core::PlanEvent{
      /*warning=*/true, replica_waits_reason,
      fmt::format("{} lacks this replica until {} opens. The replacement of each evicted Pod waits too. {}. To "
                  "start this Pod now, remove its scheduling gates",
                  pod.replica_of, to_string(*closed), fix)};
}

core::PlanEvent needs_renewal_event(const Requirement& requirement) {
  return {/*warning=*/true, needs_renewal,
          fmt::format("{} has lifetime: TTL, and nobody would renew the claim of a gated Pod. Remove its "
                      "spec.lifetime, or use `kondctl {} run` in the Pod instead of the gate",
                      to_string(requirement), requirement.kind->display_name())};
}

}  // namespace konductor::jobs

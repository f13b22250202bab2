#include "gate/status_checks.hpp"

#include "gate/compare.hpp"
#include "gate/elements.hpp"
#include "gate/readiness.hpp"
#include "gate/status_parts.hpp"

#include <konductor/claim.hpp>
#include <konductor/text.hpp>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <optional>

namespace konductor::gate {
namespace {

/// The types of the core group whose phases the API fixes.
struct Phases {
  std::string_view kind;
  std::string_view phases;
};
constexpr Phases fixed_phases[] = {{"Pod", "Pending Running Succeeded Failed Unknown"},
                                   {"PersistentVolumeClaim", "Pending Bound Lost"},
                                   {"PersistentVolume", "Pending Available Bound Released Failed"},
                                   {"Namespace", "Active Terminating"}};

/// The counts in the status of Kubernetes' workload types. The API server leaves most of them out if they are 0.
struct Counts {
  std::string_view group;
  std::string_view kind;
  std::string_view fields;
};
constexpr Counts workload_counts[] = {
    {"apps", "Deployment", "replicas updatedReplicas readyReplicas availableReplicas unavailableReplicas"},
    {"apps", "StatefulSet", "replicas updatedReplicas readyReplicas availableReplicas currentReplicas"},
    {"apps", "ReplicaSet", "replicas fullyLabeledReplicas readyReplicas availableReplicas"},
    {"", "ReplicationController", "replicas fullyLabeledReplicas readyReplicas availableReplicas"},
    {"apps", "DaemonSet", "updatedNumberScheduled numberAvailable numberUnavailable"},
    {"batch", "Job", "active succeeded failed"}};

/// Returns whether the path names a count that is 0 if it is absent.
bool is_omitted_zero(const Check& check, const Object& object) {
  constexpr std::string_view status = ".status.";
  const std::string path = check.plain_path();
  // Before its controller has written a status, an absent count is not known.
  bool is_current = object.number("status.observedGeneration").has_value();
  if (object.is("batch", "Job")) is_current = object.seen().has_status != 0;  // a Job has no observedGeneration
  if (!is_current || !path.starts_with(status)) return false;
  const std::string_view name = std::string_view(path).substr(status.size());
  return !name.empty() && std::ranges::any_of(workload_counts, [&](const Counts& type) {
    return object.is(type.group, type.kind) && plugin::one_of(type.fields, name) == name;
  });
}

bool is_ruled_out_by_deletion(const Check& check, const Object& object) {
  return object.is_deleting() && !check.awaits_terminal_state() && !check.is_negative();
}

std::optional<Finding> find_status_problem(const Check& check, const Object& object) {
  if (!check.reads_status()) return std::nullopt;
  if (is_ruled_out_by_deletion(check, object)) return being_deleted();
  // Without the subresource each write of the status raises the generation, so the status always seems to be old.
  const bool has_subresource = object.seen().type_has_status != 0 || object.group() == own_group;
  if (!has_subresource || check.path.contains("observedGeneration")) return std::nullopt;
  // A controller that does not keep an observedGeneration may write 0 for it.
  if (object.is_stale() && object.number("status.observedGeneration") != 0) return stale_status(object);
  // If the path leads into a status condition, check that condition's own observedGeneration too. A finished Pod is
  // exempt, because its deletion raises the generation, and no kubelet may be left to see that.
  const auto is_old = [&](const nlohmann::json& observed) {
    return observed.is_number_integer() && observed != 0 && observed < object.number("metadata.generation").value_or(0);
  };
  const auto generations = check.generations_path();
  if (generations && std::ranges::any_of(object.list(*generations), is_old) && !object.is_finished_pod())
    return stale_status(object);
  return std::nullopt;
}

/// Chooses among conditions of the same type, which some controllers write. kubectl takes the first. A Gate prefers an
/// entry that fails the check, if that entry is not older than the first.
StatusCondition pick_condition(const std::vector<StatusCondition>& same_type, const Check& check) {
  if (same_type.empty()) return {};
  const auto other = std::ranges::find_if(same_type, [&](const StatusCondition& candidate) {
    return !equals_ignore_case(candidate.status, check.value) && candidate.since >= same_type.front().since;
  });
  return other == same_type.end() ? same_type.front() : *other;
}

std::string visible_value(const std::string& text) {
  return text.empty() ? "\"\"" : text;
}

/// `found` is not empty.
Finding compare_all(const nlohmann::json& found, const Check& check, const Object& object) {
  if (std::ranges::any_of(found, [](const nlohmann::json& element) { return element.is_structured(); }))
    return {Outcome::unmet, "is a list or an object, not a single value", {}, invalid_condition};
  const std::string comparison = check.op + " " + visible_value(check.value);
  for (const nlohmann::json& element : found) {
    const std::string text = element.is_string() ? element.get<std::string>() : element.dump();
    const Comparison result = compare({text, element.is_number()}, check.op, check.value);
    if (result == Comparison::holds) continue;
    std::string why = comparison + " does not hold";
    if (result == Comparison::has_no_order) why += ": < and > compare only two numbers, quantities or versions";
    return {Outcome::unmet, why + object.if_shown("; it is " + visible_value(text))};
  }
  return {Outcome::met, comparison + " holds"};
}

/// The message of the result lacks the path.
Finding evaluate_matches(const Check& check, const Object& object) {
  const nlohmann::json& found = object.list(check.path);
  const bool compares = check.op != "Exists" && check.op != "DoesNotExist";
  if (found.empty() && compares && is_omitted_zero(check, object))
    return compare_all(nlohmann::json::array({0}), check, object);
  if (found.empty()) return {met_if(check.op == "DoesNotExist"), "matches nothing"};
  // All elements must have the field, except in a failOn check.
  if (check.op != "DoesNotExist" && !check.is_fail_on && has_incomplete_element(check.path, object))
    return {Outcome::unmet, "is missing in some elements"};
  return compares ? compare_all(found, check, object) : Finding{met_if(check.op == "Exists"), "exists"};
}

}  // namespace

std::string observed_phase(const Object& object) {
  if (object.row() != nullptr) return object.text(object.row()->phase);
  for (const std::string_view field : state_fields) {
    std::string phase = object.text(field);
    if (!phase.empty()) return phase;
  }
  return {};
}

Finding evaluate_status_condition(const Check& check, const Object& object) {
  if (is_ruled_out_by_deletion(check, object)) return being_deleted();
  std::vector<StatusCondition> same_type = object.conditions();
  std::erase_if(same_type,
                [&](const StatusCondition& condition) { return !equals_ignore_case(condition.type, check.type); });
  const StatusCondition found = pick_condition(same_type, check);
  // A finished Pod is exempt, because its deletion raises the generation, and no kubelet may be left to see that.
  if (object.is_stale() || (found.is_stale && !object.is_finished_pod())) return stale_status(object);
  if (same_type.empty()) {
    if (auto finding = evaluate_parts(check, object)) return std::move(*finding);
  }
  const bool met = equals_ignore_case(found.status, check.value);
  std::string why = check.type + (met ? " is " : " is not ") + check.value + object.because(found);
  if (same_type.empty()) why += object.listed_conditions();
  if (same_type.size() > 1) why += "; its status has this condition " + std::to_string(same_type.size()) + " times";
  return after_colon({met_if(met), why, found.since});
}

Finding evaluate_phase(const Check& check, const Object& object) {
  const auto hint_about_conditions = [&] -> std::string {  // in case the user meant a status condition
    const auto is_meant = [&](const std::string& type) { return equals_ignore_case(type, check.value); };
    if (std::ranges::any_of(object.texts(condition_types_path), is_meant))
      return "; for the condition write :" + check.value;
    return object.listed_conditions();
  };
  const auto* fixed = std::ranges::find_if(fixed_phases, [&](const Phases& type) { return object.is("", type.kind); });
  const bool has_fixed_phases = fixed != std::end(fixed_phases);
  if (has_fixed_phases && !is_one_of(fixed->phases, check.value)) {
    const std::string why = " has no phase " + check.value + ", only " + comma_separated(fixed->phases);
    return {Outcome::unmet, why + hint_about_conditions(), {}, invalid_condition};
  }
  if (auto finding = find_status_problem(check, object)) return std::move(*finding);
  const std::string phase = observed_phase(object);
  if (equals_ignore_case(phase, check.value)) return after_colon({Outcome::met, "its phase is " + check.value});
  if (phase.empty()) return {Outcome::unmet, " has no phase" + hint_about_conditions()};
  const std::string why = "its phase is not " + check.value + object.if_shown(" but " + phase);
  return after_colon({Outcome::unmet, has_fixed_phases ? why : why + hint_about_conditions()});
}

Finding evaluate_field(const Check& check, const Object& object) {
  if (auto finding = find_status_problem(check, object)) return std::move(*finding);
  Finding finding = evaluate_matches(check, object);
  finding.why = check.path + " " + finding.why;
  finding = after_colon(std::move(finding));
  // A message from the host means that it has truncated the matches. The omitted values might fail the check.
  const std::string_view truncation = plugin::view(object.seen().message);
  if (truncation.empty()) return finding;
  const bool needs_only_one_match =
      check.op == "DoesNotExist" || (check.op == "Exists" && wildcard_prefixes(check.path).empty());
  if (needs_only_one_match) return finding;
  return after_colon({Outcome::unmet, std::string(truncation), {}, invalid_condition});
}

}  // namespace konductor::gate

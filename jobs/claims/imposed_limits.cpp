#include "jobs/claims/imposed_limits.hpp"

#include "core/model/identity.hpp"
#include "jobs/claims/claim_fields.hpp"
#include "jobs/claims/pod_rules.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <utility>

// The "author" is whoever wrote the Pod's manifest. requirements_under_rules() first reads the author's requirements,
// as if no rule existed. It then parses each rule, and merges the rule's requirements into the list with add_imposed().
// `overruled` lists, for messages, the settings of the author that do not apply because of a rule.
namespace konductor::jobs {
namespace {

/// Reads the setting NAME=VALUE of a rule into `terms`, or into one of the rule's requirements.
Result<void> apply_to_requirement(const std::string& name, const std::string& value, Requirement& requirement,
                                  Imposition& terms) {
  const auto& kind = *requirement.kind;
  if (prefix + name == until_annotation) {
    if (kube::in_lower_case(value) != "ready") return std::unexpected(Error{Errc::invalid, "write Ready"});
    if (requirement.is_held() && !kind.limits_starts)
      return std::unexpected(
          Error{Errc::invalid, fmt::format("a Pod must hold {} for as long as it runs", to_string(requirement))});
    terms.holds_until_ready = true;
  } else if (prefix + name == ready_timeout_annotation) {
    const auto timeout = kube::parse_duration_with_days(kube::in_lower_case(value));
    if (!timeout || timeout->count() <= 0) return std::unexpected(Error{Errc::invalid, "write a duration such as 5m"});
    terms.ready_timeout = *timeout;
  } else if (name == kind.identity_field && !requirement.fields.contains(name)) {  // an item's own key overrides it
    if (const auto problem = core::find_identity_problem(value))
      return std::unexpected(Error{Errc::invalid, "it " + *problem});
    requirement.fields.emplace(name, value);
    requirement.shares_identity = true;
  }
  return {};
}

/// The caller has checked that `setting` contains "=".
Result<void> apply_setting(const std::string& setting, std::vector<Requirement>& requirements, Imposition& terms) {
  const std::string name = kube::in_lower_case(setting.substr(0, setting.find('=')));
  const std::string value = setting.substr(name.size() + 1);
  if (name.empty()) return std::unexpected(Error{Errc::invalid, "write NAME=VALUE"});
  bool is_read = prefix + name == until_annotation || prefix + name == ready_timeout_annotation;
  for (Requirement& requirement : requirements) {
    if (auto checked = apply_to_requirement(name, value, requirement, terms); !checked) return checked;
    is_read = is_read || name == requirement.kind->identity_field;
  }
  if (is_read) return {};
  return std::unexpected(Error{Errc::invalid, "no kind in the list takes that"});
}

/// Returns the Pod as its author wrote it. Without a gate of the author, its annotations are moved to `overruled`.
Workload as_authored(Workload pod, Kinds kinds, std::vector<std::string>& overruled) {
  std::erase_if(pod.scheduling_gates, [](const std::string& gate) { return rule_in(gate).has_value(); });
  std::erase_if(pod.annotations, [](const auto& entry) { return rule_in(entry.first).has_value(); });
  pod.suspended =
      std::ranges::any_of(pod.scheduling_gates, [](const auto& gate) { return parse_gate_name(gate).has_value(); });
  if (pod.suspended) return pod;
  for (const auto& entry : std::exchange(pod.annotations, {})) {
    const std::string& key = entry.first;
    const bool is_output =
        key == opened_annotation || std::ranges::contains(output_annotations, key) ||
        std::ranges::any_of(kinds, [&key](const auto& kind) { return key == prefix + kind.given_word; });
    if (!is_output) overruled.push_back("the annotation " + key);
  }
  return pod;
}

std::string value_of(const Requirement& requirement, const std::string& field) {  // empty: it has none
  const auto found = requirement.fields.find(field);
  return found == requirement.fields.end() ? "" : found->second;
}

std::string key_of(const Requirement& requirement) {
  return value_of(requirement, requirement.kind->identity_field);
}

struct Refusal {
  std::string why;
  const char* advice = "Ask the cluster's administrators to correct the rule, and then create the Pod again";
};

/// Merges the fields of `other`, which the author or an earlier rule requests, into the fields of a rule's requirement.
/// The function leaves out the key, because add_imposed() merges the key.
std::optional<Refusal> merge_fields(Requirement& rule, const Requirement& other, std::vector<std::string>& overruled) {
  for (const SettableField& field : settable_fields(*rule.kind)) {
    const std::string ours = value_of(rule, field.name);
    const std::string theirs = value_of(other, field.name);
    if (field.name == rule.kind->identity_field || ours == theirs) continue;
    if (field.declared->type == core::ValueType::string && !field.is_required) {
      // A kind makes its safest choice the default: a lock is exclusive unless a claim says otherwise.
      rule.fields.erase(field.name);
    } else if (theirs.empty()) {
      continue;
    } else if (!other.imposed && !field.is_required) {  // the default of a number may be less than the rule demands
      overruled.push_back(fmt::format("{}={} for {}", field.name, theirs, to_string(rule)));
    } else if (ours.empty()) {
      rule.fields.emplace(field.name, theirs);
    } else {  // with either value, the Pod might start before the other one allows it
      const std::string other_source = other.imposed ? to_string(*other.imposed) : "the Pod";
      Refusal refusal{fmt::format("a Pod takes {} once, but this rule sets {} to {}, and {} to {}", to_string(rule),
                                  field.name, kube::quoted(ours), other_source, kube::quoted(theirs))};
      if (!other.imposed) refusal.advice = "Give the Pod the rule's value, or ask the cluster's administrators";
      return refusal;
    }
  }
  return std::nullopt;
}

/// Returns the terms of two requests for one claim: it is released when both would release it.
Imposition strictest(Imposition lhs, const Imposition& rhs) {
  lhs.rules.append_range(rhs.rules);
  lhs.holds_until_ready = lhs.holds_until_ready && rhs.holds_until_ready;
  // A request without a timeout holds the grant for longer than any request with a timeout.
  lhs.ready_timeout =
      lhs.ready_timeout && rhs.ready_timeout ? std::max(lhs.ready_timeout, rhs.ready_timeout) : std::nullopt;
  return lhs;
}

/// If an earlier requirement names the same primitive, the two are merged.
std::optional<Refusal> add_imposed(Requirement added, const Imposition& terms, Requirements& all) {
  const auto same = std::ranges::find_if(all.all, [&added](const Requirement& other) {
    return other.kind == added.kind && other.ns == added.ns && other.primitive == added.primitive;
  });
  if (same == all.all.end()) {
    const auto rival =
        std::ranges::find(all.all, added.kind->given_word, [](const auto& other) { return other.kind->given_word; });
    if (!added.kind->given_word.empty() && rival != all.all.end())
      return Refusal{fmt::format("a Pod cannot have both {} and {}", to_string(added), to_string(*rival))};
    all.all.push_back(std::move(added));
    return std::nullopt;
  }
  // The key of a rule overrules the key of the author. Two rules must not set different keys.
  const std::string other_key = key_of(*same);
  if (same->imposed && !other_key.empty() && key_of(added).empty()) {
    added.fields[added.kind->identity_field] = other_key;
    added.shares_identity = same->shares_identity;
  }
  if (!other_key.empty() && other_key != key_of(added)) {
    if (same->imposed)
      return Refusal{
          fmt::format("a Pod takes {} once, but {} gives it another key", to_string(added), to_string(*same->imposed))};
    all.overruled.push_back(fmt::format("the key {} for {}", kube::quoted(other_key), to_string(added)));
  }
  if (!same->imposed && all.options.priority) all.overruled.push_back("the priority for " + to_string(added));
  if (auto refusal = merge_fields(added, *same, all.overruled)) return refusal;
  added.units = std::max(added.units, same->units);
  added.round = std::max(added.round, same->round);
  const Imposition author_terms{/*rules=*/{}, all.options.holds_until_ready, all.options.ready_timeout};
  added.imposed = strictest(same->imposed.value_or(author_terms), terms);
  *same = std::move(added);
  return std::nullopt;
}

std::optional<Refusal> add_rule(const std::string& gate, std::string_view rule, const Workload& pod, Kinds kinds,
                                Requirements& all) {
  if (!pod.has_annotation(gate))
    return Refusal{fmt::format("rule {}: the Pod has its scheduling gate, but lacks the annotation {}", rule, gate)};
  const auto imposed = requirements_of_rule(rule, pod.annotation(gate), pod.name.ns, kinds);
  if (!imposed) return Refusal{imposed.error().detail};
  if (const auto problem = find_pod_requirement_problem(pod, *imposed, /*options=*/{}))
    return Refusal{fmt::format("rule {}: {}", rule, *problem)};
  for (const Requirement& requirement : *imposed) {
    // requirements_of_rule() sets `imposed` on each requirement, so this check only guards the access below.
    if (!requirement.imposed) continue;
    if (const auto refusal = add_imposed(requirement, *requirement.imposed, all))
      return Refusal{fmt::format("rule {}: {}", rule, refusal->why), refusal->advice};
  }
  return std::nullopt;
}

}  // namespace

bool is_gated_by_rule(const Workload& workload) {
  return std::ranges::any_of(workload.scheduling_gates, [](const auto& gate) { return rule_in(gate).has_value(); });
}

Result<std::vector<Requirement>> requirements_of_rule(std::string_view rule, std::string_view terms,
                                                      const std::string& ns, Kinds kinds) {
  const auto refusal = [rule](const std::string& why) {
    return Error{Errc::invalid, fmt::format("rule {}: {}", rule, why)};
  };
  const auto items = split_list(terms);
  // The settings end at the first item that is not NAME=VALUE. In "KIND/NAME=1", the "/" comes before the "=".
  const auto list =
      std::ranges::find_if(items, [](const std::string& item) { return item.find('=') >= item.find('/'); });
  // The parser of lists needs a workload. An empty Pod keeps the settings of the author out of the rule.
  Workload pod;
  pod.type = &pod_type();
  pod.name.ns = ns;
  auto requirements = parse_requirement_list(std::span(list, items.end()), pod, kinds);
  if (!requirements) return std::unexpected(refusal(requirements.error().detail));
  Imposition imposition{.rules = {std::string(rule)}};
  for (const std::string& setting : std::span(items.begin(), list))
    if (const auto checked = apply_setting(setting, *requirements, imposition); !checked)
      return std::unexpected(refusal(fmt::format("{}: {}", kube::quoted(setting), checked.error().detail)));
  if (imposition.ready_timeout && !imposition.holds_until_ready)
    return std::unexpected(refusal("ready-timeout needs until=Ready"));
  // add_imposed() merges the items that name the same primitive.
  Requirements checked;
  for (Requirement& requirement : *requirements) {
    if (requirement.kind->holders_report)
      return std::unexpected(
          refusal(fmt::format("a Pod cannot wait for {}, because Konductor cannot end a Pod whose work is done already",
                              to_string(requirement))));
    std::erase_if(requirement.fields, [](const auto& field) { return field.second.empty(); });  // "key=" means none
    for (const SettableField& field : settable_fields(*requirement.kind))
      if (field.is_required && !requirement.fields.contains(field.name))
        return std::unexpected(refusal(
            fmt::format("{0} needs the field {1}: add ,{1}=VALUE to its item", to_string(requirement), field.name)));
    requirement.imposed = imposition;
    if (const auto refused = add_imposed(std::move(requirement), imposition, checked))
      return std::unexpected(refusal(refused->why));
  }
  return std::move(checked.all);
}

Requirements requirements_under_rules(const Workload& pod, Kinds kinds) {
  const auto invalid = [](std::string why) {
    return Requirements{{}, core::PlanEvent{/*warning=*/true, invalid_request, std::move(why)}};
  };
  if (pod.too_large) return invalid(*pod.too_large);
  std::vector<std::string> overruled;
  Requirements result = requirements_of(as_authored(pod, kinds, overruled), kinds);
  if (result.event) return result;
  result.overruled = std::move(overruled);
  for (const std::string& gate : pod.scheduling_gates) {
    const auto rule = rule_in(gate);
    if (!rule) continue;
    if (const auto refusal = add_rule(gate, *rule, pod, kinds, result))
      return invalid(fmt::format("{}. {}", refusal->why, refusal->advice));
  }
  if (auto event = other_gates_event(pod)) return {{}, std::move(event), result.options};
  sort_for_acquisition(result.all, pod);
  return result;
}

std::string to_string(const Imposition& imposition) {
  const char* noun = imposition.rules.size() == 1 ? "rule" : "rules";
  return fmt::format("{} {}", noun, fmt::join(imposition.rules, " and "));
}

}  // namespace konductor::jobs

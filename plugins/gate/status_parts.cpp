#include "gate/status_parts.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

// A route names its parents, such as Gateways, in spec.parentRefs. Each controller that serves a parent writes an entry
// with its own conditions into status.parents. A policy has such entries in status.ancestors, and a Gateway has an
// entry for each listener in status.listeners. parts_of() turns the entries that still apply into parts, and the
// evaluate functions test a condition on these parts.
namespace konductor::gate {
namespace {

/// Compares two parent references. An absent field matches, because a controller may add or omit defaults.
bool is_same_parent(const nlohmann::json& lhs, const nlohmann::json& rhs, const Object& object) {
  constexpr const char* keys[] = {"name", "namespace", "kind", "sectionName", "port"};
  const auto value_in = [&](const nlohmann::json& reference, std::string_view key) -> const nlohmann::json& {
    // A reference without a namespace means the namespace of the object itself.
    if (key == "namespace" && !reference.contains(key)) return object.value("metadata.namespace");
    return field_of(reference, key);
  };
  return std::ranges::all_of(keys, [&](const char* key) {
    const auto& lhs_value = value_in(lhs, key);
    const auto& rhs_value = value_in(rhs, key);
    return !lhs_value.is_primitive() || lhs_value.is_null() || rhs_value.is_null() || lhs_value == rhs_value;
  });
}

/// Names a part for a message: "parent edge/https", or only "a parent" if messages may not show values.
std::string part_name(const std::string& noun, const nlohmann::json& reference, const Object& object) {
  const auto& name = field_of(reference, "name");
  const std::string shown = object.if_shown(name.is_string() ? name.get<std::string>() : "");
  const auto& section = field_of(reference, "sectionName");
  if (!shown.empty()) return noun + " " + shown + (section.is_string() ? "/" + section.get<std::string>() : "");
  return (noun.starts_with('a') ? "an " : "a ") + noun;
}

StatusCondition condition_in(const StatusPart& part, std::string_view type) {
  const auto found = std::ranges::find_if(
      part.conditions, [&](const StatusCondition& condition) { return equals_ignore_case(condition.type, type); });
  return found == part.conditions.end() ? StatusCondition{} : *found;
}

/// An entry of status.parents or status.ancestors. It points into the object.
struct ParentEntry {
  const nlohmann::json* reference;   // its parentRef or ancestorRef; never a null pointer
  const nlohmann::json* controller;  // its controllerName; never a null pointer
  StatusPart part;

  [[nodiscard]] bool is_current() const { return std::ranges::any_of(part.conditions, &StatusCondition::is_current); }
  [[nodiscard]] bool is_old() const {
    return !is_current() && std::ranges::any_of(part.conditions, &StatusCondition::is_stale);
  }
  [[nodiscard]] bool lacks_target() const { return condition_in(part, "Accepted").reason == "TargetNotFound"; }
};

std::vector<ParentEntry> entries_of(const std::string& noun, const Object& object) {  // "parent" or "ancestor"
  const std::string list = "status." + noun + "s";
  const std::string key = noun + "Ref";
  std::vector<ParentEntry> entries;
  for (const nlohmann::json& entry : object.list(list)) {
    const nlohmann::json& reference = field_of(entry, key);
    StatusPart part{part_name(noun, reference, object), object.conditions_in(field_of(entry, "conditions"))};
    entries.push_back({&reference, &field_of(entry, "controllerName"), std::move(part)});
  }
  return entries;
}

/// Returns whether the parent has a status entry for the current generation. Its stale entries are then ignored,
/// because those of a previous sectionName or controller may stay for ever.
bool has_current_entry(const nlohmann::json& reference, const std::vector<ParentEntry>& entries, const Object& object) {
  return std::ranges::any_of(entries, [&](const ParentEntry& entry) {
    return entry.is_current() && is_same_parent(reference, *entry.reference, object);
  });
}

/// Returns whether the entry only says TargetNotFound, while another controller has found the target. Every controller
/// may write a status entry on a BackendTLSPolicy, even if another controller serves the target.
bool is_served_by_another(const ParentEntry& entry, const std::vector<ParentEntry>& entries, const Object& object) {
  if (object.kind() != "BackendTLSPolicy") return false;
  if (!entry.lacks_target() || entry.is_old() || !entry.controller->is_string()) return false;
  return std::ranges::any_of(entries, [&](const ParentEntry& other) {
    return *other.controller != *entry.controller && !other.is_old() && !other.lacks_target();
  });
}

/// Returns parts only for spec.parentRefs, because the status entry of a removed parent may stay for ever.
std::vector<StatusPart> parents_in_spec(const Object& object) {
  const std::vector<ParentEntry> entries = entries_of("parent", object);
  std::vector<StatusPart> parts;
  for (const nlohmann::json& reference : object.list("spec.parentRefs")) {
    const std::string name = part_name("parent", reference, object);
    const bool has_current = has_current_entry(reference, entries, object);
    const auto before = parts.size();
    for (const ParentEntry& entry : entries)
      if (is_same_parent(reference, *entry.reference, object) && !(has_current && entry.is_old()))
        parts.push_back({name, entry.part.conditions});
    if (parts.size() == before) parts.push_back({name, {}});
  }
  return parts;
}

}  // namespace

std::vector<StatusPart> parts_of(const Object& object) {
  std::vector<StatusPart> parts = parents_in_spec(object);
  const auto add = [&](const std::vector<ParentEntry>& entries) {
    for (const ParentEntry& entry : entries) {
      const bool is_replaced = entry.is_old() && has_current_entry(*entry.reference, entries, object);
      if (!is_replaced && !is_served_by_another(entry, entries, object)) parts.push_back(entry.part);
    }
  };
  // Without spec.parentRefs, the status alone says which parents the object has.
  if (parts.empty()) add(entries_of("parent", object));
  add(entries_of("ancestor", object));
  for (const nlohmann::json& entry : object.list("status.listeners"))
    parts.push_back({part_name("listener", entry, object), object.conditions_in(field_of(entry, "conditions"))});
  return parts;
}

std::optional<Finding> evaluate_parts(const Check& check, const Object& object) {
  const std::vector<StatusPart> parts = parts_of(object);
  const auto lacks_condition = [&](const StatusPart& part) { return condition_in(part, check.type).type.empty(); };
  if (std::ranges::all_of(parts, lacks_condition)) return std::nullopt;
  if (check.is_fail_on) return evaluate_any_part(check.type, check.value, object);
  std::string since;  // the latest lastTransitionTime of the parts; times in RFC 3339 and UTC sort as strings
  for (const StatusPart& part : parts) {
    const StatusCondition found = condition_in(part, check.type);
    if (found.is_stale) return stale_status(object);
    if (!equals_ignore_case(found.status, check.value)) {
      const std::string cause = part.conditions.empty() ? ", which has not answered" : object.because(found);
      return after_colon({Outcome::unmet, check.type + " is not " + check.value + " for " + part.name + cause});
    }
    since = std::max(since, found.since);
  }
  return after_colon({Outcome::met, check.type + " is " + check.value, since});
}

Finding evaluate_any_part(std::string_view type, std::string_view statuses, const Object& object) {
  for (const StatusPart& part : parts_of(object)) {
    const StatusCondition found = condition_in(part, type);
    if (found.is_stale || !is_one_of(statuses, found.status)) continue;
    return after_colon(
        {Outcome::met, found.type + " is " + found.status + " for " + part.name + object.because(found), found.since});
  }
  return after_colon({Outcome::unmet, std::string(type) + " is not " + std::string(statuses)});
}

}  // namespace konductor::gate

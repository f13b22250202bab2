#include "gate/object.hpp"

#include "gate/status_parts.hpp"

#include <konductor/claim.hpp>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>

// The host does not pass the whole object, but a flat JSON object whose keys are the requested fields, such as
// {"status.phase": "Running"}. So `fields_` is searched for a dotted path as one key. If the key is a JSONPath in
// braces, its value is the list of all matches.
namespace konductor::gate {
namespace {

/// Returns an empty string for any value that is not a string. Controllers in Go write null for a time that is not set.
std::string text_in(const nlohmann::json& object, std::string_view field) {
  const auto found = object.find(field);
  return found != object.end() && found->is_string() ? found->get<std::string>() : std::string{};
}

/// Also accepts a number in a string, because Argo Rollouts writes its observedGeneration that way.
std::optional<std::int64_t> number_in(const nlohmann::json& object, std::string_view field) {
  const auto found = object.find(field);
  if (found != object.end() && found->is_number_integer()) return found->get<std::int64_t>();
  const std::string text = text_in(object, field);
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

bool is_below(std::optional<std::int64_t> observed, std::optional<std::int64_t> generation) {
  return observed && generation && *observed < *generation;
}

// If the condition has no plural, the host has looked up the type, and reports its group and kind with the object.
std::string_view group_of(const konductor_observed& seen, const Condition& wanted) {
  if (!wanted.plural) return plugin::view(seen.type_group);
  return wanted.group;
}

std::string_view kind_of(const konductor_observed& seen, const Condition& wanted) {
  if (!wanted.plural) return plugin::view(seen.type_kind);
  return wanted.kind;
}

}  // namespace

Object::Object(const konductor_observed& seen, const Condition& wanted, bool shows_values)
    : seen_(seen),
      group_(group_of(seen, wanted)),
      kind_(kind_of(seen, wanted)),
      row_(row_of(group_, kind_)),
      shows_values_(shows_values && !is("", "Secret")),
      fields_(std::make_unique<const nlohmann::json>(
          nlohmann::json::parse(plugin::view(seen.json), nullptr, /*allow_exceptions=*/false))) {}

Object::~Object() = default;

bool Object::is(std::string_view group, std::string_view kinds) const {
  return group_ == group && is_one_of(kinds, kind_);
}

bool Object::has(std::string_view field) const {
  return fields_->contains(field);
}

const nlohmann::json& Object::value(std::string_view field) const {
  static const nlohmann::json none;
  if (field.starts_with('{')) return list(field).empty() ? none : list(field).front();
  return field_of(*fields_, field);
}

std::string Object::text(std::string_view field) const {
  return text_in(*fields_, field);
}

std::optional<std::int64_t> Object::number(std::string_view field) const {
  return number_in(*fields_, field);
}

bool Object::is_true(std::string_view field) const {
  const auto found = fields_->find(field);
  return found != fields_->end() && found->is_boolean() && found->get<bool>();
}

const nlohmann::json& Object::list(std::string_view field) const {
  static const nlohmann::json none = nlohmann::json::array();
  const auto found = fields_->find(field);
  return found != fields_->end() && found->is_array() ? *found : none;
}

std::vector<std::string> Object::texts(std::string_view field) const {
  std::vector<std::string> all;
  for (const nlohmann::json& element : list(field))
    if (element.is_string()) all.push_back(element.get<std::string>());
  return all;
}

std::vector<StatusCondition> Object::conditions() const {
  return conditions_in(list("status.conditions"));
}

std::vector<StatusCondition> Object::conditions_in(const nlohmann::json& entries) const {
  const auto generation = number("metadata.generation");
  std::vector<StatusCondition> all;
  for (const nlohmann::json& entry : entries) {
    const auto observed = number_in(entry, "observedGeneration");
    const bool is_old = is_below(observed, generation);
    all.push_back({.type = text_in(entry, "type"),
                   .status = text_in(entry, "status"),
                   .reason = text_in(entry, "reason"),
                   .message = text_in(entry, "message"),
                   .since = text_in(entry, "lastTransitionTime"),
                   .is_stale = is_old,
                   .is_current = observed.has_value() && !is_old});
  }
  return all;
}

StatusCondition Object::condition(std::string_view type) const {
  for (StatusCondition& candidate : conditions())
    if (equals_ignore_case(candidate.type, type)) return std::move(candidate);
  return {};
}

bool Object::is_stale() const {
  // The deletion of a Pod raises its generation, and no kubelet may be left to see that.
  return is_below(number("status.observedGeneration"), number("metadata.generation")) && !is_finished_pod();
}

bool Object::is_finished_pod() const {
  return is("", "Pod") && is_one_of("Succeeded Failed", text("status.phase"));
}

std::string Object::listed_conditions() const {
  // A phase check observes only the types of the conditions.
  std::vector<std::string> types = texts(condition_types_path);
  if (types.empty())
    for (StatusCondition& candidate : conditions()) types.push_back(std::move(candidate.type));
  for (const StatusPart& part : parts_of(*this))
    for (const StatusCondition& candidate : part.conditions)
      if (!std::ranges::contains(types, candidate.type)) types.push_back(candidate.type);
  std::string list;
  for (const std::string& type : types) {
    if (!list.empty()) list += ", ";
    list += type;
  }
  return list.empty() ? "; it has no status.conditions" : "; its conditions are " + list;
}

std::string Object::because(const StatusCondition& condition) const {
  return prefixed(": ", condition.reason) + if_shown(prefixed(": ", condition.message));
}

const nlohmann::json& field_of(const nlohmann::json& object, std::string_view name) {
  static const nlohmann::json none;
  const auto found = object.find(name);
  return found == object.end() ? none : *found;
}

Finding stale_status(const Object& object) {
  if (object.number("status.observedGeneration") == 0)
    return after_colon(
        {Outcome::unmet,
         "its controller has not seen the last change, or keeps no observedGeneration; if it stays 0, wait for a "
         "field: :{PATH}=VALUE"});
  const std::string generation = std::to_string(object.number("metadata.generation").value_or(0));
  return after_colon({Outcome::unmet, "its controller has not seen the last change" +
                                          object.if_shown(" (generation " + generation + ")")});
}

Finding being_deleted() {
  return {Outcome::unmet, " is being deleted"};
}

}  // namespace konductor::gate

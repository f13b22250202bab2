#include "jobs/claims/claim_fields.hpp"

#include "core/model/identity.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <fmt/format.h>
#include <fmt/ranges.h>

// fields_of() takes the value of each field from the first of these places that has one:
// 1. FIELD=VALUE in the requirement's item of the list sync.konductor.io/for.
// 2. The annotation for one kind, sync.konductor.io/KIND-FIELD.
// 3. The annotation for all kinds, sync.konductor.io/FIELD, unless that key has another meaning (see key_on).
namespace konductor::jobs {
namespace {

using core::KindDeclaration;
using core::ValueType;
using nlohmann::json;

constexpr std::string_view spec_prefix = "spec.";

bool is_number(const core::FieldDeclaration& field) {
  return field.type == ValueType::integer || field.type == ValueType::duration;
}

/// Narrows the range of a number to the range of its flag in kondctl. Returns false if a command lacks such a flag, and
/// a workload then cannot set the number. Only the command `run` counts, because a number of another command can give
/// a claim a meaning that no limit covers. If the kind has no `run`, every command that claims must have the flag.
bool narrow_to_range_of_flags(const KindDeclaration& kind, SettableField& field) {
  const auto run = std::ranges::find(kind.commands, core::Action::run, &core::CommandDeclaration::action);
  for (const auto& command : kind.commands) {
    const bool claims = command.action == core::Action::acquire || command.action == core::Action::hold;
    const bool counts = run == kind.commands.end() ? claims : &command == &*run;
    if (!counts) continue;
    const auto* flag = command.flag_for(field.declared->path);
    if (flag == nullptr) return false;
    if (flag->type != field.declared->type) continue;
    field.minimum = std::max(field.minimum, flag->minimum);
    field.maximum = std::min(field.maximum, flag->maximum);
  }
  return true;
}

/// Drops the numbers that the plugin's schema of the claim's spec lacks. For the other fields, notes whether that
/// schema requires them, and narrows their range to the range of the schema.
void apply_schema(const std::string& schema_text, std::vector<SettableField>& fields) {
  // This function runs at each reconcile of a workload, so it parses the schema only if the result can depend on it.
  const bool has_numbers = std::ranges::any_of(fields, [](const auto& field) { return is_number(*field.declared); });
  if (fields.empty() || (!has_numbers && !schema_text.contains("\"required\""))) return;
  const json schema = json::parse(schema_text, nullptr, /*allow_exceptions=*/false);
  const auto schema_of = [&schema](const SettableField& field) {
    return kube::find_path(schema, "properties." + field.name);
  };
  std::erase_if(fields, [&](const auto& field) { return is_number(*field.declared) && schema_of(field) == nullptr; });
  const json* required = kube::find_field(schema, "required");
  for (SettableField& field : fields) {
    const json* property = schema_of(field);
    if (property == nullptr) continue;
    const bool is_listed_as_required = required != nullptr && std::ranges::contains(*required, json(field.name));
    const bool has_default = kube::find_field(*property, "default") != nullptr;
    field.is_required = is_listed_as_required && !has_default;
    field.minimum = std::max(field.minimum, kube::integer_at(*property, "minimum").value_or(field.minimum));
    field.maximum = std::min(field.maximum, kube::integer_at(*property, "maximum").value_or(field.maximum));
  }
}

/// Returns whether the kind uses the annotation of this name for something other than a settable number.
bool has_other_use(const KindDeclaration& kind, const std::string& name) {
  const auto is_string = [path = std::string(spec_prefix) + name](const auto& field) {
    return field.type == ValueType::string && field.path == path;
  };
  return name == kind.units_field || name == kind.wait.round_field || name == kind.for_job.word ||
         name == kind.given_word || std::ranges::any_of(kind.claim_fields, is_string);
}

/// Returns the key of the annotation that sets the field on this workload, whether or not the workload has it.
const std::string& key_on(const Workload& workload, const SettableField& field,
                          std::span<const KindDeclaration* const> named) {
  const auto uses_key = [&field](const KindDeclaration* kind) { return has_other_use(*kind, field.name); };
  const bool is_taken = !field.for_all || (is_number(*field.declared) && std::ranges::any_of(named, uses_key));
  return is_taken || workload.has_annotation(field.for_kind) ? field.for_kind : *field.for_all;
}

std::string allowed_values(const SettableField& field) {
  if (!is_number(*field.declared)) {
    if (field.declared->choices.empty()) return "a string";
    return choices_text(*field.declared, " or ");
  }

  const ValueType type = field.declared->type;
  const SettableField unlimited;
  const bool has_minimum = field.minimum != unlimited.minimum;
  const bool has_maximum = field.maximum != unlimited.maximum;
  const char* noun = type == ValueType::integer ? "a whole number" : "a duration";
  if (has_minimum && has_maximum)
    return fmt::format("{} from {} to {}", noun, number_text(type, field.minimum), number_text(type, field.maximum));
  if (has_minimum) return fmt::format("{} of at least {}", noun, number_text(type, field.minimum));
  if (has_maximum) return fmt::format("{} of at most {}", noun, number_text(type, field.maximum));
  return type == ValueType::duration ? "a duration such as 5m" : noun;
}

/// Validates and normalizes the value. An error completes a sentence that begins with the field's name.
Result<std::string> value_for(const SettableField& field, std::string_view text, const KindDeclaration& kind) {
  const auto& declared = *field.declared;
  if (field.name == kind.identity_field) {
    if (auto problem = core::find_expansion_problem(text))
      return std::unexpected(Error{Errc::invalid, std::move(*problem)});
    text = core::stored_text(text);
    if (auto problem = core::find_identity_problem(text))
      return std::unexpected(Error{Errc::invalid, std::move(*problem)});
  }
  if (is_number(declared)) {
    const auto number = parse_number_text(declared.type, text);
    if (number && *number >= field.minimum && *number <= field.maximum) return number_text(declared.type, *number);
  } else if (declared.choices.empty()) {
    return std::string(text);
  } else {
    // Prefer a choice that differs only in letter case. is_same_name() also ignores '-' and '_'.
    for (const auto& choice : declared.choices)
      if (kube::in_lower_case(choice) == kube::in_lower_case(text)) return choice;
    for (const auto& choice : declared.choices)
      if (kube::is_same_name(choice, text)) return choice;
  }
  return std::unexpected(
      Error{Errc::invalid, fmt::format("is {}: write {}", kube::quoted(text), allowed_values(field))});
}

Result<std::optional<std::string>> annotated(const Workload& workload, const std::string& key,
                                             const SettableField& field, const KindDeclaration& kind) {
  using Value = std::optional<std::string>;
  if (!workload.has_annotation(key)) {
    if (workload.labels.contains(key))
      return std::unexpected(Error{Errc::invalid, key + " must be an annotation, not a label"});
    return Value{};
  }
  const auto text = kube::trimmed(workload.annotation(key));
  if (key == field.for_kind && text.empty()) return Value{};  // this kind opts out of the annotation for all kinds
  auto value = value_for(field, text, kind);
  if (!value) return std::unexpected(Error{Errc::invalid, fmt::format("annotation {} {}", key, value.error().detail)});
  return Value{std::move(*value)};
}

}  // namespace

std::vector<SettableField> settable_fields(const KindDeclaration& kind) {
  std::vector<SettableField> all;
  if (kind.mode != core::Mode::granted) return all;
  for (const auto& declared : kind.claim_fields) {
    if (!declared.path.starts_with(spec_prefix)) continue;
    const std::string name = declared.path.substr(spec_prefix.size());
    SettableField field{&declared, name, prefix + name, prefix + kind.display_name() + "-" + name};
    // A workload may set only fields in the plugin's own schema, not those that Konductor gives every claim.
    if (!kind.claim_spec_schema.contains('"' + name + '"')) continue;
    if (is_number(declared)) {
      // The round is not one of these fields, because it has a member of its own, Requirement::round.
      if (name == kind.wait.round_field || !narrow_to_range_of_flags(kind, field)) continue;
      // A number whose name Konductor uses itself can still be set by the annotation for one kind.
      if (core::is_reserved_key(name) || field.for_all == until_annotation) field.for_all.reset();
    } else if (declared.type != ValueType::string || core::is_reserved_key(name)) {
      continue;
    }
    all.push_back(std::move(field));
  }
  apply_schema(kind.claim_spec_schema, all);
  return all;
}

const core::FieldDeclaration* number_field(const KindDeclaration& kind, std::string_view name) {
  const auto found = std::ranges::find_if(kind.claim_fields, [name](const auto& field) {
    return is_number(field) && field.path.starts_with(spec_prefix) &&
           std::string_view(field.path).substr(spec_prefix.size()) == name;
  });
  return found == kind.claim_fields.end() ? nullptr : &*found;
}

std::optional<std::int64_t> parse_number_text(ValueType type, std::string_view text) {
  if (type == ValueType::duration) {
    const auto duration = kube::parse_duration_with_days(kube::in_lower_case(text));
    return duration ? std::optional<std::int64_t>(duration->count()) : std::nullopt;
  }
  // std::from_chars() accepts no plus sign.
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

std::string choices_text(const core::FieldDeclaration& field, std::string_view separator) {
  const auto first = std::ranges::find_if(field.choices, [](const std::string& choice) { return !choice.empty(); });
  return fmt::to_string(fmt::join(first, field.choices.end(), separator));
}

std::string number_text(ValueType type, std::int64_t number) {
  return type == ValueType::duration ? kube::to_string(kube::Duration{number}) : std::to_string(number);
}

Result<StringMap> fields_of(const Workload& workload, const Requirement& requirement,
                            std::span<const KindDeclaration* const> named) {
  StringMap fields;
  for (const auto& field : settable_fields(*requirement.kind)) {
    const std::string& key = key_on(workload, field, named);
    const auto of_annotation = annotated(workload, key, field, *requirement.kind);
    if (!of_annotation) return std::unexpected(of_annotation.error());
    std::optional<std::string> value = *of_annotation;
    // At this point `requirement.fields` has only the fields of the list item. An empty value there unsets the field.
    const auto of_item = requirement.fields.find(field.name);
    const bool is_in_item = of_item != requirement.fields.end();
    if (is_in_item) value = of_item->second.empty() ? std::nullopt : std::optional(of_item->second);
    if (value) fields.emplace(field.name, *value);
    if (value || !field.is_required) continue;
    std::string place = fmt::format("the annotation {}", key);
    if (is_in_item) place = fmt::format("{}= in the annotation {}", field.name, for_annotation);
    return std::unexpected(
        Error{Errc::invalid, fmt::format("{} needs the field {}: set {} to {}", to_string(requirement), field.name,
                                         place, allowed_values(field))});
  }
  return fields;
}

Result<std::pair<std::string, std::string>> item_field(const core::ListedOption::Spelling& option,
                                                       const KindDeclaration& kind) {
  std::vector<std::string> names;
  for (const auto& field : settable_fields(kind)) {
    names.push_back(field.name + "=VALUE");
    if (kube::in_lower_case(field.name) != option.name || !option.value) continue;
    auto value = option.value->empty() ? std::string{} : value_for(field, *option.value, kind);
    if (!value)
      return std::unexpected(Error{Errc::invalid, fmt::format("the {} {}", field.name, value.error().detail)});
    return std::pair(field.name, std::move(*value));
  }
  const std::string accepted = names.empty() ? "no field" : fmt::format("only {}", fmt::join(names, ", "));
  return std::unexpected(
      Error{Errc::invalid, fmt::format("a {} takes {} here. Write each primitive as KIND/NAME or KIND/NAME=UNITS",
                                       kind.names.singular, accepted)});
}

}  // namespace konductor::jobs

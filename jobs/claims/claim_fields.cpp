#include "jobs/claims/claim_fields.hpp"

#include "core/model/identity.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/keys.hpp"
#include "kube/values/text.hpp"

#include <fmt/format.h>

namespace konductor::jobs {
namespace {

struct Settable {  // a field of a claim's spec that annotations can set
  std::string name;
  std::string for_all;                                // key of the annotation for all kinds
  std::string for_kind;                               // key of the annotation for one kind
  const std::vector<std::string>* choices = nullptr;  // the allowed values; empty: any string
};

std::vector<Settable> settable_fields(const core::KindDeclaration& kind) {
  constexpr std::string_view spec = "spec.";
  std::vector<Settable> all;
  if (kind.mode != core::Mode::granted) return all;
  for (const auto& field : kind.claim_fields) {
    if (field.type != core::ValueType::string || !field.path.starts_with(spec)) continue;
    const std::string name = field.path.substr(spec.size());
    // A workload may set only fields in the plugin's own schema, not those that Konductor gives every claim.
    const bool is_of_plugin = kind.claim_spec_schema.find('"' + name + '"') != std::string::npos;
    if (is_of_plugin && !core::is_reserved_key(name))
      all.push_back({name, prefix + name, prefix + kind.display_name() + "-" + name, &field.choices});
  }
  return all;
}

/// Validates and normalizes the value. An error completes a sentence that begins with the field's name.
Result<std::string> value_for(const Settable& field, std::string_view text, const core::KindDeclaration& kind) {
  if (field.name == kind.identity_field) {  // the claim's key, such as "customer-42"
    if (auto why = core::why_unexpanded(text); !why.empty()) return Error{Errc::invalid, std::move(why)};
    text = core::stored_text(text);
    if (auto why = core::why_not_identity(text); !why.empty()) return Error{Errc::invalid, std::move(why)};
  }
  if (field.choices->empty()) return std::string(text);
  for (const auto& choice : *field.choices)
    if (kube::in_lower_case(choice) == kube::in_lower_case(text)) return choice;
  for (const auto& choice : *field.choices)
    if (kube::is_same_name(choice, text)) return choice;
  return Error{Errc::invalid, fmt::format("is {}: write {}", kube::quoted(text), joined(*field.choices, " or "))};
}

}  // namespace

std::vector<std::string> field_annotations(const core::KindDeclaration& kind) {
  std::vector<std::string> keys;
  for (const auto& field : settable_fields(kind)) keys.insert(keys.end(), {field.for_all, field.for_kind});
  return keys;
}

Result<StringMap> fields_of(const Workload& workload, const core::KindDeclaration& kind) {
  StringMap fields;
  for (const auto& field : settable_fields(kind)) {
    const bool is_for_kind = workload.has_annotation(field.for_kind);
    const std::string& key = is_for_kind ? field.for_kind : field.for_all;
    if (!workload.has_annotation(key)) {
      if (workload.labels.contains(key)) return Error{Errc::invalid, key + " must be an annotation, not a label"};
      continue;
    }
    const auto text = kube::trimmed(workload.annotation(key));
    if (is_for_kind && text.empty()) continue;  // this kind opts out of the annotation for all kinds
    auto value = value_for(field, text, kind);
    if (!value) return Error{Errc::invalid, fmt::format("annotation {} {}", key, value.error().detail)};
    fields.emplace(field.name, std::move(*value));
  }
  return fields;
}

Result<std::pair<std::string, std::string>> item_field(const core::ListedOption::Spelling& option,
                                                       const core::KindDeclaration& kind) {
  std::vector<std::string> names;
  for (const auto& field : settable_fields(kind)) {
    names.push_back(field.name + "=VALUE");
    if (kube::in_lower_case(field.name) != option.name || !option.value) continue;
    auto value = option.value->empty() ? std::string{} : value_for(field, *option.value, kind);
    if (!value) return Error{Errc::invalid, fmt::format("the {} {}", field.name, value.error().detail)};
    return std::pair(field.name, std::move(*value));
  }
  return Error{Errc::invalid, fmt::format("a {} takes {} here. Write each primitive as KIND/NAME or KIND/NAME=UNITS",
                                          kind.names.singular, names.empty() ? "no field" : "only " + joined(names))};
}

}  // namespace konductor::jobs

#pragma once

#include "core/model/claim_list.hpp"
#include "jobs/claims/requirements.hpp"
#include "kube/values/error.hpp"

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <vector>

/// Annotations of a workload set fields in the spec of its claims. sync.konductor.io/FIELD applies to all kinds that
/// have the field. sync.konductor.io/KIND-FIELD overrides it for one kind; an empty value leaves the field unset.
/// A "number" is an integer or a duration. Requirement::fields has it as number_text() spells it.
namespace konductor::jobs {

/// A field of a claim's spec that a workload can set: a string, or a number that `kondctl run --with` can set.
struct SettableField {
  const core::FieldDeclaration* declared = nullptr;  // points into the kind
  std::string name;
  std::optional<std::string> for_all;  // key of the annotation for all kinds, unless Konductor uses that key itself
  std::string for_kind;                // key of the annotation for one kind
  bool is_required = false;
  std::int64_t minimum = std::numeric_limits<std::int64_t>::min();  // of a number; microseconds for a duration
  std::int64_t maximum = std::numeric_limits<std::int64_t>::max();
};

[[nodiscard]] std::vector<SettableField> settable_fields(const core::KindDeclaration& kind);

/// Joins the values of the field's enum. A plugin's enum may begin with the empty string, which is left out.
[[nodiscard]] std::string choices_text(const core::FieldDeclaration& field, std::string_view separator);

/// Returns the declaration of the field `name` of the claim's spec if that is a number, else null.
[[nodiscard]] const core::FieldDeclaration* number_field(const core::KindDeclaration& kind, std::string_view name);
[[nodiscard]] std::optional<std::int64_t> parse_number_text(core::ValueType type, std::string_view text);
[[nodiscard]] std::string number_text(core::ValueType type, std::int64_t number);

/// Returns the fields of the requirement's claim: those of its list item, and else those of the workload's annotations.
/// `named` has the kinds of all the workload's requirements. An error is meant for users.
[[nodiscard]] Result<StringMap> fields_of(const Workload& workload, const Requirement& requirement,
                                          std::span<const core::KindDeclaration* const> named);

/// Parses one FIELD=VALUE of the list sync.konductor.io/for. It overrides both annotations, even if VALUE is empty.
[[nodiscard]] Result<std::pair<std::string, std::string>> item_field(const core::ListedOption::Spelling& option,
                                                                     const core::KindDeclaration& kind);

}  // namespace konductor::jobs

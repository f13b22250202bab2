#pragma once

#include "gate/object.hpp"
#include "gate/type_table.hpp"

#include <optional>
#include <string_view>
#include <vector>

/// Judges objects by the row of their type. The `why` of a finding follows the name of the object.
namespace konductor::gate {

/// Returns the fields that the functions below read, beside conditions and generations.
[[nodiscard]] std::vector<std::string_view> fields_of(const TypeRow& row);
/// A Gate learns the type from the host's first answer. Returns whether this answer is to a need with fields_of().
[[nodiscard]] bool has_row_fields(const Object& object);

/// Returns a finding if the row knows that the status is of a previous spec.
[[nodiscard]] std::optional<Finding> why_status_is_old(const TypeRow& row, const Object& object);
/// Returns `met` if the object is ready, and `never` if it has failed and `may_fail` is set.
[[nodiscard]] Finding judge_by_row(const TypeRow& row, const Object& object, bool may_fail = true);
/// Returns whether the object is a run that has succeeded or failed.
[[nodiscard]] bool is_ended_run(const Object& object);

}  // namespace konductor::gate

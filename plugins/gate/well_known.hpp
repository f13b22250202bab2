#pragma once

#include "gate/object.hpp"
#include "gate/type_table.hpp"

#include <optional>
#include <string_view>
#include <vector>

/// Evaluates objects of well-known custom types by their TypeRow.
namespace konductor::gate {

/// Returns the fields that the functions below read, beside conditions and generations.
[[nodiscard]] std::vector<std::string_view> fields_of(const TypeRow& row);
/// Returns whether the object was observed with fields_of(). At first it is not, because its type is still unknown.
[[nodiscard]] bool has_row_fields(const Object& object);

/// Returns a finding if the row's `find_unseen_change` says that the status is from a previous spec.
[[nodiscard]] std::optional<Finding> find_outdated_status(const TypeRow& row, const Object& object);
/// Returns `met` if the object is ready, and `never` if it has failed and `may_fail` is set.
[[nodiscard]] Finding evaluate_by_row(const TypeRow& row, const Object& object, bool may_fail = true);
/// Returns whether the object runs to completion, as a Workflow does, and has succeeded or failed.
[[nodiscard]] bool is_ended_run(const Object& object);

}  // namespace konductor::gate

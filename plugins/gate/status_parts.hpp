#pragma once

#include "gate/object.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// The types of Gateway API have a list of conditions for each parent, ancestor or listener. These are the parts of a
/// status. The `why` of a finding follows the name of the object.
namespace konductor::gate {

inline constexpr std::string_view part_fields[] = {"status.parents", "status.ancestors", "status.listeners",
                                                   "spec.parentRefs", "metadata.namespace"};

struct StatusPart {
  std::string name;                         // "parent edge"; only "a parent" if messages may not show values
  std::vector<StatusCondition> conditions;  // empty for a parent in the spec that has not answered
};

[[nodiscard]] std::vector<StatusPart> parts_of(const Object& object);

/// All parts must meet the check of a condition; for `failOn` one is enough. Returns nothing if no part has that type.
[[nodiscard]] std::optional<Finding> judge_parts(const Check& check, const Object& object);
/// Returns `met` if the condition `type` of some part has one of these statuses, which have blanks between them.
[[nodiscard]] Finding judge_any_part(std::string_view type, std::string_view statuses, const Object& object);

}  // namespace konductor::gate

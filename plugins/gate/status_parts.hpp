#pragma once

#include "gate/object.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Gateway API types have a list of conditions for each parent, ancestor or listener: the parts of their status.
namespace konductor::gate {

inline constexpr std::string_view part_fields[] = {"status.parents", "status.ancestors", "status.listeners",
                                                   "spec.parentRefs", "metadata.namespace"};

struct StatusPart {
  std::string name;                         // "parent edge"; only "a parent" if messages may not show values
  std::vector<StatusCondition> conditions;  // empty for a parent in the spec that has no status entry
};

[[nodiscard]] std::vector<StatusPart> parts_of(const Object& object);

/// All parts must pass the check; for failOn, any part. Returns nothing if no part has a condition of that type.
[[nodiscard]] std::optional<Finding> evaluate_parts(const Check& check, const Object& object);
/// Returns `met` if any part has the condition `type` with one of the space-separated `statuses`.
[[nodiscard]] Finding evaluate_any_part(std::string_view type, std::string_view statuses, const Object& object);

}  // namespace konductor::gate

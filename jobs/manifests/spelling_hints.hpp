#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <vector>

/// The warnings that do not depend on where a key stands: a key that nothing reads, and an item in the wrong list.
namespace konductor::jobs {

/// CEL: a list of all that has labels and annotations in the object, which is of a framework. These are its own
/// metadata and, if it has one of these kinds, that of its templates.
std::string framework_metadata(const std::vector<std::string>& kinds);

/// CEL: the same list for an object of Kubernetes' own kinds.
std::string native_metadata();

/// CEL: the items KIND/NAME among the first 1,000 of the list that this expression has. They are in lower case, and
/// without Konductor's API group.
std::string cel_items(const std::string& list);

enum class WaitsBy { label, scheduling_gate };

/// Adds the warnings to the spec of a policy. `metadata` is the list to look at. The policy's own expressions can use
/// with_key_variables(), and the variable `maps`, which lists all labels and annotations in `metadata`.
nlohmann::json with_spelling_hints(std::span<const core::KindDeclaration> kinds, const std::string& metadata,
                                   WaitsBy waits_by, nlohmann::json spec);

}  // namespace konductor::jobs

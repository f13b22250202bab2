#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <vector>

/// The warnings that all hint policies share: about a misspelled key, and about an item in the wrong list.
namespace konductor::jobs {

/// CEL: a list of the metadata blocks in a framework's object: its own and, for these kinds, those of its templates.
std::string framework_metadata(const std::vector<std::string>& kinds);

/// CEL: the same list for an object of Kubernetes' own kinds.
std::string native_metadata();

/// CEL: the KIND/NAME items among the first 1,000 items of the string `list`, in lower case and without our API group.
std::string cel_items(const std::string& list);

enum class WaitsBy { label, scheduling_gate };

/// Adds the warnings to the spec of a policy. `metadata` is the list to look at. The policy's own expressions can use
/// with_key_variables(), and the variable `maps`, which lists all labels and annotations in `metadata`.
nlohmann::json with_spelling_hints(std::span<const core::KindDeclaration> kinds, const std::string& metadata,
                                   WaitsBy waits_by, nlohmann::json spec);

}  // namespace konductor::jobs

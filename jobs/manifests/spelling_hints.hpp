#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <vector>

/// The warnings that Konductor's warn-only admission policies share: about a misspelled key, and about an item in the
/// wrong annotation. A comment that begins with "CEL:" describes a returned CEL expression.
namespace konductor::jobs {

/// CEL: a list of the metadata blocks in a framework's object: its own and, for these kinds, those of its templates.
std::string framework_metadata(const std::vector<std::string>& kinds);

std::string native_metadata();  // CEL: the same list for an object of Kubernetes' own kinds

/// CEL: the KIND/NAME items among the first 1,000 items of the string `list`, in lower case and without our API group.
std::string cel_items(const std::string& list);

enum class WaitsBy { label, scheduling_gate };

/// Adds the warnings to the spec of a policy. `metadata` is CEL: the list of metadata blocks to check. The policy also
/// gets the variable `maps`, with all their labels and annotations, and variables that list the valid keys: labelKeys
/// for labels, noteKeys for annotations, and the others of with_key_variables().
nlohmann::json with_spelling_hints(std::span<const core::KindDeclaration> kinds, const std::string& metadata,
                                   WaitsBy waits_by, nlohmann::json spec);

}  // namespace konductor::jobs

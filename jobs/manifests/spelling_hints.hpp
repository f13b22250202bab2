#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <vector>

/// The warnings that the hints share: about a misspelled key, and about an item in the wrong annotation.
namespace konductor::jobs {

/// CEL: a list of the metadata blocks in a framework's object: its own and, for these kinds, those of its templates.
std::string framework_metadata(const std::vector<std::string>& kinds);

std::string native_metadata();  // CEL: the same list for an object of Kubernetes' own kinds

/// CEL: the KIND/NAME items among the first 1,000 items of the string `list`, in lower case and without our API group.
std::string cel_items(const std::string& list);

/// CEL: the items in the lists of these annotations that let a workload start only while a primitive is open. It needs
/// the variables of with_key_variables().
std::string cel_closing_items(std::span<const core::KindDeclaration> kinds, const std::string& annotations);

enum class WaitsBy { label, scheduling_gate };

/// Adds the warnings to the spec of a policy. `metadata` is CEL: the list of metadata blocks to check. The policy also
/// gets the variable `maps`, with all their labels and annotations, and the variables of with_key_variables().
nlohmann::json with_spelling_hints(std::span<const core::KindDeclaration> kinds, const std::string& metadata,
                                   WaitsBy waits_by, nlohmann::json spec);

}  // namespace konductor::jobs

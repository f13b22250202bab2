#pragma once

#include "core/model/kind.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>

namespace konductor::kondctl {

/// Lets the plugin decide on the spec of a primitive, as if the primitive were new. Returns a warning with the
/// cause if the plugin refuses that spec.
[[nodiscard]] std::optional<std::string> find_spec_warning(const core::KindDeclaration& kind,
                                                           const nlohmann::json& object, kube::WallTime now);

/// Returns the plugin's message, unless it is blank, if the plugin does not understand the spec of this primitive.
[[nodiscard]] std::optional<std::string> find_spec_problem(const core::KindDeclaration& kind,
                                                           const nlohmann::json& object, kube::WallTime now);

}  // namespace konductor::kondctl

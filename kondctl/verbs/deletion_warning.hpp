#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// Returns the warning for a user who has deleted this primitive. Empty if nobody can be waiting for it. `claims` may
/// have those of other primitives too. It is absent if they could not be listed: the primitive's status then counts.
[[nodiscard]] std::string deletion_warning(const core::KindDeclaration& kind, const nlohmann::json& primitive,
                                           std::optional<std::vector<nlohmann::json>> claims);

}  // namespace konductor::kondctl

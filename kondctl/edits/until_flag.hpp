#pragma once

#include "core/model/kind.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <vector>

namespace konductor::kondctl {

/// Returns `fields`, with the value of a flag --until in RFC 3339. The plugin reads that value for `primitive`, whose
/// spec may name a time zone. Returns Errc::bad_config unless the value is a time in the future.
[[nodiscard]] Result<std::vector<core::FixedValue>> resolve_until_flag(const core::KindDeclaration& kind,
                                                                       const core::CommandDeclaration& command,
                                                                       std::vector<core::FixedValue> fields,
                                                                       const nlohmann::json& primitive,
                                                                       kube::WallTime now);

}  // namespace konductor::kondctl

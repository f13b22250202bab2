#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <vector>

namespace konductor::jobs {

/// Returns a hint and its binding. The hint warns about a label of Konductor on a framework's template or schedule, if
/// the resulting workloads would not wait as the author intends.
std::vector<nlohmann::json> template_hints(std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::jobs

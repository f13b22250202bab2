#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <vector>

namespace konductor::jobs {

/// Returns the admission policy that warns of a label of Konductor on a framework's template or schedule, if the work
/// that comes from it would not wait as its author means. Then comes its binding. It refuses nothing.
std::vector<nlohmann::json> template_hints(std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::jobs

#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <vector>

namespace konductor::jobs {

/// Returns the admission policy that warns of a Pod or Pod template that would not wait as its author means, and its
/// bindings. It refuses nothing, and is installed also without `konductor pods`.
std::vector<nlohmann::json> pod_hints(std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::jobs

#pragma once

#include <nlohmann/json_fwd.hpp>

#include <vector>

namespace konductor::jobs {

/// Returns the admission policy that warns of a label of Konductor on a template, a schedule or a Pod, if the work
/// that comes from it would not wait as its author means. Then come its bindings. It refuses nothing.
std::vector<nlohmann::json> template_hints();

}  // namespace konductor::jobs

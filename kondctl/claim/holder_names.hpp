#pragma once

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>

namespace konductor::kondctl {

/// Returns "held by a, b, c and 2 more", or an empty text if there are no holders. `complete` says whether `holders`
/// has all of them.
[[nodiscard]] std::string held_by(std::span<const std::string> holders, bool complete);

/// Returns held_by() for the holders in the status of a primitive.
[[nodiscard]] std::string held_by_status(const nlohmann::json& primitive);

}  // namespace konductor::kondctl

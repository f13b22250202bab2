#pragma once

#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <string_view>

namespace konductor::kube {

/// Parses a JSON object from a text that is not trusted. Size and depth are limited, because printing JSON recurses.
Result<nlohmann::json> parse_object(std::string_view text, std::size_t max_bytes);

}  // namespace konductor::kube

#pragma once

#include "base/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <string>
#include <string_view>

namespace konductor::host {

/// Parses a JSON object from a text that is not trusted. Size and depth are limited, because printing JSON recurses.
Result<nlohmann::json> parse_object(std::string_view text, std::size_t max_bytes);

/// Returns whether the text is well-formed UTF-8 without NUL, as the API requires.
bool is_text(std::string_view text) noexcept;

/// Cuts `text` to at most `max_bytes`, between two characters.
std::string cut_text(std::string_view text, std::size_t max_bytes);

}  // namespace konductor::host

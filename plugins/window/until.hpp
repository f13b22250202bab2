#pragma once

#include "window/zones.hpp"

#include <expected>
#include <string>
#include <string_view>

namespace konductor::window {

/// Turns what a user has typed for --until into RFC 3339, or says what is wrong with it. A date includes that day, and
/// a time of day means its next occurrence. `zone` is null if the Window's time zone is unknown.
[[nodiscard]] std::expected<std::string, std::string> read_until(std::string_view typed, const Zone* zone, Time now);

}  // namespace konductor::window

#pragma once

#include <string>
#include <string_view>

namespace konductor::kondctl {

/// What a piece of output means. The terminal's palette gives the actual colour.
enum class Colour {
  none,
  good,
  attention,
  bad,
};

[[nodiscard]] std::string colourize(std::string_view text, Colour colour);

/// Returns true for a terminal whose TERM is not "dumb", unless NO_COLOR (no-color.org) is set and not empty.
[[nodiscard]] bool colours_enabled(bool terminal, std::string_view no_color, std::string_view term) noexcept;

}  // namespace konductor::kondctl

#pragma once

#include <string>
#include <string_view>

namespace konductor::kondctl {

/// The meaning of a word for people. A terminal shows it in a colour of its own palette.
enum class Colour {
  none,
  good,       // green
  attention,  // yellow
  bad,        // red
};

[[nodiscard]] std::string colourize(std::string_view text, Colour colour);

/// Returns whether results may have colours: on a terminal with colours, unless NO_COLOR (no-color.org) is set and not
/// empty.
[[nodiscard]] bool colours_enabled(bool terminal, std::string_view no_color, std::string_view term) noexcept;

}  // namespace konductor::kondctl

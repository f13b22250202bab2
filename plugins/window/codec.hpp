#pragma once

#include "window/schedule.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

namespace konductor::window {

inline constexpr std::size_t max_ranges = 200;      // in each of `open` and `closed`
inline constexpr std::size_t max_text_bytes = 800;  // of a range or a note: the schema's 200 characters in UTF-8

/// Says what is wrong with a spec, and what to write instead.
struct SpecError {
  std::string message;
};

[[nodiscard]] std::variant<Schedule, SpecError> parse_spec(std::string_view json);
/// Reads only the time zone. Returns null if it is unknown.
[[nodiscard]] const Zone* parse_zone(std::string_view json);

/// The state has only Schedule::freeze. A damaged state counts as a freeze without an end, which `resume` removes.
[[nodiscard]] std::optional<Override> parse_state(std::string_view json);
[[nodiscard]] std::string state_json(const std::optional<Override>& freeze);

}  // namespace konductor::window

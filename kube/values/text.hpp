#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace konductor::kube {

/// Returns whether the text is well-formed UTF-8 without NUL, as the API requires.
bool is_text(std::string_view text) noexcept;

/// Cuts `text` to at most `max_bytes`, between two characters.
std::string cut_text(std::string_view text, std::size_t max_bytes);

/// Makes untrusted text safe for a terminal. Control characters, bidirectional controls, zero-width characters, and
/// bytes that are not UTF-8 become escapes such as \x1b or \u202e.
std::string visible(std::string_view text);

/// Makes JSON safe for a terminal without changing its meaning: such characters become \u009b. Line breaks stay.
std::string visible_json(std::string_view json);

/// Like visible(), for one line of a message. Blanks and line breaks become one space. Text over `limit` bytes is cut,
/// and "..." is appended.
std::string one_line(std::string_view text, std::size_t limit = 1000);

/// Puts one_line() of what a user wrote into double quotes.
std::string quoted(std::string_view text);

/// Returns the text without the blanks, tabs and line breaks at its ends.
std::string_view trimmed(std::string_view text);

/// Returns nothing for an empty text. This reads a field for which empty and absent are the same.
inline std::optional<std::string> unless_empty(std::string text) {
  if (text.empty()) return std::nullopt;
  return text;
}

constexpr bool is_digit(char c) noexcept {
  return c >= '0' && c <= '9';
}

/// Returns whether this is a printable character of ASCII other than the space.
constexpr bool is_visible_ascii(char c) noexcept {
  return c > 0x20 && c < 0x7f;
}

/// Changes only the letters of ASCII.
std::string in_lower_case(std::string_view text);

/// Returns whether two names differ only in letter case, '-' and '_': "keep-newest" and "KeepNewest".
bool is_same_name(std::string_view lhs, std::string_view rhs);

}  // namespace konductor::kube

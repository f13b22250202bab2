#pragma once

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <string>
#include <string_view>

/// String helpers for parsing user input, and for quoting other objects in messages.
namespace konductor::plugin {

/// Returns the part of `text` before the first `end`, or all of it. Removes that part and the `end` from `text`.
inline std::string_view take_until(char end, std::string_view& text) noexcept {
  const std::string_view taken = text.substr(0, text.find(end));
  text.remove_prefix(std::min(text.size(), taken.size() + 1));
  return taken;
}

/// Returns the text without the blanks, tabs and line breaks at its ends.
inline std::string_view trimmed(std::string_view text) noexcept {
  constexpr std::string_view blanks = " \t\r\n";
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(blanks)));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

/// Finds `word`, in any letter case, in the space-separated `words`. Returns it as spelled there, or an empty view.
inline std::string_view one_of(std::string_view words, std::string_view word) noexcept {
  const auto same = [](unsigned char a, unsigned char b) { return std::tolower(a) == std::tolower(b); };
  while (!words.empty()) {
    const std::string_view candidate = take_until(' ', words);
    // NOLINTNEXTLINE(modernize-use-ranges): C++17
    if (std::equal(candidate.begin(), candidate.end(), word.begin(), word.end(), same)) return candidate;
  }
  return {};
}

/// Replaces control characters by spaces. Text above `max_bytes` is cut at a UTF-8 boundary, and ends with "...".
inline std::string one_line(std::string text, std::size_t max_bytes) {
  const auto is_control = [](unsigned char c) { return c < ' '; };
  // NOLINTNEXTLINE(modernize-use-ranges): C++17
  std::replace_if(text.begin(), text.end(), is_control, ' ');
  if (text.size() <= max_bytes) return text;
  constexpr std::string_view dots = "...";
  std::size_t length = max_bytes - std::min(max_bytes, dots.size());
  while (length > 0 && (static_cast<unsigned char>(text[length]) & 0xC0U) == 0x80U) --length;
  return text.substr(0, length).append(dots.substr(0, max_bytes));
}

}  // namespace konductor::plugin

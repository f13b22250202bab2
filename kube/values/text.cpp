#include "kube/values/text.hpp"

#include <konductor/text.hpp>

#include <array>

namespace konductor::kube {

namespace {

constexpr std::string_view hex_digits = "0123456789abcdef";

struct Character {
  char32_t code = 0;
  std::size_t size = 0;  // bytes; 0: no UTF-8 sequence starts here
};

bool is_continuation_byte(char byte) noexcept {
  return (static_cast<unsigned char>(byte) & 0xc0U) == 0x80U;
}

/// Returns how many bytes a UTF-8 sequence has, from its first byte, which must not be ASCII.
std::size_t utf8_sequence_size(unsigned char first_byte) noexcept {
  if (first_byte >= 0xf0) return 4;
  if (first_byte >= 0xe0) return 3;
  return 2;
}

/// Decodes the first UTF-8 character of `text`, which must not be empty. Rejects overlong forms and surrogates.
Character decode(std::string_view text) {
  const auto first = static_cast<unsigned char>(text.front());
  if (first < 0x80) return {first, 1};
  const std::size_t size = utf8_sequence_size(first);
  if (first < 0xc2 || first > 0xf4 || text.size() < size) return {};
  char32_t code = first & (0xffU >> (size + 1));
  for (std::size_t i = 1; i < size; ++i) {
    if (!is_continuation_byte(text[i])) return {};
    code = (code << 6U) | (static_cast<unsigned char>(text[i]) & 0x3fU);
  }
  constexpr std::array<char32_t, 5> min_code_by_size{0, 0, 0x80, 0x800, 0x10000};
  const bool is_overlong = code < min_code_by_size[size];
  const bool is_surrogate = code >= 0xd800 && code <= 0xdfff;
  if (is_overlong || is_surrogate || code > 0x10ffff) return {};
  return {code, size};
}

// Returns whether a character controls a terminal, changes the direction of writing, or is invisible.
// The invisible U+200C and U+200D are not hidden, because they are ordinary spelling, as in Persian and in emoji.
bool is_hidden(char32_t code) noexcept {
  const auto within = [code](char32_t first, char32_t last) { return code >= first && code <= last; };
  const bool is_control = code < 0x20 || within(0x7f, 0x9f);
  const bool is_direction_mark_or_invisible = code == 0x61c || code == 0x200b || within(0x200e, 0x200f) ||
                                              within(0x2028, 0x202e) || within(0x2060, 0x206f) || code == 0xfeff;
  return is_control || is_direction_mark_or_invisible;
}

bool is_blank(char c) noexcept {
  return c == ' ' || (c >= '\t' && c <= '\r');
}

/// Returns a backslash, `letter`, and `code` with this many hexadecimal digits, for example "\x1b".
std::string escape(char32_t code, char letter, std::size_t digits) {
  std::string text{'\\', letter};
  for (std::size_t left = digits; left > 0; --left) text += hex_digits[(code >> (4 * (left - 1))) & 0xfU];
  return text;
}

}  // namespace

bool is_text(std::string_view text) noexcept {
  while (!text.empty()) {
    const auto [code, size] = decode(text);
    if (code == 0) return false;  // NUL, or not UTF-8
    text.remove_prefix(size);
  }
  return true;
}

std::string cut_text(std::string_view text, std::size_t max_bytes) {
  if (text.size() <= max_bytes) return std::string(text);
  std::size_t end = max_bytes;
  while (end > 0 && is_continuation_byte(text[end])) --end;
  return std::string(text.substr(0, end));
}

std::string visible(std::string_view text) {
  std::string shown;
  shown.reserve(text.size());
  while (!text.empty()) {
    const Character next = decode(text);
    if (next.size == 0) {
      shown += escape(static_cast<unsigned char>(text.front()), 'x', 2);
    } else if (is_hidden(next.code)) {
      shown += next.code < 0x80 ? escape(next.code, 'x', 2) : escape(next.code, 'u', 4);
    } else {
      shown += text.substr(0, next.size);
    }
    text.remove_prefix(next.size == 0 ? 1 : next.size);
  }
  return shown;
}

std::string visible_json(std::string_view json) {
  std::string shown;
  shown.reserve(json.size());
  while (!json.empty()) {
    const Character next = decode(json);
    // JSON strings already have escapes for the characters below 0x20. Outside of strings, these are the line breaks.
    const bool escaped = next.size > 0 && next.code >= 0x7f && is_hidden(next.code);
    const std::size_t size = std::max<std::size_t>(next.size, 1);
    if (escaped) {
      shown += escape(next.code, 'u', 4);
    } else {
      shown += json.substr(0, size);
    }
    json.remove_prefix(size);
  }
  return shown;
}

std::string one_line(std::string_view text, std::size_t limit) {
  std::string blanks_joined;
  for (const char c : text) {
    const bool blank = is_blank(c);
    if (blank && (blanks_joined.empty() || blanks_joined.back() == ' ')) continue;
    blanks_joined += blank ? ' ' : c;
    if (blanks_joined.size() > limit + 4) break;  // it will be cut; a character has up to 4 bytes
  }
  std::string line = visible(blanks_joined);
  if (line.size() > limit) return cut_text(line, limit) + "...";
  if (!line.empty() && line.back() == ' ') line.pop_back();
  return line;
}

std::string quoted(std::string_view text) {
  return '"' + one_line(text, 80) + '"';
}

std::string in_lower_case(std::string_view text) {
  std::string result(text);
  for (char& c : result) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return result;
}

std::string_view trimmed(std::string_view text) {
  return plugin::trimmed(text);
}

bool is_same_name(std::string_view lhs, std::string_view rhs) {
  const auto letters_of = [](std::string_view name) {
    std::string letters = in_lower_case(name);
    std::erase_if(letters, [](char c) { return c == '-' || c == '_'; });
    return letters;
  };
  return letters_of(lhs) == letters_of(rhs);
}

}  // namespace konductor::kube

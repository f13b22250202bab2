#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// A state has at most 64 KiB. So a kind that remembers many keys stores their digests, and numbers in hexadecimal.
namespace konductor::plugin {

/// FNV-1a, mixed so that any of its bits can stand for the text. It does not resist forgery. Stored states have these
/// values, so they never change.
constexpr std::uint64_t digest(std::string_view text) noexcept {
  std::uint64_t hash = 0xCBF29CE484222325U;
  for (const char byte : text) hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100000001B3U;
  hash = (hash ^ (hash >> 32U)) * 0x9E3779B97F4A7C15U;
  return hash ^ (hash >> 29U);
}

/// Appends a number that is not negative, with zeros before it if it has fewer digits.
template <class Number>
void append_hex(std::string& text, Number value, std::size_t least_digits = 1) {
  char digits[2 * sizeof(Number)] = {};
  std::size_t count = 0;
  for (; value > 0; value /= 16) digits[count++] = "0123456789abcdef"[static_cast<std::size_t>(value % 16)];
  if (count < least_digits) text.append(least_digits - count, '0');
  while (count > 0) text += digits[--count];
}

/// Reads what append_hex() wrote. Empty also if the text has so many digits that `Number` might not hold it.
template <class Number>
constexpr std::optional<Number> parse_hex(std::string_view text) noexcept {
  constexpr bool is_signed = Number(-1) < Number(1);
  if (text.empty() || text.size() > 2 * sizeof(Number) - (is_signed ? 1 : 0)) return std::nullopt;
  Number value = 0;
  for (const char c : text) {
    if ((c < '0' || c > '9') && (c < 'a' || c > 'f')) return std::nullopt;
    value = value * 16 + static_cast<Number>(c <= '9' ? c - '0' : c - 'a' + 10);
  }
  return value;
}

}  // namespace konductor::plugin

#include "gate/compare.hpp"

#include "gate/check.hpp"

#include <konductor/text.hpp>

#include <algorithm>
#include <charconv>
#include <compare>
#include <cstdint>
#include <optional>
#include <ranges>
#include <string>
#include <utility>

namespace konductor::gate {
namespace {

std::string_view take_digits(std::string_view& text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits;
}

bool take(char c, std::string_view& text) {
  const bool is_there = text.starts_with(c);
  if (is_there) text.remove_prefix(1);
  return is_there;
}

// ---------------------------------------------------------------- quantities

/// The exact value sign * 0.DIGITS * 10^exponent. A double cannot tell 2^53 from 2^53 + 1, or hold 700m.
struct Quantity {
  int sign = 0;        // -1, 0 or 1
  std::string digits;  // without zeros at its ends
  std::int64_t exponent = 0;
  bool has_unit = false;
};

/// Multiplies a decimal number of any length, digit by digit. The result may begin with a zero.
void multiply(std::string& digits, int factor) {
  int carry = 0;
  for (char& digit : std::views::reverse(digits)) {
    carry += (digit - '0') * factor;
    digit = static_cast<char>('0' + carry % 10);
    carry /= 10;
  }
  digits.insert(0, std::to_string(carry));
}

/// Applies what follows the digits: one of Kubernetes' units, or an exponent. Returns false for any other text.
bool apply_suffix(std::string_view suffix, Quantity& number) {
  constexpr std::string_view decimal = "num kMGTPE";  // from 10^-9 on, in steps of 1000; the space is 10^0
  constexpr std::string_view binary = "KMGTPE";       // Ki is 1024, Mi is 1024^2, and so on
  if (suffix.empty()) return true;
  if (const auto step = decimal.find(suffix[0]); suffix.size() == 1 && step != std::string_view::npos) {
    number.exponent += 3 * static_cast<std::int64_t>(step) - 9;
    number.has_unit = true;
    return true;
  }
  if (const auto step = binary.find(suffix[0]); suffix.substr(1) == "i" && step != std::string_view::npos) {
    for (std::size_t i = 0; i <= step; ++i) multiply(number.digits, 1024);
    number.has_unit = true;
    return true;
  }
  if (!take('e', suffix) && !take('E', suffix)) return false;
  if (take('+', suffix) && suffix.starts_with('-')) return false;
  std::int32_t exponent = 0;
  const auto [end, error] = std::from_chars(suffix.data(), suffix.data() + suffix.size(), exponent);
  number.exponent += exponent;
  return error == std::errc{} && end == suffix.data() + suffix.size();
}

std::optional<Quantity> parse_quantity(std::string_view text) {  // `text` is already trimmed
  Quantity number;
  number.sign = take('-', text) ? -1 : 1;
  if (number.sign > 0) take('+', text);
  number.digits = take_digits(text);
  const std::string_view fraction = take('.', text) ? take_digits(text) : "";
  number.digits += fraction;
  number.exponent = -std::ssize(fraction);
  if (number.digits.empty() || !apply_suffix(text, number)) return std::nullopt;
  // Normalize to 0.DIGITS without zeros at either end, so that order_of() can compare the digits as strings.
  number.digits.erase(0, number.digits.find_first_not_of('0'));
  if (number.digits.empty()) return Quantity{.sign = 0, .digits = {}, .exponent = 0, .has_unit = number.has_unit};
  number.exponent += std::ssize(number.digits);
  number.digits.erase(number.digits.find_last_not_of('0') + 1);
  return number;
}

std::strong_ordering order_of(const Quantity& lhs, const Quantity& rhs) {
  if (lhs.sign != rhs.sign) return lhs.sign <=> rhs.sign;
  const auto by_magnitude = lhs.exponent != rhs.exponent ? lhs.exponent <=> rhs.exponent : lhs.digits <=> rhs.digits;
  // `0 <=> order` reverses the order. That 0 is no pointer.
  return lhs.sign < 0 ? 0 <=> by_magnitude : by_magnitude;  // NOLINT(modernize-use-nullptr)
}

// ---------------------------------------------------------------- versions

struct Version {
  std::string_view release;      // "1.30.2"
  std::string_view pre_release;  // "rc.1"
};

bool is_digits(std::string_view text) {
  return !take_digits(text).empty() && text.empty();
}

bool is_written_as_version(std::string_view text) {
  return text.starts_with('v') || std::ranges::count(text, '.') > 1;
}

std::optional<Version> parse_version(std::string_view text) {
  take('v', text);
  text = plugin::take_until('+', text);  // the build does not count
  const std::string_view release = plugin::take_until('-', text);
  std::string_view parts = release;
  do {
    if (!is_digits(plugin::take_until('.', parts))) return std::nullopt;
  } while (!parts.empty());
  return Version{release, text};
}

/// Compares two dot-separated parts. Numbers of any length compare by value, and sort before names. Empty means 0.
std::strong_ordering order_of_parts(std::string_view lhs, std::string_view rhs) {
  const auto is_alphanumeric = [](std::string_view part) { return !part.empty() && !is_digits(part); };
  if (is_alphanumeric(lhs) || is_alphanumeric(rhs))
    return std::pair(is_alphanumeric(lhs), lhs) <=> std::pair(is_alphanumeric(rhs), rhs);
  lhs.remove_prefix(std::min(lhs.size(), lhs.find_first_not_of('0')));
  rhs.remove_prefix(std::min(rhs.size(), rhs.find_first_not_of('0')));
  return std::pair(lhs.size(), lhs) <=> std::pair(rhs.size(), rhs);
}

/// The order of Semantic Versioning 2.0. A release may have any number of parts; missing ones are 0.
std::strong_ordering order_of(Version lhs, Version rhs) {
  using plugin::take_until;
  while (!lhs.release.empty() || !rhs.release.empty()) {
    const auto order = order_of_parts(take_until('.', lhs.release), take_until('.', rhs.release));
    if (std::is_neq(order)) return order;
  }
  // A release comes after all of its pre-releases.
  if (lhs.pre_release.empty() || rhs.pre_release.empty()) return lhs.pre_release.empty() <=> rhs.pre_release.empty();
  while (!lhs.pre_release.empty() && !rhs.pre_release.empty()) {
    const auto order = order_of_parts(take_until('.', lhs.pre_release), take_until('.', rhs.pre_release));
    if (std::is_neq(order)) return order;
  }
  return lhs.pre_release.size() <=> rhs.pre_release.size();
}

template <class Parse>
std::partial_ordering order_by(Parse parse, std::string_view lhs, std::string_view rhs) {
  const auto parsed_lhs = parse(lhs);
  const auto parsed_rhs = parse(rhs);
  if (!parsed_lhs || !parsed_rhs) return std::partial_ordering::unordered;
  return order_of(*parsed_lhs, *parsed_rhs);
}

bool is_equal(Value found, std::string_view wanted) {
  if (found.text == wanted) return true;
  const auto lhs = parse_quantity(found.text);
  const auto rhs = parse_quantity(wanted);
  if (!lhs || !rhs) return false;
  // A string without a unit compares literally, so the string "1.10" does not equal 1.1.
  const bool compares_by_value = found.is_number || lhs->has_unit || rhs->has_unit;
  return compares_by_value && std::is_eq(order_of(*lhs, *rhs));
}

}  // namespace

Comparison compare(Value found, std::string_view op, std::string_view wanted) {
  const auto holds_if = [](bool holds) { return holds ? Comparison::holds : Comparison::fails; };
  found.text = trimmed(found.text);
  wanted = trimmed(wanted);
  if (op == "=") return holds_if(is_equal(found, wanted));
  if (op == "!=") return holds_if(!is_equal(found, wanted));

  const bool allows_equal = op.ends_with('=');
  if (found.text == wanted) return holds_if(allows_equal);
  const bool are_versions = is_written_as_version(found.text) || is_written_as_version(wanted);
  const auto order =
      are_versions ? order_by(parse_version, found.text, wanted) : order_by(parse_quantity, found.text, wanted);
  if (order == std::partial_ordering::unordered) return Comparison::has_no_order;
  if (std::is_eq(order)) return holds_if(allows_equal);
  return holds_if(op.starts_with(std::is_lt(order) ? '<' : '>'));
}

}  // namespace konductor::gate

#pragma once

#include <string_view>

namespace konductor::gate {

/// A scalar from an object's JSON.
struct Value {
  std::string_view text;
  bool is_number = false;  // a JSON number, not a string
};

enum class Comparison {
  holds,
  fails,
  has_no_order  // counts as `fails`: <, <=, > and >= need two numbers, quantities or versions
};

/// Compares `found` with `wanted` by =, !=, <, <=, > or >=. Surrounding white space is ignored.
///
/// = and != compare strings literally, unless one side has a unit. Numbers and quantities compare exactly. The other
/// operators order versions if one side begins with "v" or has two dots.
[[nodiscard]] Comparison compare(Value found, std::string_view op, std::string_view wanted);

}  // namespace konductor::gate

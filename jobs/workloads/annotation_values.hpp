#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::jobs {

/// Returns nothing unless the text is a 32-bit integer.
[[nodiscard]] std::optional<std::int64_t> parse_integer(std::string_view text);

/// Splits a list at commas, line breaks and spaces, and drops empty items. After a "{", an item keeps its spaces, and
/// also the commas inside braces and quotes.
[[nodiscard]] std::vector<std::string> split_list(std::string_view list);

}  // namespace konductor::jobs

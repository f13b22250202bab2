#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Reads annotations as people type them.
namespace konductor::jobs {

/// Reads a whole number of 32 bits.
[[nodiscard]] std::optional<std::int64_t> parse_integer(std::string_view text);

/// Splits a list at commas, line breaks and blanks, and leaves out empty items. From a "{" on, an item keeps its
/// blanks, and the commas in its braces and quotation marks.
[[nodiscard]] std::vector<std::string> split_list(std::string_view list);
[[nodiscard]] std::string joined(const std::vector<std::string>& items, std::string_view between = ", ");

}  // namespace konductor::jobs

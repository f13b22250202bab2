#pragma once

#include "order/types.hpp"

#include <konductor/commands.hpp>

#include <algorithm>
#include <array>
#include <string_view>

/// The fields and flags by which a kind lets users change the order of its claims, or stop their queue.
namespace konductor::order {

// clang-tidy takes template arguments that are references for parentheses.
// NOLINTBEGIN(readability-redundant-parentheses)
/// Concatenates strings at compile time, so that a schema can be made of parts.
template <const std::string_view&... Parts>
inline constexpr auto joined_bytes = [] {
  std::array<char, (Parts.size() + ...)> bytes{};
  auto end = bytes.begin();
  ((end = std::ranges::copy(Parts, end).out), ...);
  return bytes;
}();
template <const std::string_view&... Parts>
inline constexpr std::string_view joined{joined_bytes<Parts...>.data(), joined_bytes<Parts...>.size()};
// NOLINTEND(readability-redundant-parentheses)

/// The fields for `properties` in the schema of a spec.
inline constexpr std::string_view spec_fields = R"json(
    "priorityAging": {"type": "string", "maxLength": 32,
      "x-kubernetes-validations": [{
        "rule": "self.matches('^([0-9]+([.][0-9]+)?(ns|us|ms|s|m|h))+$') && duration(self) >= duration('1s') && duration(self) <= duration('8760h')",
        "message": "priorityAging is a duration from 1s to 8760h, such as 90s, 10m or 1h30m; d is no unit, and a day is 24h. Leave it out to turn aging off"}],
      "description": "priorityAging is a duration from 1s to 8760h. Each time that a claim has waited this long, its priority rises by 1, so that no claim waits forever. Default: priorities do not rise."},
    "maxPriority": {"type": "integer", "format": "int32", "minimum": -1000000, "maximum": 1000000,
      "description": "maxPriority is the highest priority that a claim can request. A claim that requests a higher priority gets maxPriority instead. priorityAging can still raise a priority above maxPriority. Default: no maximum."})json";

inline constexpr konductor_flag aging_flag =
    plugin::duration_flag("priority-aging", "DURATION", "Raise the priority of waiting claims by 1 per DURATION",
                          "spec.priorityAging", min_aging, max_aging);
inline constexpr konductor_flag max_priority_flag =
    plugin::integer_flag("max-priority", "N", "Highest priority that a claim can ask for; aging can raise it further",
                         "spec.maxPriority", -priority_bound, priority_bound);
inline constexpr konductor_flag pause_after_flag = plugin::integer_flag(
    "pause-after-failures", "N", "Pause when N holders in a row have failed, until `resume` (default 0: never)",
    "spec.pauseAfterFailures", 0, 1'000'000);

}  // namespace konductor::order

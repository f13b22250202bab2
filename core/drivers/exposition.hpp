#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

/// Helpers for Prometheus' text exposition format 0.0.4.
namespace konductor::core {

/// Escapes the value of a label, which is written between quotes.
[[nodiscard]] std::string escaped(std::string_view text);

/// Appends the lines HELP and TYPE, which come before the series of a metric. `help` must contain no backslash and no
/// line break.
void append_metric_header(std::string& out, std::string_view name, std::string_view type, std::string_view help);

/// Appends konductor_throttled_total. `total` counts all 429s of the process, and includes those of `by_kind`. The
/// remaining 429s belong to no kind, and get the label kind="".
void append_throttled(std::string& out, std::uint64_t total, const std::map<std::string, std::uint64_t>& by_kind = {});

}  // namespace konductor::core

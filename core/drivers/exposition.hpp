#pragma once

#include <string>
#include <string_view>

/// Helpers for Prometheus' text exposition format 0.0.4.
namespace konductor::core {

/// Escapes the value of a label, which is written between quotes.
[[nodiscard]] std::string escaped(std::string_view text);

/// Appends the lines HELP and TYPE, which come before the series of a metric. `help` must contain no backslash and no
/// line break.
void append_head(std::string& out, std::string_view name, std::string_view type, std::string_view help);

}  // namespace konductor::core

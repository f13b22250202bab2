#include "core/drivers/exposition.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::core {

std::string escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '\\' || c == '"') out += '\\';
    if (c == '\n') {
      out += "\\n";
    } else {
      out += c;
    }
  }
  return out;
}

void append_metric_header(std::string& out, std::string_view name, std::string_view type, std::string_view help) {
  out.append("# HELP ").append(name).append(" ").append(help).append("\n");
  out.append("# TYPE ").append(name).append(" ").append(type).append("\n");
}

void append_throttled(std::string& out, std::uint64_t total, const std::map<std::string, std::uint64_t>& by_kind) {
  // Manual on konductor_throttled_total: Consider an alert if its rate stays above 1 for ten minutes.
  append_metric_header(
      out, "konductor_throttled_total", "counter",
      "Requests that were answered with 429; kind is empty for lists, watches, the election and workloads");
  const auto add = [&out](std::string_view kind, std::uint64_t count) {
    out += fmt::format("konductor_throttled_total{{kind=\"{}\"}} {}\n", escaped(kind), count);
  };
  for (const auto& [kind, count] : by_kind) {
    add(kind, count);
    total -= std::min(total, count);
  }
  add("", total);
}

}  // namespace konductor::core

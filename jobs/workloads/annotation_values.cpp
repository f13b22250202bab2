#include "jobs/workloads/annotation_values.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <charconv>

namespace konductor::jobs {
namespace {

/// Returns the length of the first item, without its separator.
std::size_t size_of_first_item(std::string_view list) {
  const std::size_t plain_end = std::min(list.find_first_of("{, \t\r\n"), list.size());
  if (plain_end == list.size() || list[plain_end] != '{') return plain_end;

  char quote = 0;  // the character that has opened the current quotation; 0 outside of quotes
  bool in_braces = false;
  for (std::size_t i = plain_end; i < list.size(); ++i) {
    const char c = list[i];
    if (c == '\n' || (c == ',' && quote == 0 && !in_braces)) return i;
    if (quote != 0) {
      if (c == quote) quote = 0;
    } else if (c == '\'' || c == '"') {
      quote = c;
    } else if (c == '{' || c == '}') {
      in_braces = c == '{';
    }
  }
  return list.size();
}

}  // namespace

std::optional<std::int64_t> parse_integer(std::string_view text) {
  text = kube::trimmed(text);
  std::int32_t number = 0;
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool whole = problem == std::errc{} && end == text.data() + text.size();
  return whole ? std::optional<std::int64_t>{number} : std::nullopt;
}

std::vector<std::string> split_list(std::string_view list) {
  std::vector<std::string> items;
  while (!list.empty()) {
    const std::size_t size = size_of_first_item(list);
    if (size > 0) items.emplace_back(kube::trimmed(list.substr(0, size)));
    list.remove_prefix(std::min(size + 1, list.size()));
  }
  return items;
}

}  // namespace konductor::jobs

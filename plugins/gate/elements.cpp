#include "gate/elements.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace konductor::gate {
namespace {

/// Returns the position after the bracket that closes the one at `open`, or the size of the path.
std::size_t after_bracket(std::string_view path, std::size_t open) {
  char quote = 0;
  int depth = 0;
  for (std::size_t i = open; i < path.size(); ++i) {
    const char c = path[i];
    if (c == '\\') {
      ++i;
    } else if (quote != 0) {
      if (c == quote) quote = 0;
    } else if (c == '\'' || c == '"') {
      quote = c;
    } else if (c == '[') {
      ++depth;
    } else if (c == ']') {
      --depth;
      if (depth == 0) return i + 1;
    }
  }
  return path.size();
}

/// Returns whether a step is a wildcard, a filter or a slice. `step` is ".*", or an expression in brackets.
bool matches_several(std::string_view step) {
  const std::string_view inside = trimmed(step.substr(1));
  if (inside.starts_with('\'') || inside.starts_with('"')) return false;
  return inside.find_first_of("*?:") != std::string_view::npos;
}

}  // namespace

// Example: the prefixes of {.items[*].ports[*].name} are {.items[*]}, {.items[*].ports} and {.items[*].ports[*]}.
std::vector<PathPrefix> wildcard_prefixes(std::string_view path) {
  std::vector<PathPrefix> prefixes;
  for (std::size_t at = 1; at < path.size(); ++at) {
    if (path[at] == '\\') {
      ++at;
      continue;
    }
    if (path[at] != '[' && !path.substr(at).starts_with(".*")) continue;
    const std::size_t end = path[at] == '[' ? after_bracket(path, at) : at + 2;
    // Directly after ".." the step is a recursive search, and most values that it visits are not meant to match.
    if (path[at - 1] != '.' && matches_several(path.substr(at, end - at))) {
      const bool is_nested = !prefixes.empty();
      const bool has_further_steps = trimmed(path.substr(end)).size() > 1;  // more than the closing brace
      if (is_nested) prefixes.push_back({std::string(path.substr(0, at)) + "}", /*is_list=*/true});
      if (has_further_steps) prefixes.push_back({std::string(path.substr(0, end)) + "}", /*is_list=*/false});
    }
    at = end - 1;
  }
  return prefixes;
}

bool has_incomplete_element(const std::string& path, const Object& object) {
  const auto is_empty = [](const nlohmann::json& list) { return list.empty(); };
  std::size_t previous_count = 0;  // each step must match at least as many values as the step before it
  for (const PathPrefix& prefix : wildcard_prefixes(path)) {
    const nlohmann::json& found = object.list(prefix.path);
    if (found.size() < previous_count) return true;
    if (prefix.is_list && std::ranges::any_of(found, is_empty)) return true;
    previous_count = found.size();
  }
  return object.list(path).size() < previous_count;
}

}  // namespace konductor::gate

#pragma once

#include "gate/object.hpp"

#include <string>
#include <string_view>
#include <vector>

/// A JSONPath such as {.items[*].ready} silently skips the elements that lack the field. To detect them, a Gate also
/// observes the prefixes of the path, and compares the numbers of matches.
namespace konductor::gate {

/// A prefix of a JSONPath that ends at a wildcard, filter or slice.
struct PathPrefix {
  std::string path;      // in braces
  bool is_list = false;  // true: ends before that step, and matches the lists; false: their elements
  bool operator==(const PathPrefix&) const = default;
};

/// Returns the prefixes of a path in braces, shortest first. The result is empty if the path cannot skip elements.
[[nodiscard]] std::vector<PathPrefix> wildcard_prefixes(std::string_view path);

/// Returns whether `path` skips an element. `object` must have been observed with `path` and its wildcard_prefixes().
[[nodiscard]] bool has_incomplete_element(const std::string& path, const Object& object);

}  // namespace konductor::gate

#include "kube/values/json_text.hpp"

#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::kube {
namespace {

constexpr int max_depth = 64;

bool too_deep(std::string_view text) {
  int depth = 0;
  bool is_in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (is_in_string) {
      if (c == '\\') ++i;
      if (c == '"') is_in_string = false;
    } else if (c == '"') {
      is_in_string = true;
    } else if (c == '{' || c == '[') {
      ++depth;
      if (depth > max_depth) return true;
    } else if (c == '}' || c == ']') {
      --depth;
    }
  }
  return false;
}

}  // namespace

Result<nlohmann::json> parse_object(std::string_view text, std::size_t max_bytes) {
  if (text.size() > max_bytes) {
    return std::unexpected(Error{Errc::invalid, fmt::format("has {} bytes, more than {}", text.size(), max_bytes)});
  }
  // The parser's own message would quote these bytes, and end up in conditions and logs.
  if (!is_text(text)) return std::unexpected(Error{Errc::invalid, "is not JSON: it is not UTF-8 text"});
  if (too_deep(text))
    return std::unexpected(Error{Errc::invalid, fmt::format("is nested more than {} deep", max_depth)});
  try {
    auto parsed = nlohmann::json::parse(text);
    if (!parsed.is_object())
      return std::unexpected(
          Error{Errc::invalid, fmt::format("is JSON of type {}, expected an object", parsed.type_name())});
    return parsed;
  } catch (const nlohmann::json::exception& e) {
    return std::unexpected(Error{Errc::invalid, std::string("is not JSON: ") + cut_text(e.what(), 200)});
  }
}

}  // namespace konductor::kube

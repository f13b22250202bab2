#include "fuzz.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/json_path.hpp"
#include "sentence.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <string>
#include <string_view>

namespace {

using namespace konductor;
using fuzz::expect;
using nlohmann::json;

bool is_plain(std::string_view path) {
  return !path.empty() && std::ranges::all_of(path, [](char c) { return (c >= 'a' && c <= 'z') || c == '.'; }) &&
         path.front() != '.' && path.back() != '.' && !path.contains("..");
}

}  // namespace

/// A path on the first line, and an object as JSON after it.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  fuzz::Lines lines(fuzz::text_of(data, size));
  const std::string text(lines.next());
  const auto path = kube::JsonPath::parse(text);
  if (!path) {
    fuzz::expect_sentence(path.error());
    expect(path.error().code == Errc::invalid, "it is who wrote it that has to change it");
  }
  const json object = json::parse(lines.rest(), nullptr, false);
  if (object.is_discarded()) return 0;
  if (path) {
    const auto found = json::parse(path->find_all(object).json);
    expect(found.is_array() && found.size() <= kube::JsonPath::max_matches, "matches are a bounded list");
  }
  if (!is_plain(text) || text.size() > 1000) return 0;
  const auto same = kube::JsonPath::parse("{." + text + "}");
  expect(same.has_value(), "a dotted path in braces is one");
  const json* value = kube::find_path(object, text);
  expect(same->find_all(object).json == (value == nullptr ? json::array() : json::array({*value})).dump(),
         "a dotted path finds the same in braces");
  return 0;
}

#include "fuzz.hpp"
#include "kondctl/protocol/hold/stdio_lines.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

using namespace konductor;
using fuzz::expect;

/// A line that the parent of `hold --stdio` writes, and the same bytes as a message to it.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text = fuzz::text_of(data, size);
  const auto end = kondctl::parse_stdio_line(text);
  expect(!end || !end->succeeded || kube::in_lower_case(text).contains("succeeded"), "only the word is a success");
  kondctl::StdioBacklog backlog;
  backlog.add(line_fields(kondctl::CallOutcome{.errors = std::string(text)}), {});
  const std::string line = backlog.take();
  expect(line.ends_with('\n') && nlohmann::json::accept(line), "a line is JSON");
  expect(std::all_of(line.begin(), line.end() - 1, [](char c) { return c >= ' ' && c <= '~'; }),
         "a line is printable ASCII");
  return 0;
}

#include "fuzz.hpp"
#include "kube/values/warning.hpp"

#include <cstddef>
#include <string>
#include <string_view>

namespace {

using namespace konductor;
using fuzz::expect;

std::string as_header(std::string_view text) {
  std::string header = "299 - \"";
  for (const char c : text) {
    if (c == '"' || c == '\\') header += '\\';
    header += c;
  }
  return header + '"';
}

}  // namespace

/// The value of a Warning header, and the same bytes as the text of a warning.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text = fuzz::text_of(data, size);
  std::size_t length = 0;
  for (const std::string& warning : kube::warnings_in(text)) {
    expect(!warning.empty(), "a warning has a text");
    length += warning.size();
  }
  expect(length <= size, "the texts are parts of the header");
  const auto read = kube::warnings_in(as_header(text) + ", " + as_header("next"));
  expect(read.size() == (text.empty() ? 1 : 2) && read.back() == "next", "the end of a text is found");
  expect(text.empty() || read.front() == text, "what is quoted is read as it was");
  return 0;
}

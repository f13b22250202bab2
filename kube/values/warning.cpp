#include "kube/values/warning.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

namespace konductor::kube {

namespace {

constexpr std::string_view persistent_warning = "299";  // the code of all warnings that the API server makes

void skip_blanks(std::string_view& text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
}

std::string_view take_token(std::string_view& text) {
  const std::string_view token = text.substr(0, text.find(' '));
  text.remove_prefix(token.size());
  skip_blanks(text);
  return token;
}

/// Takes a quoted text and the blanks after it. Returns it without quotes and escapes, or nothing if there is none.
std::optional<std::string> take_quoted(std::string_view& text) {
  if (!text.starts_with('"')) return std::nullopt;
  std::string content;
  for (std::size_t i = 1; i < text.size(); ++i) {
    if (text[i] == '"') {
      text.remove_prefix(i + 1);
      skip_blanks(text);
      return content;
    }
    if (text[i] == '\\' && i + 1 < text.size()) ++i;
    content += text[i];
  }
  return std::nullopt;
}

}  // namespace

std::vector<std::string> warnings_in(std::string_view header) {
  std::vector<std::string> texts;
  skip_blanks(header);
  while (!header.empty()) {
    const std::string_view code = take_token(header);
    take_token(header);  // the warn-agent, which the API server sets to "-"
    auto text = take_quoted(header);
    if (!text) break;
    if (code == persistent_warning && !text->empty()) texts.push_back(std::move(*text));
    take_quoted(header);  // the date, which may be absent
    if (!header.starts_with(',')) break;
    header.remove_prefix(1);
    skip_blanks(header);
  }
  return texts;
}

}  // namespace konductor::kube

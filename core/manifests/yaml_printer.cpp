#include "core/manifests/yaml_printer.hpp"

#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cctype>

namespace konductor::core {
namespace {

using nlohmann::json;

bool is_word_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_' ||
         c == '.' || c == '/';
}

/// Returns whether a string needs no quotes: a letter first, only safe characters, and no keyword of YAML 1.1.
bool is_plain(const std::string& text) {
  static constexpr std::array keywords = {"y", "n", "yes", "no", "true", "false", "on", "off", "null"};
  if (text.empty() || std::isalpha(static_cast<unsigned char>(text.front())) == 0 || text.back() == ' ') return false;
  if (std::ranges::contains(keywords, kube::in_lower_case(text))) return false;
  return std::ranges::all_of(
      text, [](char c) { return is_word_character(c) || c == ' ' || c == ',' || c == '(' || c == ')'; });
}

// A JSON string is also a double-quoted YAML scalar.
std::string scalar(const json& value) {
  if (value.is_string() && is_plain(value.get_ref<const std::string&>())) return value.get<std::string>();
  return kube::visible_json(value.dump());
}

bool is_block(const json& value) {
  return value.is_structured() && !value.empty();
}

/// Appends an object or an array. `started` is true if the first line already has its indentation and a "- ".
void print(const json& value, int indent, bool started, std::string& out) {
  const std::string margin(static_cast<std::size_t>(indent), ' ');
  for (const auto& [key, child] : value.items()) {
    if (!started) out += margin;
    started = false;
    if (value.is_array()) {
      out += "- ";
      if (is_block(child))
        print(child, indent + 2, /*started=*/true, out);
      else
        out += scalar(child) + '\n';
      continue;
    }
    out += scalar(json(key)) + ':';
    if (is_block(child)) {
      out += '\n';
      print(child, child.is_array() ? indent : indent + 2, /*started=*/false, out);
    } else {
      out += ' ' + scalar(child) + '\n';
    }
  }
}

}  // namespace

std::string to_yaml(const json& value) {
  if (!is_block(value)) return scalar(value) + '\n';
  std::string out;
  print(value, /*indent=*/0, /*started=*/false, out);
  return out;
}

std::string to_yaml_documents(const std::vector<nlohmann::json>& documents) {
  std::string out;
  for (const auto& document : documents) out += "---\n" + to_yaml(document);
  return out;
}

}  // namespace konductor::core

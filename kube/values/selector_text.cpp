#include "kube/values/selector_text.hpp"

#include "kube/values/names.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <cstddef>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <utility>
#include <vector>

namespace konductor::kube {
namespace {

constexpr const char* label_word_rule =
    "at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends";

/// Splits at the commas outside of parentheses, and trims each part.
std::vector<std::string_view> selector_parts(std::string_view text) {
  std::vector<std::string_view> parts;
  std::size_t begin = 0;
  bool is_in_set = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '(' || text[i] == ')') is_in_set = text[i] == '(';
    if (text[i] != ',' || is_in_set) continue;
    parts.push_back(trimmed(text.substr(begin, i - begin)));
    begin = i + 1;
  }
  parts.push_back(trimmed(text.substr(begin)));
  return parts;
}

/// Reads what follows the key of a requirement. Returns false unless the text is an operator with its values.
bool read_comparison(std::string_view text, LabelSelector::Requirement& requirement) {
  const auto open = text.find('(');
  std::string_view word = trimmed(text.substr(0, open));
  if (open != std::string_view::npos && text.ends_with(')') && (word == "in" || word == "notin")) {
    for (const auto value : selector_parts(text.substr(open + 1, text.size() - open - 2)))
      requirement.values.emplace_back(value);
  } else if (text.starts_with('=') || text.starts_with("!=")) {
    const bool has_two_characters = text.starts_with("==") || text.starts_with("!=");
    word = text.substr(0, has_two_characters ? 2 : 1);
    requirement.values.emplace_back(trimmed(text.substr(word.size())));
  } else {
    return false;
  }
  requirement.op = word == "notin" || word == "!=" ? LabelSelector::Operator::not_in : LabelSelector::Operator::in;
  return true;
}

Result<LabelSelector::Requirement> parse_selector_part(std::string_view part) {
  const bool is_negated = part.starts_with('!');
  const std::string_view text = trimmed(part.substr(is_negated ? 1 : 0));
  const std::string_view key = text.substr(0, text.find_first_of(" \t\r\n=!(<>"));
  const std::string_view comparison = trimmed(text.substr(key.size()));
  // The default operator is `exists`, which is right for a key that stands alone.
  LabelSelector::Requirement requirement{.key = std::string(key), .values = {}};
  if (is_negated) requirement.op = LabelSelector::Operator::does_not_exist;
  bool is_well_formed = !key.empty();
  if (is_well_formed && !comparison.empty()) {
    // A negated key, such as "!k", cannot have a comparison.
    is_well_formed = !is_negated && read_comparison(comparison, requirement);
  }
  if (!is_well_formed) {
    return std::unexpected(Error{
        Errc::invalid, fmt::format("{} is none of KEY=VALUE, KEY!=VALUE, KEY in (A,B), KEY notin (A,B), KEY and !KEY. "
                                   "Separate these by commas",
                                   quoted(part))});
  }
  if (auto problem = find_label_key_problem(key)) return std::unexpected(Error{Errc::invalid, std::move(*problem)});
  for (const std::string_view value : requirement.values)
    if (!value.empty() && !is_label_word(value))
      return std::unexpected(Error{Errc::invalid, fmt::format("{} cannot be the value of a label, which has {}",
                                                              quoted(value), label_word_rule)});
  return requirement;
}

}  // namespace

Result<LabelSelector> parse_selector_text(std::string_view text) {
  if (trimmed(text).empty())
    return std::unexpected(Error{Errc::invalid, "the selector is empty. Write KEY=VALUE, as for kubectl -l"});
  LabelSelector selector;
  for (const auto part : selector_parts(text)) {
    auto requirement = parse_selector_part(part);
    if (!requirement) return std::unexpected(requirement.error());
    selector.requirements.push_back(std::move(*requirement));
  }
  return selector;
}

std::string to_string(const LabelSelector& selector) {
  std::vector<std::string> parts;
  for (const auto& [key, op, values] : selector.requirements) {
    if (values.empty()) {
      // Only the operators `exists` and `does_not_exist` have no values.
      parts.push_back(op == LabelSelector::Operator::exists ? key : "!" + key);
    } else {
      const std::string_view operator_name = op == LabelSelector::Operator::in ? "in" : "notin";
      parts.push_back(fmt::format("{} {} ({})", key, operator_name, fmt::join(values, ",")));
    }
  }
  return fmt::to_string(fmt::join(parts, ","));
}

nlohmann::json selector_json(const LabelSelector& selector) {
  auto result = nlohmann::json::object();
  for (const auto& [key, op, values] : selector.requirements) {
    nlohmann::json expression = {{"key", key}};
    if (values.empty()) {
      expression["operator"] = op == LabelSelector::Operator::exists ? "Exists" : "DoesNotExist";
    } else {
      expression["operator"] = op == LabelSelector::Operator::in ? "In" : "NotIn";
      expression["values"] = values;
    }
    result["matchExpressions"].push_back(std::move(expression));
  }
  return result;
}

std::optional<std::string> find_label_key_problem(std::string_view key) {
  const auto slash = key.find('/');
  const bool has_domain = slash != std::string_view::npos;
  if (has_domain && !is_dns_subdomain(key.substr(0, slash)))
    return quoted(key) + " cannot be the key of a label: the part before the slash must be a domain in lower case";
  if (is_label_word(has_domain ? key.substr(slash + 1) : key)) return std::nullopt;
  return fmt::format("{} cannot be the key of a label, which has an optional DOMAIN/ and {}", quoted(key),
                     label_word_rule);
}

}  // namespace konductor::kube

#include "core/model/identity.hpp"

#include "core/model/kind.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::core {
namespace {

/// Returns the first "$(NAME)", "${NAME}" or "$NAME". Kubernetes leaves the first form in a container's arguments if
/// there is no such variable, and never expands the others.
std::string_view unexpanded_variable(std::string_view text) {
  constexpr std::string_view name_characters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
  constexpr auto none = std::string_view::npos;
  for (auto at = text.find('$'); at != none && at + 1 < text.size(); at = text.find('$', at + 1)) {
    const char first = text[at + 1];
    const auto end = std::min(text.find_first_not_of(name_characters, at + 2), text.size());
    if (end == at + 2) continue;  // no name follows the bracket, or the name has only one letter, as in "$A"
    const char next = end < text.size() ? text[end] : ' ';
    const bool is_in_brackets = (first == '(' && next == ')') || (first == '{' && next == '}');
    if (is_in_brackets) return text.substr(at, end - at + 1);
    // "$50" is a price, and "$XMLParser" is the name of an inner class.
    const bool begins_name = name_characters.find(first) != none && !kube::is_digit(first);
    const bool continues_in_lower_case = next >= 'a' && next <= 'z';
    if (begins_name && !continues_in_lower_case) return text.substr(at, end - at);
  }
  return {};
}

std::string_view closing_brackets_of(std::string_view opening) {
  if (opening == "$(") return ")";
  if (opening == "${") return "}";
  return "}}";
}

/// Returns the first "${...}", "{{...}}", "$(a.b)" or "$(a b)": an expression of a shell, Tekton, Argo, Helm or Jinja.
std::string_view unexpanded_parameter(std::string_view text) {
  constexpr auto none = std::string_view::npos;
  for (auto at = text.find_first_of("${"); at != none; at = text.find_first_of("${", at + 1)) {
    const std::string_view opening = text.substr(at, 2);
    if (opening != "{{" && opening != "${" && opening != "$(") continue;
    const bool has_parentheses = opening == "$(";
    const std::string_view closing = closing_brackets_of(opening);
    const auto end = text.find_first_of(has_parentheses ? "()" : "{}", at + 2);
    if (end == none || !text.substr(end).starts_with(closing)) continue;
    const std::string_view inside = text.substr(at + 2, end - at - 2);
    // Parentheses count only with a dot, a blank or an index inside. unexpanded_variable() finds a plain "$(NAME)".
    const bool is_expression = has_parentheses ? inside.find_first_of(". [") != none : !inside.empty();
    if (is_expression) return text.substr(at, end + closing.size() - at);
  }
  return {};
}

}  // namespace

std::optional<std::string> find_identity_problem(std::string_view text) {
  if (text.empty()) return "is empty: check that its variable is set";
  if (text.size() > max_identity_bytes)
    return fmt::format("must have at most {} bytes, not {}: use a hash of the text", max_identity_bytes, text.size());
  if (!kube::is_text(text)) return "is not UTF-8 text";
  if (text.starts_with("\xEF\xBB\xBF")) return "begins with a byte order mark: save its file as UTF-8 without one";
  return std::nullopt;
}

std::string_view stored_text(std::string_view input) {
  return input.starts_with(verbatim_prefix) ? kube::trimmed(input.substr(verbatim_prefix.size())) : input;
}

std::optional<std::string> find_expansion_problem(std::string_view input) {
  if (input.starts_with(verbatim_prefix)) return std::nullopt;
  const auto refusal = [input](std::string_view found, std::string_view advice) {
    return fmt::format("contains {}: {}. If you mean this very text, write {}{}", kube::one_line(found), advice,
                       verbatim_prefix, kube::one_line(input, max_identity_bytes));
  };
  constexpr std::string_view missing = "<no value>";  // what Go's templates print for a missing member
  if (input.contains(missing)) return refusal(missing, "a template has printed this for a value that is not set");
  if (const auto variable = unexpanded_variable(input); !variable.empty())
    return refusal(variable, "check that this variable is set, and is expanded here. A Pod's args expand only $(NAME)");
  if (const auto parameter = unexpanded_parameter(input); !parameter.empty())
    return refusal(parameter, "nothing has expanded this parameter here. Write its value");
  return std::nullopt;
}

}  // namespace konductor::core

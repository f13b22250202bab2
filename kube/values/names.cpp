#include "kube/values/names.hpp"

#include "kube/values/text.hpp"

#include <algorithm>

namespace konductor::kube {
namespace {

bool is_lower(char c) {
  return c >= 'a' && c <= 'z';
}
bool is_upper(char c) {
  return c >= 'A' && c <= 'Z';
}
bool is_alpha(char c) {
  return is_lower(c) || is_upper(c);
}
bool is_alnum(char c) {
  return is_alpha(c) || is_digit(c);
}

/// Returns whether `is_piece` is true for every piece between separators. There is at least one piece.
template <class Predicate>
bool all_pieces(std::string_view text, char separator, Predicate is_piece) {
  for (;;) {
    const auto end = text.find(separator);
    if (!is_piece(text.substr(0, end))) return false;
    if (end == std::string_view::npos) return true;
    text.remove_prefix(end + 1);
  }
}

bool is_dns_character(char c) {
  return is_lower(c) || is_digit(c) || c == '-';
}

bool is_dns_label_of_any_length(std::string_view text) {
  return !text.empty() && text.front() != '-' && text.back() != '-' && std::ranges::all_of(text, is_dns_character);
}

}  // namespace

bool is_dns_label(std::string_view text) noexcept {
  return text.size() <= 63 && is_dns_label_of_any_length(text);
}

std::optional<std::string> find_dns_label_problem(std::string_view name) {
  if (is_dns_label(name)) return std::nullopt;
  if (name.empty()) return "must not be empty";
  if (name.size() > 63) return "must have at most 63 characters, it has " + std::to_string(name.size());
  const auto bad = std::ranges::find_if_not(name, is_dns_character);
  if (bad == name.end()) return "must start and end with a lower-case letter or a digit";
  std::string what = "something else";
  if (is_visible_ascii(*bad)) what = kube::quoted(std::string_view{&*bad, 1});
  if (*bad == ' ') what = "a space";
  return "must consist of lower-case letters, digits and '-', it has " + what;
}

bool is_resource_name(std::string_view text) noexcept {
  return is_dns_label(text) && is_lower(text.front());
}

bool is_dns_subdomain(std::string_view name) noexcept {
  return name.size() <= 253 && all_pieces(name, '.', is_dns_label_of_any_length);
}

bool is_dns_name(std::string_view text) noexcept {
  return text.size() <= 253 && all_pieces(text, '.', is_dns_label);
}

bool is_label_word(std::string_view text) noexcept {
  const auto fits = [](char c) { return is_alnum(c) || c == '-' || c == '_' || c == '.'; };
  return !text.empty() && text.size() <= 63 && is_alnum(text.front()) && is_alnum(text.back()) &&
         std::ranges::all_of(text, fits);
}

bool is_kind_name(std::string_view text) noexcept {
  return !text.empty() && text.size() <= 63 && is_upper(text.front()) && std::ranges::all_of(text, is_alnum);
}

bool is_reason_name(std::string_view text) noexcept {
  const auto fits = [](char c) { return is_alnum(c) || c == '_'; };
  return !text.empty() && is_alpha(text.front()) && text.back() != '_' && std::ranges::all_of(text, fits);
}

bool is_field_name(std::string_view text) noexcept {
  return !text.empty() && text.size() <= 63 && is_lower(text.front()) && std::ranges::all_of(text, is_alnum);
}

bool is_dotted_path(std::string_view text) noexcept {
  return text.size() <= 253 && all_pieces(text, '.', is_field_name);
}

bool is_command_name(std::string_view text) noexcept {
  return is_resource_name(text);
}

bool is_semantic_version(std::string_view text) noexcept {
  const auto core = text.substr(0, text.find_first_of("-+"));
  const auto is_number = [](std::string_view part) { return !part.empty() && std::ranges::all_of(part, is_digit); };
  const auto fits = [](char c) { return is_alnum(c) || c == '.' || c == '-' || c == '+'; };
  return std::ranges::count(core, '.') == 2 && all_pieces(core, '.', is_number) && std::ranges::all_of(text, fits);
}

}  // namespace konductor::kube

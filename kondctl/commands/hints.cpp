#include "kondctl/commands/hints.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

std::string without_final_period(std::string text) {
  if (text.ends_with('.')) text.pop_back();
  return text;
}

}  // namespace

std::optional<std::string> find_synonym_error(std::string_view word, std::span<const core::KindDeclaration> kinds) {
  constexpr std::size_t max_description_bytes = 300;
  const std::string wanted = kube::in_lower_case(kube::trimmed(word));
  std::string suggestions;
  for (const core::KindDeclaration& kind : kinds) {
    if (!std::ranges::contains(kind.hints.synonyms, wanted)) continue;
    suggestions += fmt::format(R"(. Did you mean "{0}"? {1}. See `kondctl {0} --help`)", kind.display_name(),
                               without_final_period(kube::one_line(kind.description, max_description_bytes)));
  }
  if (suggestions.empty()) return std::nullopt;
  return fmt::format("there is no kind {}{}", kube::quoted(word), suggestions);
}

std::string advice_on_flag(const core::KindDeclaration& kind, std::string_view flag) {
  for (const core::FlagHint& hint : kind.hints.flags)
    if (kube::is_same_name(hint.flag, flag)) return without_final_period(hint.advice);
  return {};
}

}  // namespace konductor::kondctl

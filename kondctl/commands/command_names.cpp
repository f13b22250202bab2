#include "kondctl/commands/command_line.hpp"
#include "kondctl/commands/command_tree.hpp"

#include <algorithm>
#include <array>

namespace konductor::kondctl {
namespace {

using core::KindDeclaration;

constexpr std::array<std::string_view, 7> reserved_words{"plugin",     "version", "status", "help",
                                                         "completion", "explain", "man"};
constexpr std::array<std::string_view, 6> view_words{"why", "top", "dashboard", "history", "serve", "check"};

}  // namespace

std::vector<std::string> first_words(std::span<const KindDeclaration> kinds) {
  std::vector<std::string> words(reserved_words.begin(), reserved_words.end());
  words.insert(words.end(), view_words.begin(), view_words.end());
  words.reserve(words.size() + kinds.size());
  for (const KindDeclaration& kind : kinds) words.push_back(kind.display_name());
  return words;
}

bool is_reserved_word(std::string_view word) noexcept {
  return std::ranges::contains(reserved_words, word);
}

bool is_host_command(std::string_view word, std::span<const KindDeclaration> kinds) {
  return std::ranges::contains(view_words, word) && kind_named(kinds, word) == nullptr;
}

std::vector<std::string> host_fields(const KindDeclaration& kind) {
  if (kind.mode != core::Mode::granted) return {};
  std::vector<std::string> fields = {"ttl"};
  if (!kind.own_priority) fields.emplace_back("priority");
  if (kind.offers_lifetime()) fields.emplace_back("lifetime");
  return fields;
}

bool reports_no_units(const ActionOptions& options) {
  const auto* flag = options.command == nullptr ? nullptr : spent_units_flag(*options.kind, *options.command);
  if (flag == nullptr) return false;
  const auto field = std::ranges::find(options.fields, flag->path, &core::FixedValue::path);
  return field != options.fields.end() && field->json == "0";
}

bool is_usable(const KindDeclaration& kind, core::Action action) {
  using core::Action;
  if (!has_action(action)) return false;
  const bool counted = kind.mode == core::Mode::counted;
  switch (action) {
    case Action::acquire:
    case Action::run:
    case Action::hold:
    case Action::renew:
    case Action::hand_over:
    case Action::step_down: return !kind.claim.plural.empty() && !counted;
    case Action::release: return !kind.claim.plural.empty();
    case Action::join: return !kind.claim.plural.empty() && counted;
    case Action::evaluate:
    case Action::wait_for_phase: return !kind.wait.open_phase.empty();
    default: return true;
  }
}

std::vector<std::string> verbs_of(const KindDeclaration& kind) {
  std::vector<std::string> verbs;
  for (const core::CommandDeclaration& command : kind.commands)
    if (is_usable(kind, command.action)) verbs.push_back(command.verb);
  return verbs;
}

}  // namespace konductor::kondctl

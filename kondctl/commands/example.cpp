#include "kondctl/commands/example.hpp"

#include "kondctl/commands/command_tree.hpp"
#include "kube/values/time.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

using core::Action;

constexpr std::int64_t example_number = 3;
constexpr std::int64_t example_microseconds = std::chrono::microseconds{std::chrono::minutes{5}}.count();

// The bounds of a duration are in microseconds.
std::string with_value(const core::FlagDeclaration& flag) {
  std::string name = " --" + flag.name;
  switch (flag.type) {
    case core::ValueType::boolean: return name;
    case core::ValueType::integer:
      return name + " " + std::to_string(std::clamp(example_number, flag.minimum, flag.maximum));
    case core::ValueType::duration:
      return name + " " + kube::to_string(kube::Duration{std::clamp(example_microseconds, flag.minimum, flag.maximum)});
    case core::ValueType::string: break;
  }
  return name + " " + (flag.placeholder.empty() ? "VALUE" : flag.placeholder);
}

// Returns the built-in flags that this action needs, or that users give most often.
std::string typical_flags(const core::KindDeclaration& kind, Action action) {
  std::string wait = kind.always_waits ? "" : " --wait";
  switch (action) {
    case Action::acquire: return wait;
    case Action::run: return wait + " -- sleep 60";
    case Action::hold: return wait + " --probe-address :8080 --stop-grace 10s";
    case Action::renew:
    case Action::release: return " --claim CLAIM";
    case Action::hand_over: return " --to CLAIM";
    case Action::join: return kind.wait.open_phase.empty() ? "" : " --wait";
    case Action::evaluate:
    case Action::wait_for_phase: return " --timeout 30m";
    default: return {};
  }
}

}  // namespace

std::string example(const core::KindDeclaration& kind, const core::CommandDeclaration& command) {
  std::string line = fmt::format("kondctl {} {}", kind.display_name(), command.verb);
  if (command.action == Action::list) return line;
  line += " my-" + kind.names.singular;
  for (const core::FlagDeclaration& flag : command.flags) {
    // `set` needs at least one flag. `evaluate` with a name needs none, because the object says what to wait for.
    const bool is_needed_for_set = command.action == Action::set && &flag == &command.flags.front();
    if (is_needed_for_set || (flag.required && command.action != Action::evaluate)) line += with_value(flag);
  }
  // Some `acquire` commands only report something, such as spent units, so --wait is not typical for them.
  if (asks_for_no_units(kind, command)) return line;
  return line + typical_flags(kind, command.action);
}

std::vector<std::string> first_examples(std::span<const core::KindDeclaration> kinds) {
  // The actions are in the order of preference.
  for (const Action use : {Action::run, Action::acquire, Action::join, Action::evaluate, Action::wait_for_phase}) {
    for (const core::KindDeclaration& kind : kinds) {
      const core::CommandDeclaration* create = command_for(kind, Action::create);
      const core::CommandDeclaration* command = command_for(kind, use);
      if (create == nullptr || command == nullptr || is_reserved_word(kind.display_name())) continue;
      return {example(kind, *create), example(kind, *command),
              fmt::format("kondctl status {} my-{}", kind.display_name(), kind.names.singular)};
    }
  }
  return {"kondctl plugin list", "kondctl check", "kondctl status"};
}

std::string usage_ending(Action action) {
  if (action == Action::run) return " -- COMMAND [ARGUMENT...]";
  return may_become_command(action) ? " [-- COMMAND [ARGUMENT...]]" : "";
}

}  // namespace konductor::kondctl

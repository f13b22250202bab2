#include "kondctl/commands/stdio_flags.hpp"

#include "kondctl/commands/flag_value.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <array>
#include <csignal>
#include <fmt/format.h>
#include <limits>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr IntegerRange process_range{1, std::numeric_limits<int>::max()};
constexpr IntegerRange signal_range{1, 64};

Result<int> parse_signal(const std::string& text) {
  constexpr std::array<std::pair<std::string_view, int>, 7> names{{{"kill", SIGKILL},
                                                                   {"term", SIGTERM},
                                                                   {"int", SIGINT},
                                                                   {"hup", SIGHUP},
                                                                   {"quit", SIGQUIT},
                                                                   {"usr1", SIGUSR1},
                                                                   {"usr2", SIGUSR2}}};
  const std::string word = kube::in_lower_case(kube::trimmed(text));
  for (const auto& [name, number] : names)
    if (word == name || word == fmt::format("sig{}", name)) return number;
  if (const auto number = parse_integer_flag("signal-parent", word, signal_range)) return static_cast<int>(*number);
  return std::unexpected(
      Error{Errc::bad_config,
            "--signal-parent must be KILL, TERM, INT, HUP, QUIT, USR1, USR2 or a number from 1 to 64, not " +
                kube::quoted(text)});
}

/// Only a program can use the units of a schedule, so no other command has this flag.
void add_up_to_flag(const core::KindDeclaration& kind, core::CommandDeclaration& hold) {
  const core::FlagDeclaration flag{.name = "up-to",
                                   .placeholder = "N",
                                   .help = "Accept further units for later, up to N units in all",
                                   .path = core::up_to_path,
                                   .type = core::ValueType::integer};
  if (kind.offers_schedules() && !std::ranges::contains(hold.flags, flag.name, &core::FlagDeclaration::name))
    hold.flags.push_back(flag);
}

}  // namespace

std::vector<core::KindDeclaration> with_hold(std::vector<core::KindDeclaration> kinds) {
  using core::Action;
  using core::CommandDeclaration;
  for (core::KindDeclaration& kind : kinds) {
    auto& commands = kind.commands;
    if (std::ranges::contains(commands, "hold", &CommandDeclaration::verb)) continue;
    // The new verb copies the flags of an existing command. These are the candidates, in the order of preference.
    for (const Action action : {Action::hold, Action::run, Action::acquire}) {
      const auto original = std::ranges::find(commands, action, &CommandDeclaration::action);
      if (original == commands.end()) continue;
      CommandDeclaration hold = *original;
      hold.action = Action::hold;
      hold.verb = "hold";
      hold.summary = "Get a claim for the program that starts kondctl; only with --stdio";
      add_up_to_flag(kind, hold);
      commands.push_back(std::move(hold));
      break;
    }
  }
  return kinds;
}

Result<void> take_parent_pid(const RawCommandLine& raw, std::optional<int>& parent) {
  if (!raw.has("parent-pid")) return {};
  const auto pid = parse_integer_flag("parent-pid", raw.text("parent-pid"), process_range);
  if (!pid) return std::unexpected(pid.error());
  parent = static_cast<int>(*pid);
  return {};
}

Result<void> take_stdio_flags(const RawCommandLine& raw, HoldingOptions& options) {
  const auto invalid = [](const char* text) { return Error{Errc::bad_config, text}; };
  options.stdio = raw.stdio;
  options.knows_outcome = raw.outcome || (raw.action == core::Action::run && !raw.keep);
  if (!options.stdio) {
    if (raw.outcome) return std::unexpected(invalid("--reports-outcome needs --stdio"));
    if (!raw.has("parent-pid") && !raw.has("signal-parent")) return {};
    return std::unexpected(invalid("--parent-pid and --signal-parent need --stdio"));
  }
  if (raw.keep || raw.has("ready-file") || raw.has("probe-address"))
    return std::unexpected(
        invalid("--keep, --ready-file and --probe-address are for sidecars, and cannot be used with --stdio"));
  if (const auto ok = take_parent_pid(raw, options.parent); !ok) return ok;
  if (!raw.has("signal-parent")) return {};
  if (!options.parent)
    return std::unexpected(invalid("--signal-parent needs --parent-pid, so that no other process gets the signal"));
  const auto number = parse_signal(raw.text("signal-parent"));
  if (!number) return std::unexpected(number.error());
  options.parent_signal = *number;
  return {};
}

}  // namespace konductor::kondctl

#pragma once

#include "kondctl/commands/options.hpp"

#include <span>
#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl {

/// The options that decide which plugins to load. They are parsed first, because plugins declare most commands.
struct PluginOptions {
  std::vector<std::string> plugin_dirs;
  std::vector<std::string> trusted_plugin_dirs;
  bool needs_plugins = true;
  std::string kind;  // the argument before a verb, which may be a kind; empty if there is no verb
};
[[nodiscard]] PluginOptions parse_plugin_options(std::span<const std::string> args);

using CommandLine = std::variant<Invocation, EarlyExit>;

/// Names the participant if no flag does.
inline constexpr const char* participant_variable = "KONDUCTOR_PARTICIPANT";

/// Parses the arguments after the program's name, without I/O. `kinds` must outlive the result. `participant` is the
/// value of participant_variable, or empty. `program` is the name that help shows for kondctl.
[[nodiscard]] CommandLine parse_command_line(std::span<const std::string> args,
                                             std::span<const core::KindDeclaration> kinds,
                                             const std::string& participant = {},
                                             const std::string& program = "kondctl");

/// Returns whether this kondctl implements the action. A newer plugin's commands with other actions are left out.
[[nodiscard]] bool has_action(core::Action action) noexcept;

}  // namespace konductor::kondctl

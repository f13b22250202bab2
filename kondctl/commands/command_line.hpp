#pragma once

#include "kondctl/commands/options.hpp"

#include <span>
#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl {

/// The options that are needed before the other commands are known, because those come from the plugins.
struct PluginOptions {
  std::vector<std::string> plugin_dirs;
  std::vector<std::string> trusted_plugin_dirs;
  bool needs_plugins = true;
  std::string kind;  // the kind that is typed before a verb; empty or another word: only the plugins tell
};
[[nodiscard]] PluginOptions parse_plugin_options(std::span<const std::string> args);

using CommandLine = std::variant<Invocation, EarlyExit>;

/// This environment variable names the participant if no flag does.
inline constexpr const char* participant_variable = "KONDUCTOR_PARTICIPANT";

/// Parses the words after the program's name. `kinds` must outlive the result. It is pure: it reads no environment and
/// prints nothing. `participant` is the value of participant_variable, or empty. `program` is the name that users type
/// for kondctl.
[[nodiscard]] CommandLine parse_command_line(std::span<const std::string> args,
                                             std::span<const core::KindDeclaration> kinds,
                                             const std::string& participant = {},
                                             const std::string& program = "kondctl");

/// Returns whether this kondctl has code for the action. Commands with other actions are left out.
[[nodiscard]] bool has_action(core::Action action) noexcept;

}  // namespace konductor::kondctl

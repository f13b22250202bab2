#pragma once

#include "core/model/kind.hpp"

#include <cstddef>
#include <span>
#include <string>
#include <vector>

/// Reads and rewrites the arguments before CLI11 parses them.
namespace konductor::kondctl {

/// Returns the indexes of the first `count` arguments that are not options. These arguments choose the command.
[[nodiscard]] std::vector<std::size_t> leading_positions(std::span<const std::string> args, std::size_t count);
[[nodiscard]] std::vector<std::string> leading_words(std::span<const std::string> args, std::size_t count);

/// Returns all values of an option that can be repeated.
[[nodiscard]] std::vector<std::string> given_to(const std::string& option, std::span<const std::string> args);

/// Returns whether this is `kondctl --version`. After a command, --version is that command's own flag.
[[nodiscard]] bool asks_for_version(std::span<const std::string> args);

/// Rewrites shortcuts into the commands that the parser knows: `help KIND` into `KIND --help`, `--version` into
/// `version`, and `status KIND/NAME` into `status KIND NAME`.
[[nodiscard]] std::vector<std::string> as_commands(std::span<const std::string> args,
                                                   std::span<const core::KindDeclaration> kinds);

/// Returns the declaration of the command KIND VERB that the arguments name, or null.
[[nodiscard]] const core::CommandDeclaration* command_of(std::span<const std::string> args,
                                                         std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::kondctl

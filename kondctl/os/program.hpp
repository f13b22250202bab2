#pragma once

#include "kondctl/os/inherited_state.hpp"
#include "kube/values/error.hpp"

#include <string>
#include <vector>

/// The program of a user's command. An error is Errc::not_found if there is none; any other: it cannot be executed.
namespace konductor::kondctl {

/// Looks for the program as exec() will: `word` is a path, or a name on PATH.
[[nodiscard]] Result<void> check_program(const std::string& word);

/// Replaces this process with the command. Returns only if that fails.
[[nodiscard]] Error exec_command(std::vector<std::string> words, const InheritedState& inheritance);

/// `code` is the errno of the attempt.
[[nodiscard]] Error why_not_run(const std::string& word, int code);

/// Returns the exit code that a shell has for such an error.
[[nodiscard]] int shell_code_for(const Error& error);

}  // namespace konductor::kondctl

#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace konductor::kube {

std::string executable_path();

/// Returns the host name with a random suffix, such as "HOST_8f3a91c0b2d47e65", to tell competing processes apart.
std::string unique_identity();

/// Returns the parent's PID, or 0 if the parent is outside of our PID namespace.
int parent_process() noexcept;

/// Opens /dev/null for each of standard input, output and error that is closed, so that no other file gets its number.
/// Call this before anything else.
void ensure_standard_files();

/// Call this before exiting because of SIGINT. In the foreground of a terminal, it kills this process with SIGINT, so
/// that a calling shell script stops too. Otherwise it returns.
void end_interrupted();

/// Raises this process's limit of open files as far as allowed, and returns it.
std::size_t raise_file_limit();

/// Undoes the changes that kondctl's launcher in release archives (packaging/release/launcher.c) made to the
/// environment. Removes each variable X for which KONDCTL_ADDED_X exists, and renames KONDCTL_HIDDEN_X back to X.
std::vector<std::string> callers_environment(const std::vector<std::string>& variables);

/// Returns the environment that our caller gave us, with the "NAME=value" of `more` added or replaced.
std::vector<std::string> merged_environment(const std::vector<std::string>& more);

/// Returns a null-terminated array for exec(). It is valid as long as `arguments`.
std::vector<char*> pointers_to(std::vector<std::string>& arguments);

}  // namespace konductor::kube

#pragma once

#include "operator/program/options.hpp"

#include <string_view>

namespace konductor::engine {

/// Runs the operator until SIGTERM or SIGINT, and returns the exit code of the process. If it cannot start, it prints
/// one sentence to stderr and returns 2.
int run(const Options& options);

/// Writes the result of a command to stdout, and returns the exit code of the process. If that fails, it prints the
/// reason to stderr and returns 1.
int print_result(std::string_view text);

}  // namespace konductor::engine

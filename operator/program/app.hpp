#pragma once

#include "operator/program/options.hpp"

#include <string_view>

namespace konductor::engine {

/// Does the task of `options`, and returns the exit code. A controller runs until SIGTERM or SIGINT. If it cannot
/// start, it prints one sentence to stderr and returns 2.
int run(const Options& options);

/// Writes a command's result to stdout, and returns the exit code: 0, or 1 after it has printed the error to stderr.
int print_result(std::string_view text);

}  // namespace konductor::engine

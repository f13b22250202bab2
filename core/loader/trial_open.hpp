#pragma once

#include <chrono>
#include <optional>
#include <string>

namespace konductor::core {

struct OpenFailure {
  std::string message;  // follows the file's name
  bool is_in_constructor = true;
};

/// Loads a shared library in a child process, where its static constructors may throw, crash, exit or hang. Returns
/// nothing on success. It forks, so call it before any thread starts.
std::optional<OpenFailure> open_in_child(const std::string& file, std::chrono::milliseconds limit);

}  // namespace konductor::core

#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <variant>

namespace konductor::core {

struct OpenFailure {
  std::string message;  // follows the file's name
  bool is_in_constructor = true;
};

/// Loads a shared library in a child process, where its static constructors may throw, crash, exit, hang or start
/// threads. The child then calls `inspect`, whose result this returns. All that the library prints goes to standard
/// error. It forks, so call it before any thread starts.
std::variant<std::string, OpenFailure> open_in_child(const std::string& file, std::chrono::milliseconds limit,
                                                     const std::function<std::string()>& inspect);

}  // namespace konductor::core

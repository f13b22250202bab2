#pragma once

#include <chrono>
#include <string>

namespace konductor::core {

/// Opens a shared library in a child process, where its static constructors may throw, crash, exit or hang. Returns why
/// it did not open, as the rest of a sentence after the file's name, or an empty text. It forks, so call it before
/// there are threads.
std::string open_in_child(const std::string& file, std::chrono::milliseconds limit);

}  // namespace konductor::core

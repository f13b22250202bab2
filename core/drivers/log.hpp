#pragma once

#include <string>

namespace konductor::core {

/// Starts the operator's log on stderr. `level` is debug, info, warning or error. `format` is text, or json with one
/// object a line.
void start_log(const std::string& level, const std::string& format);

}  // namespace konductor::core

#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace konductor::host {

/// Prints JSON as block-style YAML, with sorted members and a newline at the end. Text that YAML could misread is
/// quoted.
std::string to_yaml(const nlohmann::json& value);

}  // namespace konductor::host

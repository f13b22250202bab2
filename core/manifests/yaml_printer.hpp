#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace konductor::core {

/// Prints JSON as block-style YAML, with sorted members and a newline at the end. Text that YAML could misread is
/// quoted.
std::string to_yaml(const nlohmann::json& value);

/// Begins each document with "---".
std::string to_yaml_documents(const std::vector<nlohmann::json>& documents);

}  // namespace konductor::core

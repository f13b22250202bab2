#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace konductor::core {

/// Prints JSON as block-style YAML, with sorted keys and a final newline. Strings that YAML could misread are quoted.
std::string to_yaml(const nlohmann::json& value);

std::string to_yaml_documents(const std::vector<nlohmann::json>& documents);  // each begins with "---"

}  // namespace konductor::core

#pragma once

#include <optional>
#include <string>

namespace YAML {  // NOLINT(readability-identifier-naming): as yaml-cpp calls it
class Node;
}

namespace konductor::kube {

/// A YAML node as JSON text. Quoted scalars are strings, others have their YAML 1.1 type. Returns nothing if it is
/// nested more than 50 deep, makes more than 100,000 bytes, or has a key that is not a scalar.
std::optional<std::string> to_json_text(const YAML::Node& node);
/// Parses `yaml` and converts it like to_json_text(). Returns nothing if the text is not YAML.
std::optional<std::string> yaml_to_json_text(const std::string& yaml);

}  // namespace konductor::kube

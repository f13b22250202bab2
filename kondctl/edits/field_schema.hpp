#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string_view>

namespace konductor::kondctl {

/// Returns the schema of the field that a flag sets, such as "spec.size" or "spec.parts[].weight". It points into
/// `spec_schema`, and is null if there is no such field.
[[nodiscard]] const nlohmann::json* field_schema(const nlohmann::json& spec_schema, std::string_view path);

}  // namespace konductor::kondctl

#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string_view>

namespace konductor::kondctl {

/// Returns the value of a printer column, or null if there is none. It understands the part of JSONPath that columns of
/// custom resources use: ".spec.a.b", "a\.b" for a name with a dot, and "[0]" for an element. The result points into
/// `object`.
[[nodiscard]] const nlohmann::json* find_column(const nlohmann::json& object, std::string_view json_path);

/// Sets the value at a dotted path, and creates the objects on the way. Other values on the way are replaced by
/// objects. If a name ends with "[]", it is a list, and gets a new element.
void set_path(nlohmann::json& object, std::string_view path, const nlohmann::json& value);

}  // namespace konductor::kondctl

#pragma once

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// These functions read untrusted JSON, and never throw, whatever its shape. Their pointers and references are valid as
/// long as `object`. A path is field names joined by dots ("metadata.name"); the empty path is `object`
/// itself.
namespace konductor::kube {

/// Parses a response of the API server, and drops metadata.managedFields, which are often half of an object and are
/// never used here. The result is_discarded() if the text is not JSON.
nlohmann::json parse_without_managed_fields(std::string_view text);

/// Returns the field with exactly this name, which may contain dots. Returns null if the field is missing or JSON null,
/// or if `object` is not an object.
const nlohmann::json* find_field(const nlohmann::json& object, std::string_view key) noexcept;

/// Returns the value at a path, even if it is JSON null. Returns null if a step is missing. In the path, "a\.b" is a
/// name with a dot, and "[0]" an element.
const nlohmann::json* find_path(const nlohmann::json& object, std::string_view path) noexcept;

/// Like find_path(), for the JSONPath of a printer column, which has a dot in front: ".spec.a.b".
const nlohmann::json* find_column(const nlohmann::json& object, std::string_view json_path) noexcept;

/// Sets the value at a dotted path, and creates the objects on the way. Other values on the way are replaced by
/// objects. If a name ends with "[]", it is a list, and gets a new element.
void set_path(nlohmann::json& object, std::string_view path, const nlohmann::json& value);

/// Returns the string at a path. It is empty if the value is absent or not a string.
const std::string& text_at(const nlohmann::json& object, std::string_view path) noexcept;

/// The integer at a path, if there is one in the range of int64.
std::optional<std::int64_t> integer_at(const nlohmann::json& object, std::string_view path) noexcept;

std::optional<bool> boolean_at(const nlohmann::json& object, std::string_view path) noexcept;

/// Returns the condition of this type in status.conditions of `object`, or null.
const nlohmann::json* condition_of(const nlohmann::json& object, std::string_view type) noexcept;
/// Returns the condition of this type in a list of conditions, or null.
const nlohmann::json* find_condition(const nlohmann::json& conditions, std::string_view type) noexcept;

}  // namespace konductor::kube

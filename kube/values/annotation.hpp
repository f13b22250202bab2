#pragma once

#include "kube/values/json_fields.hpp"

#include <string_view>

namespace konductor::kube {

/// Returns an annotation of the object, or an empty text. The result is valid as long as `object`.
inline std::string_view annotation_at(const nlohmann::json& object, std::string_view key) noexcept {
  const nlohmann::json* annotations = find_path(object, "metadata.annotations");
  const nlohmann::json* value = annotations == nullptr ? nullptr : member(*annotations, key);
  return value == nullptr ? std::string_view{} : std::string_view(text_at(*value, ""));
}

}  // namespace konductor::kube

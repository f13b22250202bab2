#pragma once

#include <nlohmann/json_fwd.hpp>

namespace konductor::core {

/// Returns a redacted Secret, so that no value reaches a plugin or a message. Each non-empty key of `data` gets the
/// value "hidden". Empty keys are omitted, because a kubernetes.io/tls Secret has its keys before they are filled.
[[nodiscard]] nlohmann::json without_secret_values(const nlohmann::json& secret);

}  // namespace konductor::core

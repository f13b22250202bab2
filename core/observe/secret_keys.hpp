#pragma once

#include <nlohmann/json_fwd.hpp>

namespace konductor::core {

/// Returns a Secret as decisions see it, so that no plugin and no message has a value. Each filled key of `data` has
/// the text "hidden". An empty key is left out: a Secret of the type kubernetes.io/tls has its keys from the beginning.
[[nodiscard]] nlohmann::json without_secret_values(const nlohmann::json& secret);

}  // namespace konductor::core

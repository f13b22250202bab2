#pragma once

#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"

#include <string_view>

namespace konductor::kondctl {

/// Parses a primitive's NAME or NAMESPACE/NAME. Without a namespace, `ns` is empty. The error is Errc::bad_config.
[[nodiscard]] Result<kube::NamespacedName> parse_object_name(std::string_view text);

/// Reads CLAIM or NAMESPACE/CLAIM in the same way. Names of claims can be longer, and have dots.
[[nodiscard]] Result<kube::NamespacedName> parse_claim_name(std::string_view text);

}  // namespace konductor::kondctl

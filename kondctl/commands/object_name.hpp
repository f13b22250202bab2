#pragma once

#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"

#include <string_view>

namespace konductor::kondctl {

/// Reads NAME or NAMESPACE/NAME, as users type a primitive. Without a namespace `ns` is empty in the result. The error
/// is Errc::bad_config, and repeats the text.
[[nodiscard]] Result<kube::NamespacedName> parse_object_name(std::string_view text);

/// Reads CLAIM or NAMESPACE/CLAIM in the same way. Names of claims can be longer, and have dots.
[[nodiscard]] Result<kube::NamespacedName> parse_claim_name(std::string_view text);

}  // namespace konductor::kondctl

#pragma once

namespace konductor::core {

/// The annotation that names the owner of a claim without a Pod. The value is the user name that the API server
/// authenticates. Earlier releases of kondctl do not write it.
inline constexpr const char* user_annotation = "sync.konductor.io/user";

}  // namespace konductor::core

#pragma once

namespace konductor::core {

/// The annotation with the user to whom a claim belongs if it names no Pod. The value is the user's name, as the API
/// server knows it. Earlier releases of kondctl do not write it.
inline constexpr const char* user_annotation = "sync.konductor.io/user";

}  // namespace konductor::core

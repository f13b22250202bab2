#pragma once

namespace konductor::core {

/// The fix that messages recommend after "run". It applies the CRDs and roles of all plugins, overwriting manual edits.
inline constexpr const char* apply_manifests =
    "`konductor manifests | kubectl apply --server-side --force-conflicts -f -`";

}  // namespace konductor::core

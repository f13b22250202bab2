#pragma once

namespace konductor::core {

/// A command for messages, after the word "run". It installs or updates the CRDs and roles of all plugins, even if
/// somebody has edited them.
inline constexpr const char* apply_manifests =
    "`konductor manifests | kubectl apply --server-side --force-conflicts -f -`";

}  // namespace konductor::core

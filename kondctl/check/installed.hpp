#pragma once

#include "kondctl/check/evidence.hpp"
#include "kondctl/check/report.hpp"

namespace konductor::kondctl {

// The checks of what the manifests install. Each returns at least one line.

/// Needs only the discovery, which every user may read.
[[nodiscard]] CheckLine check_crds(const Evidence& seen);
[[nodiscard]] CheckLines check_schemas(const Evidence& seen);
[[nodiscard]] CheckLines check_plugins(const Evidence& seen);
[[nodiscard]] CheckLines check_roles(const Evidence& seen);
/// Looks only at policies that cannot be turned off.
[[nodiscard]] CheckLines check_policies(const Evidence& seen);
[[nodiscard]] CheckLines check_guards(const Evidence& seen);

}  // namespace konductor::kondctl

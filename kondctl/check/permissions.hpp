#pragma once

#include "kondctl/check/evidence.hpp"
#include "kondctl/check/report.hpp"
#include "kondctl/commands/options.hpp"

#include <set>

namespace konductor::kondctl {

/// Returns the permissions of konductor-user for the kinds of the cluster, or only those that the claim of --try needs.
[[nodiscard]] std::set<jobs::Permission> needed_permissions(const Evidence& seen, const CheckOptions& check);

/// Asks whether the service account, or else the caller, has a permission in the namespace.
[[nodiscard]] kube::Request access_review(const Evidence& seen, const jobs::Permission& right);

[[nodiscard]] CheckLine check_permissions(const Evidence& seen);

}  // namespace konductor::kondctl

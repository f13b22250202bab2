#pragma once

#include "kondctl/check/evidence.hpp"
#include "kondctl/check/report.hpp"
#include "kondctl/commands/options.hpp"

#include <set>

namespace konductor::kondctl {

/// Returns the permissions of the role konductor-user for the cluster's kinds. With --try, only those for its claim.
[[nodiscard]] std::set<jobs::Permission> needed_permissions(const Evidence& evidence, const CheckOptions& check);

/// Returns the request that asks whether Evidence::account, or else the caller, has a permission in Evidence::ns.
[[nodiscard]] kube::Request access_review(const Evidence& evidence, const jobs::Permission& permission);

[[nodiscard]] CheckLine check_permissions(const Evidence& evidence);

}  // namespace konductor::kondctl

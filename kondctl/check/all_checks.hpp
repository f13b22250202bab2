#pragma once

#include "kondctl/check/evidence.hpp"
#include "kondctl/check/report.hpp"

namespace konductor::kondctl {

/// Needs only Evidence::server, version and caller. If this check fails, evaluate_checks() skips all others.
[[nodiscard]] CheckLine check_server(const Evidence& evidence);

// Each of the following checks of the installed objects returns at least one line.
[[nodiscard]] CheckLine check_crds(const Evidence& evidence);  // needs only API discovery, which every user may read
[[nodiscard]] CheckLines check_schemas(const Evidence& evidence);
[[nodiscard]] CheckLines check_plugins(const Evidence& evidence);
[[nodiscard]] CheckLines check_roles(const Evidence& evidence);
/// Checks the mandatory admission policies.
[[nodiscard]] CheckLines check_policies(const Evidence& evidence);
[[nodiscard]] CheckLines check_guards(const Evidence& evidence);
/// Returns at least one line for each rule that imposes a limit on Pods, and none if no rule is known.
[[nodiscard]] CheckLines check_rules(const Evidence& evidence);

/// Warns of each Job and Pod that has held a claim for a long time, and has started no container.
[[nodiscard]] CheckLines check_holders(const Evidence& evidence);

/// Returns all lines of `kondctl check`. It ends early if a failure would only cause more failures.
[[nodiscard]] CheckLines evaluate_checks(const Evidence& evidence);

}  // namespace konductor::kondctl

#pragma once

#include "jobs/claims/requirements.hpp"

#include <string>
#include <string_view>
#include <vector>

/// Combines the limits that rules impose on a Pod with what the Pod's author asks for.
namespace konductor::jobs {

[[nodiscard]] bool is_gated_by_rule(const Workload& workload);

/// Returns what a rule with these terms requires of a Pod in the namespace `ns`. The terms are settings NAME=VALUE, and
/// then a list as in the for_annotation: "key=team-a, until=Ready, KIND/platform/backups=1". An error is for users.
[[nodiscard]] Result<std::vector<Requirement>> requirements_of_rule(std::string_view rule, std::string_view terms,
                                                                    const std::string& ns, Kinds kinds);

/// The part of requirements_of() for a Pod that is_gated_by_rule(). If the author and rules name one primitive, the Pod
/// takes it once, on the strictest of their terms.
[[nodiscard]] Requirements requirements_under_rules(const Workload& pod, Kinds kinds);

/// Returns "rule NAME" or "rules NAME and NAME", for messages.
[[nodiscard]] std::string to_string(const Imposition& imposition);

}  // namespace konductor::jobs

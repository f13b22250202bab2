#pragma once

#include "kondctl/check/evidence.hpp"
#include "kondctl/check/report.hpp"

#include <string>

namespace konductor::kondctl {

/// Lists the Deployments of controller_names. `ns` may be empty.
[[nodiscard]] kube::Request list_controllers(const std::string& ns);
/// Returns the namespace of the operator's Deployment. Returns `usual` if one is there, or if the list has none.
[[nodiscard]] std::string namespace_of_operator(const JsonResponse& deployments, const std::string& usual);

/// Returns whether the controller leads, or has a Deployment.
[[nodiscard]] bool is_in_use(const Evidence& seen, const std::string& controller);

/// Returns the lines of the operator, of `konductor jobs` and of `konductor pods`.
[[nodiscard]] CheckLines check_controllers(const Evidence& seen);

}  // namespace konductor::kondctl

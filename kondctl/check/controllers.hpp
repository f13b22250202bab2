#pragma once

#include "kondctl/check/evidence.hpp"
#include "kondctl/check/report.hpp"

#include <string>

namespace konductor::kondctl {

/// Returns the request for the Deployments of controller_names. An empty `ns` means all namespaces.
[[nodiscard]] kube::Request list_controllers(const std::string& ns);
/// Returns the namespace of the operator's Deployment: `usual` if one is there, or if there is none at all.
[[nodiscard]] std::string namespace_of_operator(const JsonResponse& deployments, const std::string& usual);

/// Returns whether the controller leads, or has a Deployment.
[[nodiscard]] bool is_in_use(const Evidence& evidence, const std::string& controller);

/// Checks that the operator, `konductor jobs` and `konductor pods` have a leader and ready replicas.
[[nodiscard]] CheckLines check_controllers(const Evidence& evidence);
[[nodiscard]] CheckLine check_pods_controller(const Evidence& evidence);

}  // namespace konductor::kondctl

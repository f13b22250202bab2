#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

/// RBAC lets `konductor pods` patch every Pod. This admission policy limits that to our own gates and annotations.
namespace konductor::jobs {

/// Name of the service account of `konductor pods`, of its role, of its admission policy, and of their bindings.
inline constexpr const char* pods_name = "konductor-pods";

/// `konductor pods` writes the value that a grant carries into a Pod annotation. The policy accepts
/// sync.konductor.io/NAME if a plugin's role allows this made-up verb on the made-up resource NAME.
inline constexpr const char* given_verb = "write";
inline constexpr const char* given_resource = "pod-annotations";

/// The annotation of the policy that has its checksum_of_rules().
inline constexpr const char* checksum_annotation = "sync.konductor.io/checksum";

std::vector<nlohmann::json> pod_policy();

// In a rolling upgrade one release checks the policy of another. So the results of these functions must not change.

/// CEL: the request comes from this user. It is the only match condition of the policy.
std::string cel_is_from(const std::string& user);

/// Returns a checksum of a policy's variables and validations. It reveals an edit, but is not a signature.
std::string checksum_of_rules(const nlohmann::json& policy);

}  // namespace konductor::jobs

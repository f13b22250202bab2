#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace konductor::jobs {

/// Name of the service account of `konductor pods`, of its role, of its admission policy, and of their bindings.
inline constexpr const char* pods_name = "konductor-pods";

/// A plugin's role has this verb on this resource, with the given_word of its kind as the name. That lets the policy
/// admit the annotation. The API server has no such resource.
inline constexpr const char* given_verb = "write";
inline constexpr const char* given_resource = "pod-annotations";

/// The annotation of the policy that has its checksum_of_rules().
inline constexpr const char* checksum_annotation = "sync.konductor.io/checksum";

/// Returns the admission policy that confines the right of `konductor pods` to patch Pods, and its binding.
/// It names no kind.
std::vector<nlohmann::json> pod_policy();

// In a rolling upgrade one release checks the policy of another. So the results of these functions must not change.

/// CEL: the request comes from this user. It is the only match condition of the policy.
std::string cel_is_from(const std::string& user);

/// Returns a checksum of a policy's variables and validations. It reveals an edit, and is no signature.
std::string checksum_of_rules(const nlohmann::json& policy);

}  // namespace konductor::jobs

#pragma once

#include "core/model/kind.hpp"
#include "jobs/workloads/pod.hpp"

#include <nlohmann/json_fwd.hpp>

#include <array>
#include <span>
#include <string>
#include <vector>

/// The parts that the warnings for Jobs and for Pods share. Their parameter is the jobs_installed_role().
namespace konductor::jobs {

/// People write these annotations on Pods, and never on Jobs.
inline constexpr std::array only_on_pods = {until_annotation, ready_timeout_annotation};

/// Returns a ClusterRole that allows nothing. It tells the warnings the labels and annotations of more kinds.
nlohmann::json job_keys_role(std::span<const core::KindDeclaration> kinds);

/// Returns the variables labelKeys, noteKeys and outputKeys, and then `more`. They have the keys of these kinds and of
/// each job_keys_role().
nlohmann::json with_key_variables(std::span<const core::KindDeclaration> kinds, const nlohmann::json& more);

/// CEL: a role lets `konductor jobs` or `konductor pods` start objects of this type. So the program is installed, and
/// the type is on. `group` and `plural` are expressions.
std::string may_start(const char* group, const char* plural);

/// CEL for a match condition: the key of a label or annotation has the word "konductor", on the object or on its Job
/// or Pod template. After a match the API server evaluates every check and every message, which most objects can skip.
std::string has_key_like_ours();

/// Returns a validation. Both texts are expressions.
nlohmann::json hint(const std::string& all_is_well, const std::string& message);

/// Returns a policy that only warns, and its binding.
std::vector<nlohmann::json> hint_policy(const char* name, nlohmann::json spec);

/// Takes a policy and its binding, and gives Pods a second binding. That one leaves out the Pods of Kubernetes' own
/// controllers by their labels, so the API server evaluates no expression for them.
std::vector<nlohmann::json> without_pods_of_templates(std::vector<nlohmann::json> objects);

}  // namespace konductor::jobs

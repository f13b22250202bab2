#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <vector>

/// The parts that the warnings for Jobs and for Pods share. Their parameter is the jobs_installed_role().
namespace konductor::jobs {

/// CEL: a list of the object, which is of one of Kubernetes' own kinds, and of its Job and Pod templates.
inline constexpr const char* object_and_templates =
    "(object.kind == 'CronJob' ? "
    "[dyn(object), dyn(object).spec.jobTemplate, dyn(object).spec.jobTemplate.spec.template] : "
    "dyn(object).?spec.?template.hasValue() ? [dyn(object), dyn(object).spec.template] : [dyn(object)])";

/// CEL: the key `k` may be meant for Konductor. This part of the name also finds "conductor" and "konducter".
inline constexpr const char* is_like_ours = "k.contains('onduct')";

/// CEL: the optional map has a key `k` that passes the test.
std::string any_key(const std::string& map, const std::string& test);

/// Returns a ClusterRole that allows nothing. It tells the warnings the labels and annotations of more kinds.
nlohmann::json job_keys_role(std::span<const core::KindDeclaration> kinds);

/// Returns variables about these kinds and those of each job_keys_role(), and then `more`:
///   labelKeys, noteKeys     the labels and annotations that people write on Jobs
///   onlyOnJobs, onlyOnPods  the host's annotations that only one of both can have
///   outputKeys              the keys that Konductor writes
///   kindNames, takenKinds   a list of its names for each kind, and for each one that limits_work()
nlohmann::json with_key_variables(std::span<const core::KindDeclaration> kinds, const nlohmann::json& more);

/// CEL: a role lets `konductor jobs` or `konductor pods` start objects of this type. So the program is installed, and
/// the type is on. `group` and `plural` are expressions.
std::string may_start(const char* group, const char* plural);

/// CEL for the match condition of each policy, which bounds its loops: the object has at most 2,000 labels and
/// annotations and 100 scheduling gates, and passes the test. `metadata` lists all that has labels and annotations in
/// the object. The test knows this list as `places`.
std::string is_small_and(const std::string& metadata, const std::string& test);

/// CEL for the test of is_small_and(): the key of a label or annotation has the word "konductor".
/// After a match the API server evaluates every check and every message, which most objects can skip.
std::string has_key_like_ours();

/// Returns a validation. Both texts are expressions.
nlohmann::json hint(const std::string& all_is_well, const std::string& message);

/// Returns a policy that only warns, and its binding.
std::vector<nlohmann::json> hint_policy(const char* name, nlohmann::json spec);

/// Takes a policy and its binding, and gives Pods a second binding. That one leaves out the Pods of Kubernetes' own
/// controllers by their labels, so the API server evaluates no expression for them.
std::vector<nlohmann::json> without_pods_of_templates(std::vector<nlohmann::json> objects);

}  // namespace konductor::jobs

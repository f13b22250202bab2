#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <vector>

/// Shared parts of the "hints": admission policies that only warn about mistakes in Jobs, Pods and templates. A policy
/// cannot ask what is installed. So its parameter is one aggregated ClusterRole, whose rules show the installed
/// programs and plugins.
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

/// Returns a ClusterRole that allows nothing. Its rules only tell the hints the labels and annotations of these kinds.
nlohmann::json job_keys_role(std::span<const core::KindDeclaration> kinds);

/// Returns a ClusterRole that allows nothing. It tells the hints that the optional policy of this name is installed.
nlohmann::json announcing_role(const char* policy);
std::string is_announced(const char* policy);  // CEL, with the variables of with_key_variables()

/// Returns CEL variables about these kinds and the kinds of each installed job_keys_role(), followed by `more`:
/// - labelKeys, noteKeys: the keys of the labels, and of the annotations ("notes"), that users write on Jobs
/// - onlyOnJobs, onlyOnPods: Konductor's annotations that apply only to Jobs, or only to Pods
/// - outputKeys: the keys that Konductor writes
/// - kindNames, takenKinds: the names of each kind, and of each kind that limits only workloads that take a grant
/// - closingKinds: the names of each kind that `closes`
nlohmann::json with_key_variables(std::span<const core::KindDeclaration> kinds, const nlohmann::json& more);

/// CEL: the installed `konductor jobs` or `konductor pods` may start this type. `group` and `plural` are expressions.
std::string may_start(const char* group, const char* plural);

/// CEL: the object passes `test`, and has at most 2,000 labels and annotations and 100 scheduling gates, which bounds
/// the policy's loops. `metadata` is a CEL list of its metadata blocks. `test` can refer to that list as `places`.
std::string is_small_and(const std::string& metadata, const std::string& test);

/// CEL for the test of is_small_and(): the key of a label or annotation has the word "konductor".
/// After a match the API server evaluates every check and every message, which most objects can skip.
std::string has_key_like_ours();

/// Returns a validation that warns with `message` unless `all_is_well`. Both are CEL expressions.
nlohmann::json hint(const std::string& all_is_well, const std::string& message);

std::vector<nlohmann::json> hint_policy(const char* name, nlohmann::json spec);

/// Takes a policy and its binding, and moves Pods to a second binding. That binding excludes the Pods of Kubernetes'
/// own controllers by their labels, so the API server evaluates no expression for them.
std::vector<nlohmann::json> without_pods_of_templates(std::vector<nlohmann::json> objects);

}  // namespace konductor::jobs

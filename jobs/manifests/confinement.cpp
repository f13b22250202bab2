#include "jobs/manifests/confinement.hpp"

#include "jobs/manifests/pod_policy.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <string_view>

// The permission is confined if the policy and its binding exist, apply to every update of every Pod, deny what
// violates the unedited rules, and name the user as which this process runs.
namespace konductor::jobs {
namespace {

using nlohmann::json;

constexpr const char* apply_policy = "Run `konductor manifests --pods | kubectl apply -f -`";
// `kubectl apply` keeps the fields that somebody has added.
constexpr const char* replace_policy = "Run `konductor manifests --pods | kubectl replace -f -`";

/// Returns JSON's null, which is empty, if the value is absent.
const json& value_at(const json& object, std::string_view path) {
  static const json absent;
  const json* value = kube::find_path(object, path);
  return value == nullptr ? absent : *value;
}

bool list_covers(const json& object, std::string_view path, const char* value) {
  const json& list = value_at(object, path);
  return std::ranges::any_of(list, [value](const json& item) { return item == value || item == "*"; });
}

bool covers_pod_updates(const json& rules) {
  return std::ranges::any_of(rules, [](const json& rule) {
    return list_covers(rule, "apiGroups", "") && list_covers(rule, "apiVersions", "v1") &&
           list_covers(rule, "resources", "pods") && list_covers(rule, "operations", "UPDATE") &&
           value_at(rule, "resourceNames").empty() && kube::text_at(rule, "scope") != "Cluster";
  });
}

bool has_exceptions(const json& match) {
  return !value_at(match, "namespaceSelector").empty() || !value_at(match, "objectSelector").empty() ||
         !value_at(match, "excludeResourceRules").empty();
}

std::optional<std::string_view> find_policy_flaw(const json& policy) {
  const json& match = value_at(policy, "spec.matchConstraints");
  if (has_exceptions(match) || !covers_pod_updates(value_at(match, "resourceRules")))
    return "leaves out some Pods in spec.matchConstraints";
  if (kube::text_at(policy, "spec.failurePolicy") != "Fail") return "lacks spec.failurePolicy: Fail";
  if (!value_at(policy, "spec.paramKind").empty()) return "depends on a parameter";
  if (value_at(policy, "spec.matchConditions").size() != 1) return "has other spec.matchConditions than the user name";
  const json* checksum = kube::find_field(value_at(policy, "metadata.annotations"), checksum_annotation);
  if (checksum == nullptr || *checksum != checksum_of_rules(policy)) return "has rules that were edited";
  return std::nullopt;
}

std::optional<std::string_view> find_binding_flaw(const json& binding) {
  if (kube::text_at(binding, "spec.policyName") != pods_name) return "binds another policy";
  if (!list_covers(binding, "spec.validationActions", "Deny")) return "lacks Deny in spec.validationActions";
  const json& match = value_at(binding, "spec.matchResources");
  const json& rules = value_at(match, "resourceRules");
  // A binding without resourceRules applies to everything that its policy matches.
  if (has_exceptions(match) || (!rules.empty() && !covers_pod_updates(rules)))
    return "leaves out some Pods in spec.matchResources";
  return std::nullopt;
}

Confinement unconfined(const std::string& cause, std::string_view fix) {
  return {Confinement::State::unconfined,
          fmt::format("the permission to patch Pods is not confined: {}. {}", cause, fix)};
}

}  // namespace

Confinement confinement_of(const ConfinementResponses& responses) {
  const auto the_policy = fmt::format("the ValidatingAdmissionPolicy {}", pods_name);
  const auto the_binding = fmt::format("the ValidatingAdmissionPolicyBinding {}", pods_name);
  const auto review = kube::parse_response(responses.user, "create a SelfSubjectReview");
  const auto policy = kube::parse_response(responses.policy, "get " + the_policy);
  const auto binding = kube::parse_response(responses.binding, "get " + the_binding);
  for (const auto* response : {&review, &policy, &binding}) {
    if (response->has_value()) continue;
    const Error error = response->error();
    if (error.code == Errc::not_found && response != &review)
      return unconfined(fmt::format("{} does not exist", response == &policy ? the_policy : the_binding), apply_policy);
    const auto why = fmt::format("cannot check that the permission to patch Pods is confined: {}", error.detail);
    // Only a refusal by a server that is ready will last. After any other error the state is unknown.
    const bool is_refusal = error.code == Errc::forbidden || error.code == Errc::not_installed;
    if (!is_refusal || !responses.server_is_ready) return {Confinement::State::unknown, why};
    return {Confinement::State::unconfined,
            fmt::format("{}. {}, and use the service account {}", why, apply_policy, pods_name)};
  }
  if (const auto flaw = find_policy_flaw(*policy))
    return unconfined(fmt::format("{} {}", the_policy, *flaw), replace_policy);
  if (const auto flaw = find_binding_flaw(*binding))
    return unconfined(fmt::format("{} {}", the_binding, *flaw), replace_policy);
  const std::string user = kube::text_at(*review, "status.userInfo.username");
  // find_policy_flaw() has checked that there is exactly one match condition.
  const std::string condition = kube::text_at(value_at(*policy, "spec.matchConditions").front(), "expression");
  if (condition != cel_is_from(user))
    return unconfined(
        fmt::format("this process is the user {}, but {} applies only if {}", user, the_policy, condition),
        "Use that account, or write this user's name into the policy's spec.matchConditions");
  return {Confinement::State::confined, {}};
}

}  // namespace konductor::jobs

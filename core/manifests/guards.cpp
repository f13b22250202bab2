#include "core/manifests/guards.hpp"

#include "core/manifests/admission.hpp"
#include "core/manifests/claim_policies.hpp"
#include "core/manifests/plugin_objects.hpp"
#include "core/model/claim_lifetime.hpp"
#include "core/model/intent.hpp"
#include "core/model/user_annotation.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <map>
#include <set>
#include <string>
#include <utility>

// Each of the four guards with a level is one policy with two bindings, of which one refuses and one warns. A fifth
// policy, until_released_guard(), has no level and always refuses.
namespace konductor::core {
namespace {

using nlohmann::json;

constexpr const char* status_policy = "konductor-status";
constexpr const char* names_policy = "konductor-names";
constexpr const char* users_policy = "konductor-users";
constexpr const char* until_released_policy = "konductor-kept-claims";

/// CEL: the user may write this status in all namespaces. A Role for "*" in one namespace is not enough.
constexpr const char* is_operator =
    "authorizer.group(request.resource.group).resource(request.resource.resource).subresource('status')"
    ".check('patch').allowed()";

/// CEL: the user may act on every claim. The variables are from with_privilege_checks().
constexpr const char* is_privileged = "variables.mayActForOthers || variables.isOperator || variables.isSystem";

using GuardedTypes = std::map<std::string, std::set<std::string>>;  // plurals by API group

/// The resource "*" matches every kind of a group, but no subresources.
GuardedTypes our_group() {
  GuardedTypes types;
  types[api_group].insert("*");
  return types;
}

/// Names each type of these kinds, instead of "*", because a plugin's API group may also have types of other programs.
GuardedTypes types_of(std::span<const KindDeclaration> kinds) {
  GuardedTypes types;
  for (const auto& kind : kinds) {
    types[kind.group].insert(kind.names.plural);
    if (kind.mode != Mode::observed) types[kind.group].insert(kind.claim.plural);
  }
  return types;
}

/// `subresource` begins with a slash.
json matches(const GuardedTypes& types, const json& operations, const char* subresource = "") {
  json rules = json::array();
  for (const auto& [group, plurals] : types) {
    json resources = json::array();
    for (const auto& plural : plurals) resources.push_back(plural + subresource);
    rules.push_back({{"apiGroups", json::array({group})},
                     {"apiVersions", {"*"}},
                     {"operations", operations},
                     {"resources", std::move(resources)}});
  }
  return {{"resourceRules", std::move(rules)}};
}

json validation(const std::string& expression, const std::string& message) {
  return {{"expression", expression}, {"message", message}};
}

json pod_uid() {
  return named("podUid", pod_uid_of_request);
}

/// CEL: the request deletes an ended claim. Anyone may: a StatefulSet's new Pod deletes the claims of its predecessor.
json is_over() {
  return named("isOver",
               "request.operation == 'DELETE' && "
               "oldObject.?status.?phase.orValue('') in ['Denied', 'Expired', 'Revoked', 'Finished']");
}

/// Adds the variables that is_privileged reads. The API server refuses an expression with more than two authorizer
/// checks as too expensive, so each check is a variable. Variables are evaluated lazily.
json with_privilege_checks(json variables) {
  variables.push_back(
      named("mayActForOthers", std::string("authorizer.requestResource.check('") + act_for_others + "').allowed()"));
  variables.push_back(named("isOperator", is_operator));
  // The garbage collector, the namespace controller and storage migration may change every object. Their user names
  // differ between clusters, so the guards recognize them by this permission.
  variables.push_back(named("isSystem",
                            "authorizer.group('*').resource('*')"
                            ".check(request.operation == 'DELETE' ? 'delete' : 'patch').allowed()"));
  return variables;
}

json only_its_pod() {
  auto rule = validation(std::string("variables.isOwn || variables.isOver || ") + is_privileged,
                         "only the Pod that a claim names may create, change or delete it");
  rule["messageExpression"] =
      "'this ' + request.kind.kind + ' names Pod ' + variables.claim.spec.pod.name + ', but the request comes from ' + "
      "(variables.podUid == '' ? 'a user or token that is bound to no Pod' : "
      "variables.podName == variables.claim.spec.pod.name ? 'another Pod of that name' : "
      "'Pod ' + variables.podName) + "
      "'. Only the named Pod may do this, or a user with the permission act-for-others on ' + "
      "request.resource.resource";
  return rule;
}

/// Refuses an owner reference to any Pod other than spec.pod. The garbage collector would delete the claim together
/// with that other Pod.
json owned_by_its_pod() {
  return validation("request.operation == 'DELETE' || variables.isSystem || !" +
                        cel_any("object.metadata.?ownerReferences.orValue([])", "o",
                                "o.kind == 'Pod' && o.uid != object.spec.pod.uid"),
                    "metadata.ownerReferences names another Pod than spec.pod");
}

json pod_claims_guard(const GuardedTypes& types) {
  json variables = json::array(
      {named("claim", "oldObject == null ? object : oldObject"), pod_uid(),
       named("podName", "request.userInfo.?extra[?'authentication.kubernetes.io/pod-name'][?0].orValue('')"),
       named("isOwn",
             "variables.claim.spec.pod.uid == variables.podUid && variables.claim.spec.pod.name == variables.podName"),
       is_over()});
  return admission_object("ValidatingAdmissionPolicy", claims_policy,
                          {{"failurePolicy", "Fail"},
                           {"matchConstraints", matches(types, {"CREATE", "UPDATE", "DELETE"})},
                           {"matchConditions", json::array({named("names-a-pod",
                                                                  "(oldObject == null ? object : oldObject)"
                                                                  ".?spec.?pod.?uid.hasValue()")})},
                           {"variables", with_privilege_checks(std::move(variables))},
                           {"validations", {only_its_pod(), owned_by_its_pod()}}});
}

json status_guard(const GuardedTypes& types) {
  return admission_object(
      "ValidatingAdmissionPolicy", status_policy,
      {{"failurePolicy", "Fail"},
       {"matchConstraints", matches(types, json::array({"UPDATE"}), "/status")},
       {"validations", json::array({validation(is_operator,
                                               "only Konductor's operator may write a status: a user who may "
                                               "patch it in all namespaces")})}});
}

json reserved_names_guard(const GuardedTypes& types) {
  auto rule = validation(std::string("variables.isOwn || ") + is_privileged,
                         "a name that ends with the UID of a Pod is reserved for that Pod's claims");
  rule["messageExpression"] =
      "'the name ' + object.metadata.name + ' is reserved for the Pod with this UID, but the request comes from ' + "
      "(variables.podUid == '' ? 'a user or token that is bound to no Pod' : 'another Pod') + '. Choose another name. "
      "Only that Pod may use this name, or a user with the permission act-for-others on ' + request.resource.resource";
  const std::string is_reserved = std::string("object.metadata.name.matches('") + reserved_name + "')";
  json variables = json::array({pod_uid(), named("isOwn", "object.metadata.name.endsWith('.' + variables.podUid)")});
  return admission_object("ValidatingAdmissionPolicy", names_policy,
                          {{"failurePolicy", "Fail"},
                           {"matchConstraints", matches(types, json::array({"CREATE"}))},
                           {"matchConditions", json::array({named("has-a-reserved-name", is_reserved)})},
                           {"variables", with_privilege_checks(std::move(variables))},
                           {"validations", json::array({std::move(rule)})}});
}

std::string user_in(const std::string& claim) {
  return claim + ".metadata.?annotations[?'" + user_annotation + "'].orValue('')";
}

/// Anyone may change a claim without the user_annotation. unchanged_user() keeps the annotation from being added later.
json only_its_user() {
  auto rule = validation(std::string("variables.user == '' || variables.isOwn || variables.isOver || ") + is_privileged,
                         "only the user whom a claim names may create, change or delete it");
  rule["messageExpression"] = fmt::format(
      "'this ' + request.kind.kind + ' names user ' + variables.user + ' in the annotation {}, but the request comes "
      "from user ' + request.userInfo.username + '. Only the named user may do this, or a user with the permission "
      "act-for-others on ' + request.resource.resource",
      user_annotation);
  return rule;
}

json unchanged_user() {
  return validation(
      "request.operation != 'UPDATE' || " + user_in("object") + " == variables.user || " + is_privileged,
      fmt::format("the annotation {} cannot be added, changed or removed; delete this claim and create a new one",
                  user_annotation));
}

json user_claims_guard(const GuardedTypes& types) {
  const std::string names_user = "[object, oldObject].exists(o, o != null && " + user_in("o") + " != '')";
  json variables = json::array({named("user", user_in("(oldObject == null ? object : oldObject)")),
                                named("isOwn", "variables.user == request.userInfo.username"), is_over()});
  return admission_object("ValidatingAdmissionPolicy", users_policy,
                          {{"failurePolicy", "Fail"},
                           {"matchConstraints", matches(types, {"CREATE", "UPDATE", "DELETE"})},
                           {"matchConditions", json::array({named("names-a-user", names_user)})},
                           {"variables", with_privilege_checks(std::move(variables))},
                           {"validations", {only_its_user(), unchanged_user()}}});
}

/// Returns a policy's binding for one level. It applies to the namespaces whose label chooses this level, and for the
/// default level also to those that choose none. Its name is the same for each default, so a new default replaces it.
json binding(const char* policy, GuardLevel level, GuardLevel by_default) {
  const auto other = level == GuardLevel::refuse ? GuardLevel::warn : GuardLevel::refuse;
  const json chooses_this_level = {
      {"key", guards_label}, {"operator", "In"}, {"values", json::array({to_string(level)})}};
  const json chooses_no_other_level = {
      {"key", guards_label}, {"operator", "NotIn"}, {"values", json{to_string(other), "off"}}};
  const json choice = level == by_default ? chooses_no_other_level : chooses_this_level;
  return admission_object(
      "ValidatingAdmissionPolicyBinding", std::string(policy) + "-" + std::string(to_string(level)),
      {{"policyName", policy},
       {"validationActions", level == GuardLevel::refuse ? json::array({"Deny"}) : json{"Warn", "Audit"}},
       {"matchResources", {{"namespaceSelector", {{"matchExpressions", json::array({choice})}}}}}});
}

/// CEL: the request adds or changes the waiting_since_annotation.
std::string sets_waiting_since() {
  return fmt::format(
      "object != null && object.metadata.?annotations[?{0}].hasValue() && (oldObject == null || "
      "oldObject.metadata.?annotations[?{0}] != object.metadata.?annotations[?{0}])",
      cel_text(waiting_since_annotation));
}

/// CEL: the claim is for a primitive in another namespace.
constexpr const char* crosses_namespaces = "object.?spec[?'namespace'].orValue(request.namespace) != request.namespace";

/// With an earlier time, a claim would overtake the claims of all other users. The role `edit` may act for others in
/// its own namespace, so for a primitive of another namespace the permission must hold in all namespaces.
json no_forged_seniority() {
  auto rule = validation(fmt::format("!variables.setsWaitingSince || ({} ? variables.mayActEverywhere : "
                                     "variables.mayActForOthers) || variables.isOperator || variables.isSystem",
                                     crosses_namespaces),
                         fmt::format("only controllers may set the annotation {}", waiting_since_annotation));
  rule["messageExpression"] = fmt::format(
      "'only controllers may set the annotation {}. User ' + request.userInfo.username + ' lacks the permission "
      "act-for-others on ' + request.resource.resource + ({} ? ' in all namespaces' : '')",
      waiting_since_annotation, crosses_namespaces);
  return rule;
}

/// Only privileged users may touch a claim with `lifetime: UntilReleased`. Neither a Pod nor a TTL ends such a claim,
/// so its creator must delete it. A workload that deleted one could run beside the workload that the claim protects.
/// The policy also has no_forged_seniority(), which no namespace may turn off either.
std::vector<json> until_released_guard(const GuardedTypes& types) {
  const std::string lifetime = cel_text(std::string(to_string(ClaimLifetime::until_released)));
  const std::string is_until_released =
      "[object, oldObject].exists(o, o != null && o.?spec.?lifetime.orValue('') == " + lifetime + ")";
  auto rule = validation(std::string("!variables.isUntilReleased || ") + is_privileged,
                         "only controllers may use the lifetime UntilReleased");
  rule["messageExpression"] =
      "'only controllers may create, change or delete a ' + request.kind.kind + ' with the lifetime UntilReleased. "
      "User ' + request.userInfo.username + ' lacks the permission act-for-others on ' + request.resource.resource";
  const std::string is_guarded = fmt::format("{} || ({})", is_until_released, sets_waiting_since());
  json variables = json::array(
      {named("isUntilReleased", is_until_released), named("setsWaitingSince", sets_waiting_since()),
       named("mayActEverywhere",
             fmt::format(
                 "authorizer.group(request.resource.group).resource(request.resource.resource).check('{}').allowed()",
                 act_for_others))});
  return with_binding(until_released_policy,
                      {{"failurePolicy", "Fail"},
                       {"matchConstraints", matches(types, {"CREATE", "UPDATE", "DELETE"})},
                       {"matchConditions", json::array({named("is-for-controllers", is_guarded)})},
                       {"variables", with_privilege_checks(std::move(variables))},
                       {"validations", json::array({std::move(rule), no_forged_seniority()})}},
                      "Deny");
}

std::vector<json> guards_of(const GuardedTypes& types, GuardLevel level) {
  std::vector<json> documents = {pod_claims_guard(types), status_guard(types), reserved_names_guard(types),
                                 user_claims_guard(types)};
  for (const auto* policy : {claims_policy, status_policy, names_policy, users_policy})
    for (const auto bound_level : {GuardLevel::refuse, GuardLevel::warn})
      documents.push_back(binding(policy, bound_level, level));
  return documents;
}

}  // namespace

std::string_view to_string(GuardLevel level) noexcept {
  return level == GuardLevel::refuse ? "refuse" : "warn";
}

std::vector<json> shared_guards(GuardLevel level) {
  return guards_of(our_group(), level);
}

std::vector<json> plugin_guards(std::span<const KindDeclaration> kinds, GuardLevel level) {
  if (kinds.front().group == api_group) return {};
  return of_plugin(kinds.front(), guards_of(types_of(kinds), level));
}

std::vector<json> mandatory_guards() {
  return until_released_guard(our_group());
}

std::vector<json> plugin_policies(std::span<const KindDeclaration> kinds) {
  auto policies = held_claims_policy(kinds);
  append_objects(policies, key_hints(kinds));
  // mandatory_guards() has this policy for Konductor's own group.
  if (kinds.front().group != api_group) append_objects(policies, until_released_guard(types_of(kinds)));
  return of_plugin(kinds.front(), std::move(policies));
}

std::optional<GuardLevel> level_shown_by(const json& served) {
  // This binding has the same name for both defaults. Only its namespace selector shows which default is installed.
  const json if_default_is_warn = binding(claims_policy, GuardLevel::refuse, GuardLevel::warn);
  const auto agrees_in = [&](const char* path) {
    const json::json_pointer pointer(path);
    return served.contains(pointer) && served[pointer] == if_default_is_warn[pointer];
  };
  if (!agrees_in("/metadata/name")) return std::nullopt;
  return agrees_in("/spec/matchResources/namespaceSelector/matchExpressions/0") ? GuardLevel::warn : GuardLevel::refuse;
}

}  // namespace konductor::core

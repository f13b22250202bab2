#include "kondctl/check/permissions.hpp"

#include "kondctl/protocol/create/claim_owner.hpp"
#include "kondctl/protocol/machine/role_binding.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace konductor::kondctl {
namespace {

using nlohmann::json;
using VerbsByResource = std::map<std::string, std::vector<std::string>>;

/// Returns the user whose permissions are checked, or an empty string if the API server has not named the caller.
std::string checked_user(const Evidence& evidence) {
  if (!evidence.account.name.empty())
    return fmt::format("{}{}:{}", service_account_prefix, evidence.account.ns, evidence.account.name);
  return evidence.caller ? reviewed_user(**evidence.caller) : "";
}

/// Returns "create, get on badges, tickets; get on widgets".
std::string describe_permissions(const VerbsByResource& permissions) {
  std::map<std::string, std::vector<std::string>> resources;  // by their list of verbs
  for (const auto& [resource, verbs] : permissions)
    resources[fmt::to_string(fmt::join(verbs, ", "))].push_back(resource);
  std::vector<std::string> parts;
  parts.reserve(resources.size());
  for (const auto& [verbs, names] : resources) parts.push_back(fmt::format("{} on {}", verbs, fmt::join(names, ", ")));
  return fmt::to_string(fmt::join(parts, "; "));
}

}  // namespace

std::set<jobs::Permission> needed_permissions(const Evidence& evidence, const CheckOptions& check) {
  if (!check.trial) return jobs::permissions_of(core::user_role(served_kinds(evidence)));
  const ActionOptions& tried = *check.trial;
  const bool is_local = !tried.name_ns || tried.name_ns == evidence.ns;  // kondctl reads no foreign primitive
  std::set<jobs::Permission> permissions;
  for (const auto& [group, resource, verb, name] : jobs::permissions_of(core::user_role({tried.kind, /*count=*/1}))) {
    const bool is_primitive = resource == tried.kind->names.plural;
    if (is_local || !is_primitive)
      permissions.insert(jobs::Permission{group, resource, verb, is_primitive ? tried.name : name});
  }
  return permissions;
}

kube::Request access_review(const Evidence& evidence, const jobs::Permission& permission) {
  const auto& [group, resource, verb, name] = permission;
  json review = {{"apiVersion", "authorization.k8s.io/v1"}, {"kind", "SelfSubjectAccessReview"}};
  review["spec"]["resourceAttributes"] = {
      {"namespace", evidence.ns}, {"group", group}, {"resource", resource}, {"verb", verb}, {"name", name}};
  if (evidence.account.name.empty())
    return kube::create({"authorization.k8s.io", "v1", "selfsubjectaccessreviews"}, "", review);
  // The role admin of a namespace allows this kind of review. The API server does not add the groups of the user.
  review["kind"] = "LocalSubjectAccessReview";
  review["metadata"]["namespace"] = evidence.ns;
  review["spec"]["user"] = checked_user(evidence);
  review["spec"]["groups"] = {"system:authenticated", "system:serviceaccounts",
                              "system:serviceaccounts:" + evidence.account.ns};
  return kube::create({"authorization.k8s.io", "v1", "localsubjectaccessreviews"}, evidence.ns, review);
}

CheckLine check_permissions(const Evidence& evidence) {
  constexpr const char* check = "permissions";
  const std::string user = checked_user(evidence);
  const std::string who = user.empty() ? "your user" : user;
  if (is_not_found(evidence.subject)) {
    std::string what = "namespace " + evidence.ns;
    if (!evidence.account.name.empty()) what = "service account " + kube::to_string(evidence.account);
    return {check, CheckStatus::failed, fmt::format("the {} does not exist", what),
            "create it, or check the name and -n"};
  }
  VerbsByResource denied;
  bool can_poll = true;  // only list and watch are denied, so kondctl can use get instead
  for (const auto& [permission, review] : evidence.reviews) {
    if (!review) return line_for_error(check, review.error());
    if (kube::boolean_at(**review, "status.allowed").value_or(false)) continue;
    const auto& [group, resource, verb, name] = permission;
    denied[group == core::api_group ? resource : resource + "." + group].push_back(verb);
    can_poll = can_poll && (verb == "list" || verb == "watch");
  }
  if (denied.empty())
    return {check, CheckStatus::ok,
            fmt::format("{} may use {} in namespace {}", who, evidence.tried ? "the kind of --try" : "all kinds",
                        evidence.ns)};
  std::string fix = binding_command({user, /*verb=*/{}, /*resource=*/{}, /*group=*/{}, evidence.ns}, "--clusterrole",
                                    core::workloads_role);
  // There is no command for an unknown or anonymous user, or for a name that a shell could misread.
  if (fix.empty()) fix = fmt::format("bind the ClusterRole {} to this user there", core::workloads_role);
  const std::string message =
      fmt::format("in namespace {}, {} lacks {}", evidence.ns, who, describe_permissions(denied));
  if (can_poll) return {check, CheckStatus::warning, message + ", so kondctl polls", fix};
  return {check, CheckStatus::failed, message, fix};
}

}  // namespace konductor::kondctl

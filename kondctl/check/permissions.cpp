#include "kondctl/check/permissions.hpp"

#include "kondctl/commands/suggestion.hpp"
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

/// Empty if the API server has not named the caller.
std::string checked_user(const Evidence& seen) {
  if (!seen.account.name.empty())
    return fmt::format("{}{}:{}", service_account_prefix, seen.account.ns, seen.account.name);
  return seen.caller ? user_in(**seen.caller) : "";
}

/// Returns "create, get on badges, tickets; get on widgets".
std::string permissions_in_words(const VerbsByResource& permissions) {
  std::map<std::string, std::vector<std::string>> resources;
  for (const auto& [resource, verbs] : permissions) resources[joined(verbs)].push_back(resource);
  std::vector<std::string> parts;
  parts.reserve(resources.size());
  for (const auto& [verbs, names] : resources) parts.push_back(verbs + " on " + joined(names));
  return fmt::format("{}", fmt::join(parts, "; "));
}

}  // namespace

std::set<jobs::Permission> needed_permissions(const Evidence& seen, const CheckOptions& check) {
  if (!check.trial) return jobs::permissions_of(core::user_role(served_kinds(seen)));
  const ActionOptions& tried = *check.trial;
  const bool is_near = tried.name_ns.empty() || tried.name_ns == seen.ns;  // kondctl reads no other primitive
  std::set<jobs::Permission> rights;
  for (const auto& [group, resource, verb, name] : jobs::permissions_of(core::user_role({tried.kind, 1}))) {
    const bool is_primitive = resource == tried.kind->names.plural;
    if (is_near || !is_primitive)
      rights.insert(jobs::Permission{group, resource, verb, is_primitive ? tried.name : name});
  }
  return rights;
}

kube::Request access_review(const Evidence& seen, const jobs::Permission& right) {
  const auto& [group, resource, verb, name] = right;
  json review = {{"apiVersion", "authorization.k8s.io/v1"}, {"kind", "SelfSubjectAccessReview"}};
  review["spec"]["resourceAttributes"] = {
      {"namespace", seen.ns}, {"group", group}, {"resource", resource}, {"verb", verb}, {"name", name}};
  if (seen.account.name.empty())
    return kube::create({"authorization.k8s.io", "v1", "selfsubjectaccessreviews"}, "", review);
  // The role admin of a namespace allows this kind of review. The API server does not add the groups of the user.
  review["kind"] = "LocalSubjectAccessReview";
  review["metadata"]["namespace"] = seen.ns;
  review["spec"]["user"] = checked_user(seen);
  review["spec"]["groups"] = {"system:authenticated", "system:serviceaccounts",
                              "system:serviceaccounts:" + seen.account.ns};
  return kube::create({"authorization.k8s.io", "v1", "localsubjectaccessreviews"}, seen.ns, review);
}

CheckLine check_permissions(const Evidence& seen) {
  constexpr const char* check = "permissions";
  const std::string user = checked_user(seen);
  const std::string who = user.empty() ? "your user" : user;
  if (is_not_found(seen.subject)) {
    const std::string what =
        seen.account.name.empty() ? "namespace " + seen.ns : "service account " + kube::to_string(seen.account);
    return {check, CheckStatus::failed, fmt::format("the {} does not exist", what),
            "create it, or check the name and -n"};
  }
  VerbsByResource denied;
  bool can_poll = true;
  for (const auto& [right, review] : seen.reviews) {
    if (!review) return line_for_error(check, review.error());
    if (kube::boolean_at(**review, "status.allowed").value_or(false)) continue;
    const auto& [group, resource, verb, name] = right;
    denied[group == core::api_group ? resource : resource + "." + group].push_back(verb);
    can_poll = can_poll && (verb == "list" || verb == "watch");
  }
  if (denied.empty())
    return {check, CheckStatus::ok,
            fmt::format("{} may use {} in namespace {}", who, seen.tried ? "the kind of --try" : "all kinds", seen.ns)};
  const std::string command = binding_command({user, {}, {}, {}, seen.ns}, "--clusterrole", core::workloads_role);
  return {check, can_poll ? CheckStatus::warning : CheckStatus::failed,
          fmt::format("in namespace {}, {} lacks {}{}", seen.ns, who, permissions_in_words(denied),
                      can_poll ? ", so kondctl polls" : ""),
          command.empty() ? fmt::format("bind the ClusterRole {} to this user there", core::workloads_role) : command};
}

}  // namespace konductor::kondctl

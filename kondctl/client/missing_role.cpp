// Konductor installs three ClusterRoles that an administrator can bind: konductor-user for working with claims,
// konductor-view for reading Konductor's objects, and konductor-wait for reading the Kubernetes types that workloads
// usually wait for.
#include "kondctl/client/missing_role.hpp"

#include "core/manifests/rbac.hpp"
#include "core/manifests/yaml_printer.hpp"
#include "core/observe/watch_target.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <fmt/format.h>
#include <string_view>
#include <utility>

namespace konductor::kondctl {
namespace {

using core::Action;
using core::KindDeclaration;
using nlohmann::json;

constexpr const char* rbac_group = "rbac.authorization.k8s.io";
constexpr const char* user_role_name = "konductor-user";
constexpr const char* view_role_name = "konductor-view";

struct RoleRules {
  std::string name;  // name of the role; no other role has exactly these rules
  json rules;
};

bool contains(const json& rule, const char* field, const std::string& text) {
  return std::ranges::contains(rule[field], json(text));
}

bool covers(const json& rules, const kube::MissingPermission& permission) {
  return std::ranges::any_of(rules, [&permission](const json& rule) {
    return contains(rule, "apiGroups", permission.group) && contains(rule, "resources", permission.resource) &&
           contains(rule, "verbs", permission.verb);
  });
}

json rule_for(const KindDeclaration& kind, json resources, json verbs) {
  return {{"apiGroups", json::array({kind.group})}, {"resources", std::move(resources)}, {"verbs", std::move(verbs)}};
}

bool is_about_kind(const KindDeclaration& kind, const kube::MissingPermission& permission) {
  if (permission.group != kind.group) return false;
  const std::string plural = permission.resource.substr(0, permission.resource.find('/'));
  return plural == kind.names.plural || (!kind.claim.plural.empty() && plural == kind.claim.plural);
}

bool uses_claims(Action action) {
  switch (action) {
    case Action::acquire:
    case Action::run:
    case Action::hold:
    case Action::renew:
    case Action::release:
    case Action::hand_over:
    case Action::step_down:
    case Action::join: return true;
    default: return false;
  }
}

bool only_reads(Action action) {
  return action == Action::show || action == Action::list || action == Action::wait_for_phase ||
         action == Action::evaluate;
}

RoleRules rules_for(const KindDeclaration& kind, Action action, const kube::MissingPermission& permission) {
  // The role's name includes a foreign API group, because two groups may have a resource of the same name.
  const std::string group = kind.group == core::api_group ? "" : "." + kind.group;
  const std::string prefix = "konductor-" + kind.names.plural + group;
  RoleRules role;
  if (uses_claims(action)) {
    role = {prefix + "-user", core::user_role({&kind, 1})["rules"]};
  } else if (only_reads(action)) {
    json resources = json::array({kind.names.plural});
    if (!kind.claim.plural.empty()) resources.push_back(kind.claim.plural);
    role = {prefix + "-viewer", json::array({rule_for(kind, std::move(resources), {"get", "list", "watch"})})};
  }
  if (!role.rules.empty() && covers(role.rules, permission)) return role;
  role.name = "konductor-" + permission.verb + "-" + permission.resource + group;
  std::ranges::replace(role.name, '/', '-');
  role.rules = json::array({rule_for(kind, {permission.resource}, {permission.verb})});
  return role;
}

json subject_of(const std::string& user) {
  const std::size_t colon = user.find(':', service_account_prefix.size());
  if (user.starts_with(service_account_prefix) && colon != std::string::npos)
    return {{"kind", "ServiceAccount"},
            {"name", user.substr(colon + 1)},
            {"namespace", user.substr(service_account_prefix.size(), colon - service_account_prefix.size())}};
  return {{"kind", "User"}, {"name", user}, {"apiGroup", rbac_group}};
}

// Returns the user's name, escaped for the name of a binding, which may contain anything except "/" and "%". Each user
// needs a separate binding, because applying a second one of the same name would replace the first.
std::string binding_suffix(const std::string& user) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string part;
  for (const char c : user) {
    if (c != '/' && c != '%' && c != '_') {
      part += c;
    } else {
      const auto byte = static_cast<unsigned char>(c);
      part.append("_").append(1, digits[byte >> 4U]).append(1, digits[byte & 15U]);
    }
  }
  return part;
}

// Returns the installed ClusterRole that has this permission, or an empty string if the action works without the
// permission. Without list and watch, kondctl polls.
std::string installed_role(const kube::MissingPermission& permission, Action action, const KindDeclaration& kind) {
  if (uses_claims(action)) {
    const bool needed = permission.verb != "list" && permission.verb != "watch";
    return needed && covers(core::user_role({&kind, 1})["rules"], permission) ? user_role_name : "";
  }
  if (!only_reads(action) || permission.resource != kind.names.plural) return "";
  const char* const needed_verb = action == Action::list ? "list" : "get";
  return permission.verb == needed_verb ? view_role_name : "";
}

}  // namespace

std::string allowing_command(const kube::MissingPermission& permission, Action action, const KindDeclaration& kind) {
  if (permission.group != kind.group) return {};
  const std::string role = installed_role(permission, action, kind);
  if (role.empty() || (permission.ns.empty() && role != view_role_name)) return {};
  return binding_command(permission, "--clusterrole", role);
}

std::vector<std::string> commands_to_observe(const kube::MissingPermission& permission, const std::string& object) {
  const std::string bind_view_role = binding_command(permission, "--clusterrole", view_role_name);
  if (bind_view_role.empty()) return {};  // the user is anonymous, or has a name that is unsafe in a shell
  if (permission.group == core::api_group) return {bind_view_role};
  const json installed = core::wait_role();
  if (covers(installed["rules"], permission))
    return {binding_command(permission, "--clusterrole", installed["metadata"]["name"])};
  const kube::Resource type{permission.group, {}, permission.resource};
  const std::string resource = kube::to_string(type);
  std::string role = "konductor-wait-" + resource;
  std::string rule_flags = "--verb=get,list,watch --resource=" + resource;
  if (core::is_secrets(type) && !object.empty()) {
    role += "-" + object;
    rule_flags += " --resource-name=" + object;
  }
  if (permission.ns.empty())
    return {fmt::format("kubectl create clusterrole {} {}", role, rule_flags),
            binding_command(permission, "--clusterrole", role)};
  return {fmt::format("kubectl create role -n {} {} {}", permission.ns, role, rule_flags),
          binding_command(permission, "--role", role)};
}

std::string missing_role(const kube::MissingPermission& permission, Action action,
                         std::span<const KindDeclaration> kinds) {
  const auto kind = std::ranges::find_if(
      kinds, [&permission](const auto& candidate) { return is_about_kind(candidate, permission); });
  if (kind == kinds.end() || is_anonymous(permission)) return {};
  const bool can_poll_instead = uses_claims(action) && (permission.verb == "list" || permission.verb == "watch");
  if (can_poll_instead) return {};
  const bool everywhere = permission.ns.empty();
  const std::string scope = everywhere ? "Cluster" : "";
  RoleRules granted = rules_for(*kind, action, permission);
  json metadata = {{"name", granted.name}};
  if (!everywhere) metadata["namespace"] = permission.ns;
  const json role = {{"apiVersion", std::string(rbac_group) + "/v1"},
                     {"kind", scope + "Role"},
                     {"metadata", metadata},
                     {"rules", std::move(granted.rules)}};
  metadata["name"] = granted.name + "-" + binding_suffix(permission.user);
  const json binding = {{"apiVersion", role["apiVersion"]},
                        {"kind", scope + "RoleBinding"},
                        {"metadata", std::move(metadata)},
                        {"roleRef", {{"apiGroup", rbac_group}, {"kind", role["kind"]}, {"name", granted.name}}},
                        {"subjects", json::array({subject_of(permission.user)})}};
  return "---\n" + core::to_yaml(role) + "---\n" + core::to_yaml(binding);
}

}  // namespace konductor::kondctl

#include "kondctl/client/missing_role.hpp"

#include "core/manifests/rbac.hpp"
#include "core/manifests/yaml_printer.hpp"
#include "core/observe/watch_target.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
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

struct Needs {
  std::string name;  // name of the role; no other role has exactly these rules
  json rules;
};

bool lists(const json& rule, const char* member, const std::string& text) {
  return std::ranges::find(rule[member], json(text)) != rule[member].end();
}

bool covers(const json& rules, const kube::MissingPermission& right) {
  return std::ranges::any_of(rules, [&right](const json& rule) {
    return lists(rule, "apiGroups", right.group) && lists(rule, "resources", right.resource) &&
           lists(rule, "verbs", right.verb);
  });
}

json rule_for(const KindDeclaration& kind, json resources, json verbs) {
  return {{"apiGroups", json::array({kind.group})}, {"resources", std::move(resources)}, {"verbs", std::move(verbs)}};
}

bool is_of(const KindDeclaration& kind, const kube::MissingPermission& right) {
  if (right.group != kind.group) return false;
  const std::string plural = right.resource.substr(0, right.resource.find('/'));
  return plural == kind.names.plural || (!kind.claim.plural.empty() && plural == kind.claim.plural);
}

bool is_of_workloads(Action action) {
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

bool is_of_readers(Action action) {
  return action == Action::show || action == Action::list || action == Action::wait_for_phase ||
         action == Action::evaluate;
}

Needs needs_of(const KindDeclaration& kind, Action action, const kube::MissingPermission& right) {
  // Two groups may have a resource of the same name.
  const std::string group = kind.group == core::api_group ? "" : "." + kind.group;
  const std::string before = "konductor-" + kind.names.plural + group;
  Needs needs;
  if (is_of_workloads(action)) {
    needs = {before + "-user", core::user_role({&kind, 1})["rules"]};
  } else if (is_of_readers(action)) {
    json both = json::array({kind.names.plural});
    if (!kind.claim.plural.empty()) both.push_back(kind.claim.plural);
    needs = {before + "-viewer", json::array({rule_for(kind, std::move(both), {"get", "list", "watch"})})};
  }
  if (!needs.rules.empty() && covers(needs.rules, right)) return needs;
  needs.name = "konductor-" + right.verb + "-" + right.resource + group;
  std::ranges::replace(needs.name, '/', '-');
  needs.rules = json::array({rule_for(kind, {right.resource}, {right.verb})});
  return needs;
}

json subject_of(const std::string& user) {
  const std::size_t colon = user.find(':', service_account_prefix.size());
  if (user.starts_with(service_account_prefix) && colon != std::string::npos) {
    return {{"kind", "ServiceAccount"},
            {"name", user.substr(colon + 1)},
            {"namespace", user.substr(service_account_prefix.size(), colon - service_account_prefix.size())}};
  }
  return {{"kind", "User"}, {"name", user}, {"apiGroup", rbac_group}};
}

// Returns the user's part of the binding's name. Each user needs a binding of its own, because a second one of the same
// name would replace the first. Names of bindings may contain everything except "/" and "%".
std::string name_part(const std::string& user) {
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

// Returns the installed ClusterRole that gives this right, if the action cannot do without it. Otherwise returns an
// empty text. Without list and watch, kondctl polls.
std::string installed_role(const kube::MissingPermission& right, Action action, const KindDeclaration& kind) {
  if (is_of_workloads(action)) {
    const bool needed = right.verb != "list" && right.verb != "watch";
    return needed && covers(core::user_role({&kind, 1})["rules"], right) ? user_role_name : "";
  }
  const char* needed = action == Action::list ? "list" : "get";
  return is_of_readers(action) && right.verb == needed && right.resource == kind.names.plural ? view_role_name : "";
}

}  // namespace

std::string allowing_command(const kube::MissingPermission& right, Action action, const KindDeclaration& kind) {
  const std::string role = right.group == kind.group ? installed_role(right, action, kind) : std::string{};
  if (role.empty() || (right.ns.empty() && role != view_role_name)) return {};
  return binding_command(right, "--clusterrole", role);
}

std::vector<std::string> commands_to_observe(const kube::MissingPermission& right, const std::string& object) {
  const std::string to_view = binding_command(right, "--clusterrole", view_role_name);
  if (to_view.empty()) return {};
  if (right.group == core::api_group) return {to_view};
  const json installed = core::wait_role();
  if (covers(installed["rules"], right))
    return {binding_command(right, "--clusterrole", installed["metadata"]["name"])};
  const kube::Resource type{right.group, {}, right.resource};
  const bool by_name = core::is_secrets(type) && !object.empty();
  const std::string role = "konductor-wait-" + kube::to_string(type) + (by_name ? "-" + object : "");
  const std::string scope = right.ns.empty() ? "clusterrole " : "role -n " + right.ns + " ";
  return {"kubectl create " + scope + role + " --verb=get,list,watch --resource=" + kube::to_string(type) +
              (by_name ? " --resource-name=" + object : ""),
          binding_command(right, right.ns.empty() ? "--clusterrole" : "--role", role)};
}

std::string missing_role(const kube::MissingPermission& right, Action action, std::span<const KindDeclaration> kinds) {
  const auto kind = std::ranges::find_if(kinds, [&right](const auto& one) { return is_of(one, right); });
  if (kind == kinds.end() || is_anonymous(right)) return {};
  if (is_of_workloads(action) && (right.verb == "list" || right.verb == "watch")) return {};
  const bool everywhere = right.ns.empty();
  const std::string scope = everywhere ? "Cluster" : "";
  Needs needs = needs_of(*kind, action, right);
  json metadata = {{"name", needs.name}};
  if (!everywhere) metadata["namespace"] = right.ns;
  const json role = {{"apiVersion", std::string(rbac_group) + "/v1"},
                     {"kind", scope + "Role"},
                     {"metadata", metadata},
                     {"rules", std::move(needs.rules)}};
  metadata["name"] = needs.name + "-" + name_part(right.user);
  const json binding = {{"apiVersion", role["apiVersion"]},
                        {"kind", scope + "RoleBinding"},
                        {"metadata", std::move(metadata)},
                        {"roleRef", {{"apiGroup", rbac_group}, {"kind", role["kind"]}, {"name", needs.name}}},
                        {"subjects", json::array({subject_of(right.user)})}};
  return "---\n" + core::to_yaml(role) + "---\n" + core::to_yaml(binding);
}

}  // namespace konductor::kondctl

#include "jobs/manifests/installation.hpp"

#include "jobs/manifests/job_roles.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace konductor::jobs {
namespace {

using nlohmann::json;

std::string name_in_metadata(const json& object) {
  return kube::text_at(object, "metadata.name");
}

/// An absent list counts as a list of one empty string, so that a rule without resourceNames still yields a Permission.
std::vector<std::string> strings_of_rule(const json& rule, const char* list) {
  if (!rule.contains(list)) return {""};
  std::vector<std::string> texts;
  for (const json& text : rule[list])
    if (text.is_string()) texts.push_back(text.get<std::string>());
  return texts;
}

kube::Request list_our_admission(const char* plural, bool metadata_only) {
  kube::ListOptions options;
  options.label_selector = "app.kubernetes.io/part-of=konductor";
  options.limit = 0;  // no paging
  options.metadata_only = metadata_only;
  return kube::list({"admissionregistration.k8s.io", "v1", plural}, "", options);
}

}  // namespace

kube::Request get_cluster_role(const std::string& name) {
  return kube::get({"rbac.authorization.k8s.io", "v1", "clusterroles"}, {"", name});
}

kube::Request list_our_policies() {
  return list_our_admission("validatingadmissionpolicies", /*metadata_only=*/true);
}

kube::Request list_our_bindings() {
  return list_our_admission("validatingadmissionpolicybindings", /*metadata_only=*/false);
}

std::set<Permission> permissions_of(const json& role) {
  std::set<Permission> permissions;
  if (!role.contains("rules")) return permissions;
  for (const json& rule : role["rules"])
    for (const auto& group : strings_of_rule(rule, "apiGroups"))
      for (const auto& resource : strings_of_rule(rule, "resources"))
        for (const auto& verb : strings_of_rule(rule, "verbs"))
          for (const auto& name : strings_of_rule(rule, "resourceNames"))
            permissions.insert({group, resource, verb, name});
  return permissions;
}

void Installation::add_role(const json& role) {
  roles_[name_in_metadata(role)] = permissions_of(role);
}

void Installation::add_policy(const json& policy) {
  policies_.insert(name_in_metadata(policy));
}

void Installation::add_binding(const json& binding) {
  bindings_.insert(name_in_metadata(binding));
  // Only one binding of the guards shows their level.
  if (const auto level = core::level_shown_by(binding)) level_ = level;
}

std::vector<std::string> Installation::incomplete_roles(std::span<const core::KindDeclaration> kinds) const {
  std::vector<std::string> names;
  // Each `needed` is this plugin's share of an aggregated ClusterRole, and has the name of that aggregated role.
  for (const json& needed : {core::operator_role(kinds), core::user_role(kinds), jobs_role(kinds)}) {
    const auto role = roles_.find(name_in_metadata(needed));
    if (role != roles_.end() && !std::ranges::includes(role->second, permissions_of(needed)))
      names.push_back(role->first);
  }
  return names;
}

std::set<std::string> Installation::absent(const std::vector<json>& objects) const {
  std::set<std::string> names;
  for (const json& object : objects) {
    const auto& present = object["kind"] == "ValidatingAdmissionPolicy" ? policies_ : bindings_;
    if (!present.contains(name_in_metadata(object))) names.insert(name_in_metadata(object));
  }
  // Hints are optional. Only they have failurePolicy: Ignore, and a hint's binding has the same name.
  for (const json& object : objects)
    if (kube::text_at(object, "spec.failurePolicy") == "Ignore") names.erase(name_in_metadata(object));
  return names;
}

std::string Installation::apply_command(const core::KindDeclaration& kind) const {
  return fmt::format(
      "`konductor manifests --plugin {} --guards {} | kubectl apply --server-side --force-conflicts -f -`",
      kind.plugin_name, level_ ? core::to_string(*level_) : "off");
}

std::optional<std::string> Installation::find_missing_parts(std::span<const core::KindDeclaration> kinds) const {
  std::vector<std::string> lacks;
  if (const auto roles = incomplete_roles(kinds); !roles.empty())
    lacks.push_back(fmt::format("its permissions in {}", fmt::join(roles, ", ")));
  // Every installation needs the plugin_policies(). The message names them only if no guard is missing, because the
  // same command installs both.
  if (level_ && !absent(core::plugin_guards(kinds, *level_)).empty())
    lacks.emplace_back("its guards");
  else if (!absent(core::plugin_policies(kinds)).empty())
    lacks.emplace_back("the admission policies for its claims");
  if (lacks.empty()) return std::nullopt;
  return fmt::format("plugin {} lacks {}: run {}", kinds.front().plugin_name, fmt::join(lacks, " and "),
                     apply_command(kinds.front()));
}

}  // namespace konductor::jobs

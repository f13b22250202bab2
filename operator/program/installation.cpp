#include "operator/program/installation.hpp"

#include "core/manifests/rbac.hpp"
#include "jobs/manifests/job_roles.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <vector>

namespace konductor::engine {
namespace {

using nlohmann::json;

std::string name_in_metadata(const json& object) {
  const json::json_pointer name("/metadata/name");
  return object.contains(name) && object[name].is_string() ? object[name].get<std::string>() : "";
}

/// A list that is absent counts as one empty text.
std::vector<std::string> texts_of_rule(const json& rule, const char* list) {
  if (!rule.contains(list)) return {""};
  std::vector<std::string> texts;
  for (const json& text : rule[list])
    if (text.is_string()) texts.push_back(text.get<std::string>());
  return texts;
}

std::set<Installation::Right> rights_of(const json& role) {
  std::set<Installation::Right> rights;
  if (!role.contains("rules")) return rights;
  for (const json& rule : role["rules"])
    for (const auto& group : texts_of_rule(rule, "apiGroups"))
      for (const auto& resource : texts_of_rule(rule, "resources"))
        for (const auto& verb : texts_of_rule(rule, "verbs"))
          for (const auto& name : texts_of_rule(rule, "resourceNames")) rights.insert({group, resource, verb, name});
  return rights;
}

}  // namespace

void Installation::add_role(const json& role) {
  roles_[name_in_metadata(role)] = rights_of(role);
}

void Installation::add_policy(const json& policy) {
  policies_.insert(name_in_metadata(policy));
}

void Installation::add_binding(const json& binding) {
  bindings_.insert(name_in_metadata(binding));
  if (const auto level = core::level_shown_by(binding)) level_ = level;
}

std::string Installation::why_incomplete(std::span<const core::KindDeclaration> kinds) const {
  std::vector<std::string> short_roles;
  for (const json& needed : {core::operator_role(kinds), core::user_role(kinds), jobs::jobs_role(kinds)}) {
    const auto role = roles_.find(name_in_metadata(needed));
    if (role != roles_.end() && !std::ranges::includes(role->second, rights_of(needed)))
      short_roles.push_back(role->first);
  }
  const auto exists = [this](const json& object) {
    return (object["kind"] == "ValidatingAdmissionPolicy" ? policies_ : bindings_).contains(name_in_metadata(object));
  };
  std::vector<std::string> lacks;
  if (!short_roles.empty()) lacks.push_back(fmt::format("its rights in {}", fmt::join(short_roles, ", ")));
  if (level_ && !std::ranges::all_of(core::plugin_guards(kinds, *level_), exists)) {
    lacks.emplace_back("its guards");
  } else if (!std::ranges::all_of(core::plugin_policies(kinds), exists)) {
    lacks.emplace_back("the admission policies for its claims");
  }
  if (lacks.empty()) return {};
  return fmt::format(
      "plugin {0} lacks {1}: run `konductor manifests --plugin {0} --guards {2} | kubectl apply --server-side "
      "--force-conflicts -f -`",
      kinds.front().plugin_name, fmt::join(lacks, " and "), level_ ? core::to_string(*level_) : "off");
}

}  // namespace konductor::engine

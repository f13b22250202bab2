#include "operator/program/manifests.hpp"

#include "core/manifests/claim_policies.hpp"
#include "core/manifests/crd.hpp"
#include "core/manifests/rbac.hpp"
#include "core/manifests/yaml_printer.hpp"
#include "jobs/manifests/job_hints.hpp"
#include "jobs/manifests/job_roles.hpp"
#include "jobs/manifests/template_hints.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>
#include <vector>

namespace konductor::engine {

std::string manifests(std::span<const core::KindDeclaration> given) {
  const auto kinds = core::sorted_by_name(given);
  std::vector<nlohmann::json> documents;
  for (const auto& kind : kinds) {
    documents.push_back(core::primitive_crd(kind));
    if (kind.mode != core::Mode::observed) documents.push_back(core::claim_crd(kind));
  }
  // Roles without rules are not valid.
  if (!kinds.empty()) {
    documents.push_back(core::operator_role(kinds));
    documents.push_back(core::observer_role());
    for (const auto& kind : kinds)
      if (kind.group != core::api_group) documents.push_back(core::missing_plugin_role(kind));
    documents.push_back(core::user_role(kinds));
    if (std::ranges::count(kinds, core::Mode::observed, &core::KindDeclaration::mode) > 0)
      documents.push_back(core::wait_role());
    documents.push_back(core::act_for_others_role(kinds));
    for (auto& role : core::aggregated_roles(kinds)) documents.push_back(std::move(role));
    documents.push_back(jobs::jobs_installed_role());
    for (auto& guard : core::standing_guards(kinds)) documents.push_back(std::move(guard));
    for (auto& policy : core::held_claims_policy(kinds)) documents.push_back(std::move(policy));
    for (auto& hint : core::key_hints(kinds)) documents.push_back(std::move(hint));
    for (auto& hint : jobs::job_hints(kinds)) documents.push_back(std::move(hint));
    for (auto& hint : jobs::template_hints(kinds)) documents.push_back(std::move(hint));
  }
  return core::to_yaml_documents(documents);
}

std::string guard_manifests(std::span<const core::KindDeclaration> kinds, core::GuardLevel level) {
  return core::to_yaml_documents(core::guards(kinds, level));
}

}  // namespace konductor::engine

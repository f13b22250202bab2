#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <initializer_list>
#include <map>
#include <span>
#include <string>
#include <vector>

/// Builders of ClusterRoles and their rules.
namespace konductor::core {

using Resources = std::map<std::string, std::vector<std::string>>;  // names of resources by API group

/// `subresource` begins with a slash.
Resources primitive_resources(std::span<const KindDeclaration> kinds, const std::string& subresource = {});
Resources claim_resources(std::span<const KindDeclaration> kinds, const std::string& subresource = {});

/// Adds a rule, unless `resources` is empty: such a rule would be invalid.
void allow(nlohmann::json& rules, const char* group, nlohmann::json resources, nlohmann::json verbs);
void allow(nlohmann::json& rules, const Resources& resources, const nlohmann::json& verbs);
void allow_named(nlohmann::json& rules, const char* group, const char* resource, nlohmann::json names,
                 nlohmann::json verbs);

/// `aggregate_to` names a built-in role, such as "edit", that gets these rules too.
nlohmann::json cluster_role(const char* name, nlohmann::json rules, const char* aggregate_to = nullptr);
/// Returns the role konductor-NAME. It gets the rules of all roles labelled sync.konductor.io/aggregate-to-NAME.
nlohmann::json aggregating_role(const char* name);
/// Labels a role, so that each aggregating_role() of these names gets its rules.
nlohmann::json adding_to(std::initializer_list<const char*> names, nlohmann::json role);

}  // namespace konductor::core

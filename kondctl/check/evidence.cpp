#include "kondctl/check/evidence.hpp"

#include "kondctl/commands/missing_kinds.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

namespace konductor::kondctl {

std::span<const nlohmann::json> items_of(const JsonResponse& list) {
  return list ? elements_at(**list, "items") : std::span<const nlohmann::json>{};
}

Leadership leadership_in(const Evidence& evidence, const std::string& controller) {
  const JsonResponse& lease = evidence.elections.at(controller);
  return evaluate_leadership({evidence.operator_ns, controller},
                             lease ? Result<Election>(parse_election(**lease)) : std::unexpected(lease.error()),
                             evidence.now);
}

nlohmann::json lease_of_leader(const Evidence& evidence, const std::string& controller) {
  if (leadership_in(evidence, controller).state != Leadership::State::leads) return nlohmann::json::object();
  return **evidence.elections.at(controller);
}

std::set<std::string> served_types(const nlohmann::json& discovery) {
  std::set<std::string> names;
  for (const nlohmann::json& group : elements_at(discovery, "items"))
    for (const nlohmann::json& version : elements_at(group, "versions"))
      for (const nlohmann::json& type : elements_at(version, "resources"))
        names.insert(kube::text_at(type, "resource") + "." + kube::text_at(group, "metadata.name"));
  return names;
}

std::vector<core::KindDeclaration> served_kinds(const Evidence& evidence) {
  std::vector<core::KindDeclaration> kinds = evidence.kinds;
  const auto types = evidence.discovery ? served_types(**evidence.discovery) : std::set<std::string>{};
  // No types means that the discovery has failed, or that the server has no aggregated discovery.
  if (!types.empty())
    std::erase_if(kinds,
                  [&types](const auto& kind) { return !types.contains(kube::to_string(kind.primitive_resource())); });
  return kinds;
}

jobs::Installation installation_in(const Evidence& evidence) {
  jobs::Installation installation;
  for (const auto& [name, role] : evidence.roles)
    if (role) installation.add_role(**role);
  for (const nlohmann::json& policy : items_of(evidence.policies)) installation.add_policy(policy);
  for (const nlohmann::json& binding : items_of(evidence.bindings)) installation.add_binding(binding);
  return installation;
}

}  // namespace konductor::kondctl

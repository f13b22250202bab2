#include "tests/sim/control_plane.hpp"

#include "core/manifests/claim_policies.hpp"
#include "kube/values/json_fields.hpp"
#include "tests/sim/oracle.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>
#include <span>

namespace konductor::sim {
namespace {

/// Returns whether the shipped admission policy keeps this claim from the garbage collector. Nothing here evaluates
/// CEL: this reads only the phases that the policy names. Tests on a real server check its other conditions.
bool is_kept_from_collector(const nlohmann::json& claim, const core::KindDeclaration& kind) {
  const auto documents = core::held_claims_policy(std::span(&kind, 1));
  return !documents.empty() &&
         documents.front().at("spec").at("matchConditions").dump().contains("'" + phase_of(claim) + "'");
}

bool is_owned_by(const nlohmann::json& claim, const std::string& uid) {
  const nlohmann::json* owners = kube::find_path(claim, "metadata.ownerReferences");
  return owners != nullptr &&
         std::ranges::any_of(*owners, [&uid](const nlohmann::json& one) { return kube::text_at(one, "uid") == uid; });
}

}  // namespace

ControlPlane::ControlPlane(World& world, const Clients& clients, const core::KindDeclaration& kind)
    : world_(world), clients_(clients), kind_(kind) {}

void ControlPlane::restart_server(Rng& rng) {
  world_.forbid_all(rng.between(std::chrono::milliseconds{100}, std::chrono::seconds{4}));
  for (const auto& client : clients_) client->cut_watch();
}

void ControlPlane::disconnect_proxy(Rng& rng) {
  world_.hide_server(rng.between(std::chrono::milliseconds{100}, std::chrono::seconds{4}));
  for (const auto& client : clients_) client->cut_watch();
}

void ControlPlane::delete_in_foreground(Rng& rng) {
  std::vector<SimClient*> in_pods;
  for (const auto& client : clients_) {
    if (client->has_pod() && !client->done()) in_pods.push_back(client.get());
  }
  if (in_pods.empty()) return;
  SimClient* client = in_pods.at(static_cast<std::size_t>(rng.between(0, std::ssize(in_pods) - 1)));
  const auto seconds = static_cast<int>(rng.between(1, 12));
  collect(client->pod_uid(), seconds);
  world_.after(std::chrono::seconds{seconds}, [client] { client->lose_pod(false); });
}

void ControlPlane::collect(const std::string& pod_uid, int attempts) {
  for (const ObjectPtr& claim : world_.api().objects(kind_.claim_resource())) {
    if (!is_owned_by(*claim, pod_uid) || is_kept_from_collector(*claim, kind_)) continue;
    const kube::NamespacedName name{text_in(*claim, "metadata", "namespace"), text_in(*claim, "metadata", "name")};
    world_.command(garbage_collector, kube::delete_object(kind_.claim_resource(), name, {}));
  }
  if (attempts > 1)
    world_.after(std::chrono::seconds{1}, [this, pod_uid, attempts] { collect(pod_uid, attempts - 1); });
}

}  // namespace konductor::sim

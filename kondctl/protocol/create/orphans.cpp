#include "kondctl/protocol/create/orphans.hpp"

#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <map>
#include <utility>

namespace konductor::kondctl {
namespace {

// Returns whether a live claim may be deleted once its process is dead. That is not so if the claim lasts as long as
// its Pod, or if it has spec.outcome, which the deletion would lose.
bool ends_with_its_process(const core::Claim& claim) {
  return !core::is_terminal(claim.status.phase) && claim.spec.outcome.empty() &&
         claim.status.granted_lifetime != core::ClaimLifetime::pod;
}

}  // namespace

kube::Request list_marked_claims(const ClaimRequest& request) {
  kube::ListOptions options;
  options.label_selector =
      fmt::format("{}={},{}!={}", network_label, request.mark.network, socket_label, request.mark.socket);
  options.limit = 0;  // no paging
  return kube::list(request.kind->claim_resource(), request.claim.ns, options);
}

std::vector<core::Claim> orphans_in(const nlohmann::json& list, const ClaimRequest& request,
                                    const std::function<bool(const std::string&)>& can_bind) {
  std::vector<core::Claim> orphans;
  const nlohmann::json* items = kube::find_field(list, "items");
  if (items == nullptr || !request.pod) return orphans;
  std::map<std::string, bool> is_free;  // by socket name: the result of can_bind
  for (const nlohmann::json& object : *items) {
    auto claim = core::parse_claim(object, *request.kind);
    if (!claim || claim->spec.pod_uid != request.pod->uid || !ends_with_its_process(*claim)) continue;
    if (annotation_of(object, container_annotation) != request.container) continue;
    // The socket of a live process can be bound in every other network namespace, so the namespace must match.
    const std::string& name = kube::label_at(object, socket_label);
    if (name.empty() || kube::label_at(object, network_label) != request.mark.network) continue;
    if (!is_free.contains(name)) is_free[name] = can_bind(name);
    if (is_free[name]) orphans.push_back(std::move(*claim));
  }
  std::ranges::partition(orphans, [](const core::Claim& claim) { return !core::holds(claim.status.phase); });
  return orphans;
}

}  // namespace konductor::kondctl

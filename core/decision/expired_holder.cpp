#include "core/decision/expired_holder.hpp"

#include "core/model/upkeep.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <fmt/format.h>

namespace konductor::core {

bool has_expired_by_default(const Claim& claim, const KindDeclaration& kind, ClaimLifetime of_primitive) {
  if (!is_terminal(claim.status.phase) || claim.status.reason != ttl_expired || claim.metadata.deleting) return false;
  const bool was_held_by_pod = claim.status.token != 0 && !claim.spec.pod_uid.empty() && !kind.consumes();
  return was_held_by_pod && kind.offers_lifetime() && claim.spec.lifetime != ClaimLifetime::ttl &&
         of_primitive != ClaimLifetime::ttl;
}

bool is_acquired_again(const Claim& expired, const Claim& held, const KindDeclaration& kind) {
  if (!holds(held.status.phase) || identity_of(held, kind) != identity_of(expired, kind)) return false;
  const auto granted = kube::parse_rfc3339(expired.status.granted_at);
  return granted && held.spec.requested_at - granted->time_since_epoch().count() >= expired.status.granted_ttl;
}

std::string about_expired_holders(const KindDeclaration& kind, const std::vector<std::string>& first, std::size_t all) {
  std::string pods;
  for (const std::string& pod : first) pods += (pods.empty() ? "" : ", ") + kube::one_line(pod);
  if (all > first.size()) pods += fmt::format(" and {} more", all - first.size());
  const std::string finding =
      all == 1 ? fmt::format("pod {} is still running, but its {} has expired", pods, kind.claim.singular)
               : fmt::format("pods {} are still running, but their {} have expired", pods, kind.claim.plural);
  return fmt::format("{}. The limit no longer counts this work. With lifetime: Pod, {} last until their Pod has ended",
                     finding, kind.claim.plural);
}

}  // namespace konductor::core

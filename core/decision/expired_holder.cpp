#include "core/decision/expired_holder.hpp"

#include "core/model/upkeep.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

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
  if (!granted) return false;
  const auto from_grant_to_request = held.spec.requested_at - granted->time_since_epoch().count();
  return from_grant_to_request >= expired.status.granted_ttl;
}

std::string about_expired_holders(const KindDeclaration& kind, const std::vector<std::string>& first, std::size_t all) {
  std::vector<std::string> names;
  names.reserve(first.size());
  for (const std::string& pod : first) names.push_back(kube::one_line(pod));
  std::string pods = fmt::to_string(fmt::join(names, ", "));
  if (all > first.size()) pods += fmt::format(" and {} more", all - first.size());
  std::string finding;
  if (all == 1) {
    finding = fmt::format("pod {} is still running, but its {} has expired", pods, kind.claim.singular);
  } else {
    finding = fmt::format("pods {} are still running, but their {} have expired", pods, kind.claim.plural);
  }
  return fmt::format("{}. The limit no longer counts this work. With lifetime: Pod, {} last until their Pod has ended",
                     finding, kind.claim.plural);
}

}  // namespace konductor::core

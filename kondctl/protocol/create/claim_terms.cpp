#include "kondctl/protocol/create/claim_terms.hpp"

#include "core/model/upkeep.hpp"

#include <algorithm>

namespace konductor::kondctl {

using core::ClaimLifetime;

ClaimRequest with_default_terms(ClaimRequest request) {
  const bool stays_held = !request.kind->consumes();
  // Without a Pod, nothing else shows the operator that the process has died in the queue.
  if (!request.pod && request.wait && stays_held) request.confirms_grant = true;
  if (request.lifetime != ClaimLifetime::unspecified || !request.kind->offers_lifetime()) return request;
  if (request.pod && stays_held && request.keeper != Keeper::process) {
    request.lifetime = ClaimLifetime::pod;
    request.is_default_lifetime = true;
  } else if (request.keeper != Keeper::nobody) {
    // The work stops if the claim cannot be renewed, so the next holder need not wait for the Pod to finish.
    request.lifetime = ClaimLifetime::ttl;
  }
  return request;
}

bool outlasts_command(const ClaimSnapshot& found, const ClaimRequest& request) {
  // With `holders_report`, the release is the report of the work's outcome.
  if (request.keeper != Keeper::process || request.kind->holders_report) return false;
  // `run` and `hold` write the lifetime TTL, so the claim of a killed `run` is released.
  return found.is_acquired || (request.kind->offers_lifetime() && found.claim.spec.lifetime != ClaimLifetime::ttl);
}

std::optional<TtlShortfall> find_ttl_shortfall(const core::Claim& claim, const ClaimRequest& request,
                                               const core::Primitive& primitive, kube::Duration default_ttl) {
  if (request.keeper != Keeper::nobody || !request.ttl || request.ttl->count() == claim.spec.ttl) return std::nullopt;
  if (core::lifetime_of(claim, primitive.lifetime) != ClaimLifetime::ttl) return std::nullopt;
  std::int64_t limit = primitive.ttl;  // 0: none
  if (request.crosses_namespaces()) {
    // kondctl has not read the primitive. A grant with another TTL than the claim has requested shows the limit.
    const bool shows_limit = claim.status.granted_ttl != core::requested_ttl(claim, 0, default_ttl).count();
    limit = shows_limit ? claim.status.granted_ttl : 0;
  }
  const kube::Duration existing = core::effective_ttl(claim, limit, default_ttl);
  const kube::Duration of_new_claim = limit > 0 ? std::min(*request.ttl, kube::Duration{limit}) : *request.ttl;
  if (of_new_claim <= existing) return std::nullopt;
  return TtlShortfall{existing, of_new_claim};
}

}  // namespace konductor::kondctl

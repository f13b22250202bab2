#include "kondctl/protocol/hold/held_claim.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::kondctl {

std::optional<ClaimLoss> loss_shown_by(const ClaimSnapshot& seen, const HeldClaim& held, MonoTime now,
                                       MonoTime lost_at) {
  const core::Claim& claim = seen.claim;
  const std::string name = "the claim " + kube::to_string(held.claim);
  if (claim.metadata.uid != held.grant.uid)
    return ClaimLoss{fmt::format("{} was deleted, and a new claim has its name", name), now, true};
  if (claim.metadata.deleting) return ClaimLoss{name + " is being deleted", now, true};
  if (core::is_terminal(claim.status.phase)) {
    return ClaimLoss{name + " became " + std::string(to_string(claim.status.phase)) + seen.because(), now, true, false,
                     seen.cause()};
  }
  if (claim.status.phase == core::Phase::revoking) {
    // The grace period frees nothing: the operator grants the units again only after the release, or after `lost_at`.
    return ClaimLoss{.why = fmt::format("{} {} asks this holder to leave{}", held.kind->names.singular,
                                        kube::to_string(held.primitive), seen.because()),
                     .stop_by = std::min(lost_at, now + seen.grace()),
                     .is_planned = true};
  }
  const bool is_held = seen.is_granted(held.grant.uid, held.grant.token) || claim.status.phase == core::Phase::unknown;
  return is_held ? std::nullopt : std::optional(ClaimLoss{name + " no longer shows this grant", now});
}

}  // namespace konductor::kondctl

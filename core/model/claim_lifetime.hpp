#pragma once

#include "kube/client/clock.hpp"

#include <chrono>
#include <string_view>

namespace konductor::core {

struct Claim;

/// How long a claim holds, by spec.lifetime of the claim or of its primitive.
enum class ClaimLifetime {
  unspecified,    // absent, or a word that this version does not know
  ttl,            // "TTL": until nobody has renewed it for one TTL
  pod,            // "Pod": until its Pod has ended or is gone, however long that takes
  until_released  // "UntilReleased": until somebody deletes it; only claims can say this
};

/// Returns the value as objects have it. Empty for `unspecified`.
[[nodiscard]] std::string_view to_string(ClaimLifetime lifetime) noexcept;
/// Reads the value of an object, in any letter case.
[[nodiscard]] ClaimLifetime parse_claim_lifetime(std::string_view text) noexcept;

/// Returns what the claim says, or else what its primitive says, but never `unspecified`. If the primitive says TTL,
/// claims cannot have `pod`. Without a Pod a claim cannot have `pod` either, because only renewals show that it is
/// alive. A `pod` that was promised with the grant is kept, whatever the primitive says later. Each claim can have
/// `until_released`: a controller keeps it for a workload, and takes care of its end.
[[nodiscard]] ClaimLifetime lifetime_of(const Claim& claim, ClaimLifetime of_primitive) noexcept;

/// The time for which a claim is granted.
struct GrantTerm {
  ClaimLifetime lifetime = ClaimLifetime::ttl;
  kube::Duration ttl{};
};

/// The TTL of a claim if neither the claim nor its primitive names one. The operator ends claims by it, and kondctl
/// renews waiting claims by it.
inline constexpr kube::Duration default_claim_ttl = std::chrono::minutes{10};

/// The TTL of a grant that no time ends: the longest that the CRD allows. So an operator of a release that does not
/// know the value of status.lifetime does not end the claim.
inline constexpr kube::Duration max_ttl = std::chrono::hours{8760};

}  // namespace konductor::core

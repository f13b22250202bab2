#pragma once

#include "kube/client/clock.hpp"

#include <chrono>
#include <string_view>

namespace konductor::core {

struct Claim;

inline constexpr std::chrono::minutes default_keep_terminal{10};  // the operator then deletes a claim that has ended

/// How long a claim holds, by spec.lifetime of the claim or of its primitive.
enum class ClaimLifetime {
  unspecified,    // absent, or a value of a later release
  ttl,            // "TTL": until it goes without renewal for one TTL
  pod,            // "Pod": until its Pod has ended or is gone, however long that takes
  until_released  // "UntilReleased": until it is deleted; not valid on a primitive
};

/// Returns the API spelling, or an empty string for `unspecified`.
[[nodiscard]] std::string_view to_string(ClaimLifetime lifetime) noexcept;
/// Parses the API spelling, in any letter case.
[[nodiscard]] ClaimLifetime parse_claim_lifetime(std::string_view text) noexcept;

/// Returns the effective lifetime, never `unspecified`: the claim's own, or else its primitive's. The exceptions:
/// - `until_released` always applies, because a controller manages such a claim and deletes it.
/// - A claim without a Pod gets `ttl`, because only renewals show that its holder is alive.
/// - A claim that was granted with `pod` keeps it. Otherwise a primitive with `ttl` forbids `pod`.
[[nodiscard]] ClaimLifetime lifetime_of(const Claim& claim, ClaimLifetime of_primitive) noexcept;

/// How long a grant lasts.
struct GrantTerm {
  ClaimLifetime lifetime = ClaimLifetime::ttl;
  kube::Duration ttl{};
};

/// The TTL if neither the claim nor its primitive has one. The operator and kondctl must agree on it.
inline constexpr kube::Duration default_claim_ttl = std::chrono::minutes{10};

/// The status.ttl of a grant that never expires: the maximum that the CRD allows (one year). An older operator may not
/// know status.lifetime and go by the TTL, so the TTL must not run out.
inline constexpr kube::Duration max_ttl = std::chrono::hours{8760};

}  // namespace konductor::core

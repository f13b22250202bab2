#include "core/model/claim_lifetime.hpp"

#include "core/model/claim.hpp"

#include <algorithm>

namespace konductor::core {
namespace {

char lower(char c) noexcept {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

}  // namespace

std::string_view to_string(ClaimLifetime lifetime) noexcept {
  switch (lifetime) {
    case ClaimLifetime::ttl: return "TTL";
    case ClaimLifetime::pod: return "Pod";
    case ClaimLifetime::until_released: return "UntilReleased";
    case ClaimLifetime::unspecified: break;
  }
  return {};
}

ClaimLifetime parse_claim_lifetime(std::string_view text) noexcept {
  for (const auto lifetime : {ClaimLifetime::ttl, ClaimLifetime::pod, ClaimLifetime::until_released})
    if (std::ranges::equal(text, to_string(lifetime), {}, lower, lower)) return lifetime;
  return ClaimLifetime::unspecified;
}

ClaimLifetime lifetime_of(const Claim& claim, ClaimLifetime of_primitive) noexcept {
  for (const auto stated : {claim.spec.lifetime, claim.status.granted_lifetime})
    if (stated == ClaimLifetime::until_released) return stated;
  if (claim.spec.pod_uid.empty()) return ClaimLifetime::ttl;
  if (claim.status.granted_lifetime == ClaimLifetime::pod) return ClaimLifetime::pod;
  if (of_primitive == ClaimLifetime::ttl) return ClaimLifetime::ttl;
  const auto asked = claim.spec.lifetime == ClaimLifetime::unspecified ? of_primitive : claim.spec.lifetime;
  return asked == ClaimLifetime::pod ? ClaimLifetime::pod : ClaimLifetime::ttl;
}

}  // namespace konductor::core

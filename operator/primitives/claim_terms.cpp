#include "operator/primitives/claim_terms.hpp"

#include "core/model/upkeep.hpp"

#include <algorithm>

namespace konductor::engine {

core::GrantTerm ClaimTerms::term_of(const core::Claim& claim, const std::optional<core::Primitive>& primitive) const {
  // A waiting claim that is not admitted must not get the primitive's TTL: that would reveal that the primitive exists.
  const bool is_visible = primitive && (claim.status.phase != core::Phase::pending || admits(claim, &*primitive));
  const bool inherits_lifetime = kind_.offers_lifetime() && is_visible;
  const auto of_primitive = inherits_lifetime ? primitive->lifetime : core::ClaimLifetime::unspecified;
  const auto lifetime = core::lifetime_of(claim, of_primitive);
  // A grant with lifetime Pod or UntilReleased does not expire, so it gets the longest TTL.
  if (lifetime != core::ClaimLifetime::ttl) return {lifetime, core::max_ttl};
  return {lifetime, core::effective_ttl(claim, is_visible ? primitive->ttl : /*unset*/ 0, default_ttl_)};
}

bool ClaimTerms::admits(const core::Claim& claim, const core::Primitive* primitive) const {
  if (!claim.crosses_namespaces()) return true;
  if (kind_.mode == core::Mode::counted && !claim.status.bound_uid.empty()) return true;  // already counted
  if (primitive == nullptr) return false;
  if (primitive->allowed.includes(namespaces_.labels_of(claim.metadata.name.ns))) return true;
  const auto is_recorded = [&claim](const core::PendingGrant& grant) { return grant.uid == claim.metadata.uid; };
  return primitive->ledger && std::ranges::any_of(primitive->ledger->pending, is_recorded);
}

}  // namespace konductor::engine

#include "operator/policies/binding.hpp"

#include "kube/values/resource_version.hpp"

#include <chrono>

// `created` has only whole seconds, so a claim of the same second as its primitive does not count as newer.

namespace konductor::engine {

bool belongs_to(const core::Claim& claim, const std::string& primitive_uid, std::int64_t primitive_created) noexcept {
  if (claim.status.bound_uid.empty()) return claim.metadata.created > primitive_created;
  return claim.status.bound_uid == primitive_uid;
}

bool needs_binding(const core::Claim& claim, const std::string& primitive_uid, std::int64_t primitive_created,
                   const core::Ledger& ledger) {
  if (!belongs_to(claim, primitive_uid, primitive_created)) return true;
  if (ledger.last_token != 0 || claim.status.bound_uid == primitive_uid) return false;
  // Until the first grant, `seen` is the primitive's own first resourceVersion. If somebody has written to the claim
  // since it was created, its resourceVersion no longer shows when that was.
  const bool written_since = claim.status.acknowledged || !claim.spec.renew_time.empty();
  return claim.metadata.rv <= kube::parse_resource_version(ledger.seen).value_or(0) || written_since;
}

bool is_certainly_newer(std::uint64_t newer_than, const core::Ledger& ledger) {
  // `seen` is never below the primitive's own first resourceVersion.
  const auto seen = kube::parse_resource_version(ledger.seen);
  return seen && newer_than > 0 && newer_than >= *seen;
}

bool may_need_binding(const core::Claim& claim, const core::Primitive& primitive) {
  if (claim.status.phase != core::Phase::pending) return false;
  const bool none_granted = !primitive.ledger || primitive.ledger->last_token == 0;
  return none_granted || !belongs_to(claim, primitive.uid, primitive.created);
}

bool may_bind(const core::Claim& claim, std::uint64_t claims_rv_at_last_get) noexcept {
  return claim.status.bound_uid.empty() || claim.metadata.rv <= claims_rv_at_last_get;
}

kube::MonoTime binding_deadline(const core::Ledger& ledger, bool all_refused, kube::MonoTime since) noexcept {
  constexpr auto max_view_lag = std::chrono::seconds{30};  // normally a cache lags for less time
  if (ledger.last_token == 0) return kube::MonoTime::max();
  return all_refused ? kube::MonoTime::min() : since + max_view_lag;
}

}  // namespace konductor::engine

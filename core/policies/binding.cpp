#include "policies/binding.hpp"

#include "kube/resource_version.hpp"

#include <chrono>

namespace konductor::runtime {
namespace {

constexpr auto longest_lag = std::chrono::seconds{30};  // normally a view lags for less time

}  // namespace

bool belongs_to(const Claim& claim, const std::string& primitive_uid, std::int64_t primitive_created) noexcept {
  if (claim.status.bound_uid.empty()) return claim.metadata.created > primitive_created;
  return claim.status.bound_uid == primitive_uid;
}

bool needs_binding(const Claim& claim, const std::string& primitive_uid, std::int64_t primitive_created,
                   const Ledger& ledger) {
  if (!belongs_to(claim, primitive_uid, primitive_created)) return true;
  if (ledger.last_token != 0 || claim.status.bound_uid == primitive_uid) return false;
  // Until the first grant, `seen` is the primitive's own first resourceVersion. If somebody has written to the claim
  // since it was created, its resourceVersion no longer shows when that was.
  const bool written_since = claim.status.acknowledged || !claim.spec.renew_time.empty();
  return claim.metadata.rv <= kube::parse_resource_version(ledger.seen).value_or(0) || written_since;
}

bool is_certainly_newer(std::uint64_t newer_than, const Ledger& ledger) {
  // `seen` is never below the primitive's own first resourceVersion.
  const auto seen = kube::parse_resource_version(ledger.seen);
  return seen && newer_than > 0 && newer_than >= *seen;
}

bool may_need_binding(const Claim& claim, const Primitive& primitive) {
  if (claim.status.phase != Phase::pending) return false;
  const bool none_granted = !primitive.ledger || primitive.ledger->last_token == 0;
  return none_granted || !belongs_to(claim, primitive.uid, primitive.created);
}

bool may_bind(const Claim& claim, std::uint64_t confirmed) noexcept {
  return claim.status.bound_uid.empty() || claim.metadata.rv <= confirmed;
}

MonoTime wait_for_bindings(const Ledger& ledger, bool all_refused, MonoTime since) noexcept {
  if (ledger.last_token == 0) return MonoTime::max();
  return all_refused ? MonoTime::min() : since + longest_lag;
}

}  // namespace konductor::runtime

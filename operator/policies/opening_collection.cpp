#include "operator/policies/opening_collection.hpp"

#include <algorithm>
#include <chrono>

namespace konductor::engine {
namespace {

constexpr auto max_gap = std::chrono::milliseconds{250};
constexpr auto max_duration = std::chrono::seconds{2};

bool waits_after_opening(const core::Claim& claim) {
  return claim.spec.is_after_opening && claim.status.phase == core::Phase::pending;
}

}  // namespace

bool OpeningCollection::is_arrival(const core::Claim& claim) {
  return waits_after_opening(claim) && !claim.status.acknowledged;
}

void OpeningCollection::add(kube::MonoTime first_seen) {
  if (!arrivals_ || first_seen > arrivals_->last + max_gap) arrivals_ = Arrivals{first_seen, first_seen};
  if (first_seen + max_gap < arrivals_->first) return;  // it belongs to an earlier collection
  // A resync adds the claims in queue order, and not in the order of their arrival.
  arrivals_->first = std::min(arrivals_->first, first_seen);
  arrivals_->last = std::max(arrivals_->last, first_seen);
}

std::optional<kube::MonoTime> OpeningCollection::active_until(kube::MonoTime now) const {
  if (!arrivals_) return std::nullopt;
  const auto end = std::min<kube::MonoTime>(arrivals_->last + max_gap, arrivals_->first + max_duration);
  return now < end ? std::optional(end) : std::nullopt;
}

bool OpeningCollection::hides(const core::KnownClaim& known, kube::MonoTime now) const {
  const core::Claim& claim = known.claim;
  if (!waits_after_opening(claim) || claim.spec.intent != core::Intent::acquire || !claim.spec.wait) return false;
  return arrivals_ && known.notes.first_seen >= arrivals_->first && active_until(now);
}

}  // namespace konductor::engine

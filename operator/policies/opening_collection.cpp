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

bool OpeningCollection::begins_to_wait(const core::Claim& claim) {
  return waits_after_opening(claim) && !claim.status.acknowledged;
}

void OpeningCollection::add(kube::MonoTime first_seen) {
  if (!span_ || first_seen > span_->last + max_gap) span_ = Span{first_seen, first_seen};
  if (first_seen + max_gap < span_->first) return;  // it belongs to an earlier collection
  // A resync adds the claims in queue order, and not in the order in which they were first seen.
  span_->first = std::min(span_->first, first_seen);
  span_->last = std::max(span_->last, first_seen);
}

std::optional<kube::MonoTime> OpeningCollection::active_until(kube::MonoTime now) const {
  if (!span_) return std::nullopt;
  const auto end = std::min<kube::MonoTime>(span_->last + max_gap, span_->first + max_duration);
  return now < end ? std::optional(end) : std::nullopt;
}

bool OpeningCollection::hides(const core::KnownClaim& known, kube::MonoTime now) const {
  const core::Claim& claim = known.claim;
  if (!waits_after_opening(claim) || claim.spec.intent == core::Intent::announce || !claim.spec.wait) return false;
  if (claim.status.is_reserved) return false;  // another claim would get its units
  return span_ && known.notes.first_seen >= span_->first && active_until(now);
}

}  // namespace konductor::engine

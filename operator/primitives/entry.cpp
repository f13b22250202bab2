#include "operator/primitives/entry.hpp"

#include "core/decision/claim_view.hpp"

#include <algorithm>
#include <chrono>

namespace konductor::engine {

void Entry::cool_down(std::size_t claims, kube::MonoTime now) {
  constexpr std::size_t many_claims = 500;
  constexpr auto cooldown_per_claim = std::chrono::nanoseconds{300};
  if (claims < many_claims) return;
  cooldown_end_ =
      now + std::chrono::duration_cast<kube::Duration>(static_cast<std::int64_t>(claims) * cooldown_per_claim);
}

void Entry::requeue_at(kube::MonoTime at) {
  requeue_at_ = std::min(requeue_at_, at);
}

void Entry::resync() {
  enqueue();
  due.add_all();
}

void Entry::on_input_change() {
  enqueue();
  ++input_changes_;
}

void Entry::wait_for_slot(Priority priority, kube::MonoTime at) {
  if (!deferred_ || priority < *deferred_) deferred_ = priority;  // a lower value is a higher priority
  requeue_at(at);
}

void Entry::requeue_if_unsent(core::KnownClaim& known, const Attempt& attempt) {
  if (attempt.result == Attempt::Result::not_before) due.add(known, attempt.at);
  if (attempt.result == Attempt::Result::no_free_slot) wait_for_slot(attempt.priority, attempt.at);
}

void Entry::defer_if_unsent(core::KnownClaim& known, const Attempt& attempt) {
  requeue_if_unsent(known, attempt);
  if (attempt.result == Attempt::Result::no_free_slot) due.defer(known, attempt.priority);
}

void Entry::enqueue_claim(core::KnownClaim& known, kube::MonoTime now) {
  enqueue();
  due.add(known, now);
}

void Entry::on_newer_view() noexcept {
  if (waits_for_view_) enqueue();
}

bool Entry::begin_reconcile(const core::ClaimView& claims, const Outbox& outbox, kube::MonoTime now) {
  due.drop_stale(claims, now);
  // A response frees only one slot. So a primitive that waits for a slot is reconciled only while a slot is still free.
  // Otherwise each response would cost a decision for every waiting primitive.
  const bool can_send = deferred_ && outbox.has_free_slot(*deferred_);
  const bool needs_reconcile = enqueued_ || now >= requeue_at_ || can_send || due.is_due(now);
  if (!needs_reconcile) return false;
  // Stale deadlines stay until they have passed, which can take a whole TTL. If there are too many, rebuild the queue.
  constexpr std::size_t spare_deadlines = 1000;
  if (due.size() > 2 * claims.of(name).size() + spare_deadlines) due.add_all();
  enqueued_ = false;
  waits_for_view_ = false;
  deferred_.reset();
  requeue_at_ = kube::MonoTime::max();
  return true;
}

kube::MonoTime Entry::next_reconcile() const {
  return enqueued_ ? kube::MonoTime::min() : std::min(requeue_at_, due.next().value_or(kube::MonoTime::max()));
}

}  // namespace konductor::engine

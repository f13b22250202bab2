#include "operator/primitives/due_queue.hpp"

#include "core/decision/claim_view.hpp"

namespace konductor::engine {

void DueQueue::add_all() {
  all_ = true;
  deadlines_ = {};
}

void DueQueue::add(core::KnownClaim& known, kube::MonoTime at) {
  // While `all_` is set, no deadline is needed: each claim will be reconciled, and then sets its deadline again.
  if (all_ || at >= known.notes.due) return;
  known.notes.due = at;
  deadlines_.emplace(at, known.claim.metadata.key);
}

void DueQueue::defer(core::KnownClaim& known, Priority priority) {
  if (known.notes.deferred) return;
  known.notes.deferred = true;
  const bool is_urgent = core::holds(known.claim.status.phase) || known.notes.over || known.notes.participant.found;
  const std::string& key = known.claim.metadata.key;
  if (priority == Priority::cleanup) {
    cleanups_.push_back(key);
  } else if (is_urgent) {
    urgent_.push_back(key);
  } else {
    ends_.push_back(key);
  }
}

bool DueQueue::take_all(core::ClaimView& claims) {
  if (!all_) return false;
  all_ = false;
  urgent_.clear();
  ends_.clear();
  cleanups_.clear();
  for (auto* known : claims.of(primitive_)) {
    known->notes.due = kube::MonoTime::max();
    known->notes.deferred = false;
  }
  return true;
}

void DueQueue::drop_stale(const core::ClaimView& claims, kube::MonoTime now) {
  while (is_due(now)) {
    const auto& [at, key] = deadlines_.top();
    const auto* known = claims.known(key);
    if (known != nullptr && known->claim.spec.primitive == primitive_ && known->notes.due == at) return;
    deadlines_.pop();
  }
}

core::KnownClaim* DueQueue::take_due(core::ClaimView& claims, kube::MonoTime now) {
  drop_stale(claims, now);
  if (!is_due(now)) return nullptr;
  auto* known = claims.known(deadlines_.top().second);
  deadlines_.pop();
  known->notes.due = kube::MonoTime::max();
  return known;
}

std::optional<Priority> DueQueue::next_deferred() const {
  if (!urgent_.empty() || !ends_.empty()) return Priority::end;
  return cleanups_.empty() ? std::nullopt : std::optional(Priority::cleanup);
}

core::KnownClaim* DueQueue::take_deferred(core::ClaimView& claims) {
  auto* keys = &urgent_;
  if (keys->empty()) keys = &ends_;
  if (keys->empty()) keys = &cleanups_;
  auto* known = claims.known(keys->front());
  keys->pop_front();
  if (known == nullptr || known->claim.spec.primitive != primitive_) return nullptr;
  if (!known->notes.deferred) return nullptr;
  known->notes.deferred = false;
  return known;
}

std::optional<kube::MonoTime> DueQueue::next() const {
  return deadlines_.empty() ? std::nullopt : std::optional(deadlines_.top().first);
}

}  // namespace konductor::engine

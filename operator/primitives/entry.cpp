#include "operator/primitives/entry.hpp"

#include "core/decision/claim_view.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace konductor::engine {
namespace {

constexpr std::size_t few_deadlines = 1000;
constexpr std::size_t many_claims = 500;
constexpr auto rest_per_claim = std::chrono::nanoseconds{300};

}  // namespace

void Entry::rest(std::size_t claims, kube::MonoTime now) {
  if (claims < many_claims) return;
  rest_until_ = now + std::chrono::duration_cast<kube::Duration>(static_cast<std::int64_t>(claims) * rest_per_claim);
}

void Entry::wake_by(kube::MonoTime at) {
  wake_ = std::min(wake_, at);
}

void Entry::review() {
  ask_for_turn();
  due.add_all();
}

void Entry::on_news() {
  ask_for_turn();
  ++news_;
}

void Entry::wait_for_room(Urgency urgency, kube::MonoTime at) {
  if (!deferred_ || urgency < *deferred_) deferred_ = urgency;
  wake_by(at);
}

void Entry::postpone(core::KnownClaim& known, const Attempt& attempt) {
  if (attempt.result == Attempt::Result::not_before) due.add(known, attempt.at);
  if (attempt.result == Attempt::Result::no_room) wait_for_room(attempt.urgency, attempt.at);
}

void Entry::defer(core::KnownClaim& known, const Attempt& attempt) {
  postpone(known, attempt);
  if (attempt.result == Attempt::Result::no_room) due.defer(known, attempt.urgency);
}

void Entry::look_at(core::KnownClaim& known, kube::MonoTime now) {
  ask_for_turn();
  due.add(known, now);
}

void Entry::on_newer_view() noexcept {
  if (waits_for_view_) ask_for_turn();
}

bool Entry::begin_turn(const core::ClaimView& claims, const Outbox& outbox, kube::MonoTime now) {
  due.skip_old(claims, now);
  // An answer makes room for one request. It must not cost a decision for each of the primitives that wait for room.
  const bool has_room = deferred_ && outbox.has_room(*deferred_);
  if (!asked_ && now < wake_ && !has_room && !due.is_due(now)) return false;
  // Deadlines that no longer count stay until they have passed, which can take as long as a TTL. If there are too many
  // of them, the queue is made again.
  if (due.size() > 2 * claims.of(name).size() + few_deadlines) due.add_all();
  asked_ = waits_for_view_ = false;
  deferred_.reset();
  wake_ = kube::MonoTime::max();
  return true;
}

bool Entry::begin_standby_turn() noexcept {
  return std::exchange(asked_, false);
}

kube::MonoTime Entry::next_turn() const {
  return asked_ ? kube::MonoTime::min() : std::min(wake_, due.next().value_or(kube::MonoTime::max()));
}

}  // namespace konductor::engine

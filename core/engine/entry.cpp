#include "engine/entry.hpp"

namespace konductor::runtime {
namespace {

constexpr std::size_t many_claims = 500;
constexpr auto rest_per_claim = std::chrono::nanoseconds{300};

}  // namespace

void Decisions::rest(std::size_t claims, MonoTime now) {
  if (claims < many_claims) return;
  rest_until = now + std::chrono::duration_cast<Duration>(static_cast<std::int64_t>(claims) * rest_per_claim);
}

void Entry::wake_by(MonoTime at) {
  if (!wake || at < *wake) wake = at;
}

void Entry::review() {
  dirty = true;
  due.add_all();
}

void Entry::on_news() {
  dirty = true;
  status.endless.end();
}

void Entry::wait_for_room(Urgency urgency, MonoTime at) {
  if (!deferred || urgency < *deferred) deferred = urgency;
  if (at != MonoTime::max()) wake_by(at);
}

void Entry::postpone(KnownClaim& known, const Attempt& attempt) {
  if (attempt.result == Attempt::Result::not_before) due.add(known, attempt.at);
  if (attempt.result == Attempt::Result::no_room) wait_for_room(attempt.urgency, attempt.at);
}

void Entry::defer(KnownClaim& known, const Attempt& attempt) {
  postpone(known, attempt);
  if (attempt.result == Attempt::Result::no_room) due.defer(known, attempt.urgency);
}

}  // namespace konductor::runtime

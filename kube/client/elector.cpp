// The election has three phases:
//
// 1. A standby reads the Lease, waits, and reads it again. If the Lease is missing, free or expired, the standby writes
//    its own identity into it (State::reading, waiting and acquiring).
// 2. The leader renews the Lease after each retry_period. After a conflict, the leader reads the Lease to see whether
//    it is still the holder (State::leading, renewing and checking).
// 3. At a shutdown, a process that may be the holder releases the Lease (State::checking_before_release and releasing).
//
// A process leads only until renew_deadline after it sent its last successful write. A standby takes over only after it
// has seen no change for lease_duration, which is longer. For example, with the default settings, a leader that sent
// its last renewal at 0 s stops leading at 5 s, and a standby takes over at 8 s at the earliest.
//
// A process that has stopped leading may still be named in the Lease, and then acquires the Lease again without
// waiting.
#include "kube/client/elector.hpp"

#include "kube/client/retry.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace konductor::kube {
namespace {

/// Upper limit for Retry-After. A leader that paused for longer could miss its renew deadline.
constexpr Duration max_retry_pause = std::chrono::seconds{2};

bool is_shutting_down(Elector::State state) {
  return state == Elector::State::checking_before_release || state == Elector::State::releasing ||
         state == Elector::State::done;
}

}  // namespace

Elector::Elector(ElectorSettings settings)
    : settings_(std::move(settings)),
      record_({settings_.ns, settings_.name},
              {settings_.identity, settings_.version, settings_.plugins, settings_.accepts_bump},
              settings_.lease_duration) {}

Elector::Action Elector::resume(const Event& event, Now now) {
  // If the deadline passed in the meantime, this process no longer leads, whatever the event is.
  if (leading_ && now.mono >= deadline()) leading_ = false;
  return std::visit([&](const auto& occurred) { return on(occurred, now); }, event);
}

Elector::Action Elector::on(const Started&, Now now) {
  return read(State::reading, now);
}

Elector::Action Elector::on(const ResponseReceived& event, Now now) {
  const Result<nlohmann::json> lease = observe_response(event.response, now.mono);
  const bool is_halted = restore() != Restore::none && !is_shutting_down(state_);
  // While a restore of etcd halts this process, on_restore() handles each Lease that arrives, and also the failure of
  // its own write (State::acquiring). Other failed requests are handled as usual.
  if (is_halted && (lease || state_ == State::acquiring)) return on_restore(now);
  switch (state_) {
    case State::reading: return on_read(lease, now);
    case State::acquiring: return on_acquired(lease, now);
    case State::renewing: return on_renewed(lease, now);
    case State::checking: return on_checked(lease, now);
    case State::checking_before_release: return on_checked_before_release(lease, now);
    case State::releasing: return on_released(lease, now);
    case State::done: return Done{};
    case State::start:
    case State::waiting:
    case State::leading: break;
  }
  // No request was in flight, so the driver is at fault. Only a new GET shows the state of the Lease.
  return read(leading_ ? State::checking : State::reading, now);
}

Elector::Action Elector::on(const WaitOver&, Now now) {
  if (state_ == State::done) return Done{};
  return leading_ ? renew(now) : read(State::reading, now);
}

Elector::Action Elector::on(const Shutdown&, Now now) {
  leading_ = false;
  if (is_shutting_down(state_) || !may_be_holder_) return finish();
  // In any state but `leading`, the server may have executed a write whose response we lack. So read first.
  return state_ == State::leading ? release(now) : read(State::checking_before_release, now);
}

Result<nlohmann::json> Elector::observe_response(const Result<Response>& response, MonoTime now) {
  const std::string operation = record_.describe(verb_);
  if (!response) {
    Error error = prefixed(operation + ": ", response.error());
    problem_ = error.detail;
    return std::unexpected(std::move(error));
  }
  Result<nlohmann::json> lease = classify(*response, operation);
  if (lease && text_at(*lease, "metadata.resourceVersion").empty()) {
    lease = std::unexpected(Error{Errc::protocol_violation, operation + ": the answer has no resourceVersion"});
  }
  if (lease) {
    problem_.reset();
    record_.observe(*lease, now);
    may_be_holder_ = record_.is_ours();
    return lease;
  }
  const Errc code = lease.error().code;
  const bool missing = code == Errc::not_found;
  // If the Lease does not exist, it is created next. Only a failure of that is a problem.
  if (missing && verb_ != "create") return lease;
  const bool lost_race = code == Errc::conflict || code == Errc::already_exists;
  problem_ = lost_race ? std::nullopt : std::optional(lease.error().detail);
  // The server responds to a create with "not found" if the namespace is missing.
  if (missing) *problem_ += "; create that namespace, or choose another for the lock";
  return lease;
}

Elector::Action Elector::on_read(const Result<nlohmann::json>& lease, Now now) {
  if (lease) return try_acquire(now);
  if (lease.error().code != Errc::not_found) return wait(State::waiting, now.mono + pause_after(lease.error()));
  return write(State::acquiring, "create", record_.create(now.server), now);
}

Elector::Action Elector::on_acquired(const Result<nlohmann::json>& lease, Now now) {
  // After a response with the Lease, may_be_holder_ says exactly whether the Lease names this process.
  if (lease) return may_be_holder_ ? lead(now) : try_acquire(now);
  const Errc code = lease.error().code;
  if (code == Errc::conflict || code == Errc::already_exists) return read(State::reading, now);
  return wait(State::waiting, now.mono + pause_after(lease.error()));
}

Elector::Action Elector::on_renewed(const Result<nlohmann::json>& lease, Now now) {
  if (lease) return may_be_holder_ ? lead(now) : step_down(now);
  if (lease.error().code == Errc::conflict && leading_) return read(State::checking, now);
  return on_failed_renewal(lease.error(), now);
}

Elector::Action Elector::on_checked(const Result<nlohmann::json>& lease, Now now) {
  if (!lease) return on_failed_renewal(lease.error(), now);
  if (leading_ && may_be_holder_) return renew(now);
  leading_ = false;
  return try_acquire(now);
}

/// Stops leading when the Lease's resourceVersion has gone back, and tries to write restored_annotation. The write has
/// that old version as its precondition. After a restore of etcd it succeeds; if an API server only lags, it conflicts.
Elector::Action Elector::on_restore(Now now) {
  leading_ = false;
  // In State::acquiring, a write has just returned. Even if that write failed, pause and read before the next one.
  if (record_.must_annotate() && state_ != State::acquiring)
    return write(State::acquiring, "annotate", record_.annotate(now.server), now);
  return wait(State::waiting, now.mono + settings_.retry_period);
}

Elector::Action Elector::on_checked_before_release(const Result<nlohmann::json>& lease, Now now) {
  return lease && may_be_holder_ ? release(now) : finish();
}

Elector::Action Elector::on_released(const Result<nlohmann::json>& lease, Now now) {
  const bool conflict = !lease && lease.error().code == Errc::conflict;
  if (!conflict || release_conflicted_) return finish();
  release_conflicted_ = true;
  return read(State::checking_before_release, now);
}

Elector::Action Elector::try_acquire(Now now) {
  const MonoTime free_at = record_.free_at();
  if (record_.holder().empty() || record_.is_ours() || now.mono >= free_at) {
    return write(State::acquiring, "acquire", record_.take_over(now.server), now);
  }
  const MonoTime next_poll = now.mono + std::min(settings_.poll_period, settings_.retry_period);
  return wait(State::waiting, std::min(next_poll, free_at));
}

Elector::Action Elector::lead(Now now) {
  renewal_sent_at_ = last_sent_at_;
  leading_ = now.mono < deadline();
  if (!leading_) return read(State::reading, now);  // the response came after the deadline
  return wait(State::leading, std::max(now.mono, last_sent_at_ + settings_.retry_period));
}

Elector::Action Elector::step_down(Now now) {
  leading_ = false;
  return read(State::reading, now);
}

/// After a failed renewal this process still leads until its deadline, unless the Lease was deleted.
Elector::Action Elector::on_failed_renewal(const Error& error, Now now) {
  if (!leading_ || error.code == Errc::not_found) return step_down(now);
  // Retry a 429 soon: it costs the server little, and API Priority and Fairness may admit the next attempt.
  if (error.code == Errc::too_many_requests)
    return wait(State::leading, std::min(now.mono + settings_.retry_period / 2, deadline()));
  // Shorten the pause if necessary, so that one more attempt fits before the deadline.
  const MonoTime last_try = deadline() - settings_.retry_period;
  const MonoTime latest_wake_up = now.mono < last_try ? last_try : deadline();
  return wait(State::leading, std::min(now.mono + pause_after(error), latest_wake_up));
}

Elector::Action Elector::renew(Now now) {
  return write(State::renewing, "renew", record_.renew(now.server), now);
}

Elector::Action Elector::release(Now now) {
  return write(State::releasing, "release", record_.release(now.server), now);
}

Elector::Action Elector::read(State next, Now now) {
  verb_ = "get";
  return send(next, record_.get(), now);
}

Elector::Action Elector::write(State next, std::string verb, Request request, Now now) {
  verb_ = std::move(verb);
  may_be_holder_ = true;
  return send(next, std::move(request), now);
}

Elector::Action Elector::send(State next, Request request, Now now) {
  state_ = next;
  last_sent_at_ = now.mono;
  // A leader waits for the response only until its deadline, when it must stop leading. A shutdown waits only briefly.
  MonoTime until = now.mono + settings_.renew_deadline;
  if (leading_) until = deadline();
  if (next == State::checking_before_release || next == State::releasing) until = now.mono + settings_.retry_period;
  return Send{std::move(request), until};
}

Elector::Action Elector::wait(State next, MonoTime until) {
  state_ = next;
  return Wait{until};
}

Elector::Action Elector::finish() {
  state_ = State::done;
  return Done{};
}

Duration Elector::pause_after(const Error& error) const {
  return std::max(settings_.retry_period, std::min(requested_pause(error.retry_after_s), max_retry_pause));
}

}  // namespace konductor::kube

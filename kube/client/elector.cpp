#include "kube/client/elector.hpp"

#include "kube/client/retry.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <variant>

namespace konductor::kube {
namespace {

/// An overloaded server may ask for a longer pause than the leader has left. A leader that waited so long would lose
/// its lock.
constexpr Duration longest_pause = std::chrono::seconds{2};

bool is_shutting_down(Elector::State state) {
  return state == Elector::State::recalling || state == Elector::State::releasing || state == Elector::State::done;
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
  const Result<nlohmann::json> record = take_answer(event.answer, now.mono);
  const bool is_halted = restore() != Restore::none && !is_shutting_down(state_);
  if (is_halted && (record || state_ == State::acquiring)) return on_restore(now);
  switch (state_) {
    case State::reading: return on_read(record, now);
    case State::acquiring: return on_acquired(record, now);
    case State::renewing: return on_renewed(record, now);
    case State::checking: return on_checked(record, now);
    case State::recalling: return on_recalled(record, now);
    case State::releasing: return on_released(record, now);
    case State::done: return Done{};
    case State::start:
    case State::waiting:
    case State::leading: break;
  }
  // The driver broke its contract, so only a new GET shows the state of the Lease.
  return read(leading_ ? State::checking : State::reading, now);
}

Elector::Action Elector::on(const WaitOver&, Now now) {
  if (state_ == State::done) return Done{};
  return leading_ ? renew(now) : read(State::reading, now);
}

Elector::Action Elector::on(const Shutdown&, Now now) {
  leading_ = false;
  if (is_shutting_down(state_) || !perhaps_ours_) return finish();
  // The server may have executed the abandoned request.
  return state_ == State::leading ? release(now) : read(State::recalling, now);
}

/// Returns the Lease from an answer, after noting it in record_. Otherwise returns the Error, after noting it in
/// problem_.
Result<nlohmann::json> Elector::take_answer(const Result<Response>& answer, MonoTime now) {
  const std::string doing = record_.doing(doing_);
  if (!answer) {
    Error error = answer.error();
    error.detail = doing + ": " + error.detail;
    problem_ = error.detail;
    return error;
  }
  Result<nlohmann::json> record = classify(*answer, doing);
  if (record && text_at(*record, "metadata.resourceVersion").empty()) {
    record = Error{Errc::protocol_violation, doing + ": the answer has no resourceVersion"};
  }
  if (record) {
    problem_.clear();
    record_.observe(*record, now);
    perhaps_ours_ = record_.is_ours();
    return record;
  }
  const Errc code = record.error().code;
  const bool missing = code == Errc::not_found;
  // If the Lease does not exist, it is created next. Only a failure of that is a problem.
  if (missing && doing_ != "create") return record;
  const bool expected = code == Errc::conflict || code == Errc::already_exists;
  problem_ = expected ? std::string{} : record.error().detail;
  if (missing) problem_ += "; create that namespace, or choose another for the lock";
  return record;
}

Elector::Action Elector::on_read(const Result<nlohmann::json>& record, Now now) {
  if (record) return contend(now);
  if (record.error().code != Errc::not_found) return wait(State::waiting, now.mono + pause_after(record.error()));
  return write(State::acquiring, "create", record_.create(now.server), now);
}

Elector::Action Elector::on_acquired(const Result<nlohmann::json>& record, Now now) {
  if (record && perhaps_ours_) return lead(now);
  if (record) return contend(now);
  const Errc code = record.error().code;
  if (code == Errc::conflict || code == Errc::already_exists) return read(State::reading, now);
  return wait(State::waiting, now.mono + pause_after(record.error()));
}

Elector::Action Elector::on_renewed(const Result<nlohmann::json>& record, Now now) {
  if (record && perhaps_ours_) return lead(now);
  if (record) return step_down(now);
  if (record.error().code == Errc::conflict && leading_) return read(State::checking, now);
  return on_failed_renewal(record.error(), now);
}

Elector::Action Elector::on_checked(const Result<nlohmann::json>& record, Now now) {
  if (!record) return on_failed_renewal(record.error(), now);
  if (leading_ && perhaps_ours_) return renew(now);
  leading_ = false;
  return contend(now);
}

/// The annotation is written with the older resourceVersion as its precondition. So it is stored only if etcd really
/// has this version, and never because an API server lags.
Elector::Action Elector::on_restore(Now now) {
  leading_ = false;
  if (record_.must_annotate() && state_ != State::acquiring)
    return write(State::acquiring, "annotate", record_.annotate(now.server), now);
  return wait(State::waiting, now.mono + settings_.retry_period);
}

Elector::Action Elector::on_recalled(const Result<nlohmann::json>& record, Now now) {
  return record && perhaps_ours_ ? release(now) : finish();
}

Elector::Action Elector::on_released(const Result<nlohmann::json>& record, Now now) {
  const bool conflict = !record && record.error().code == Errc::conflict;
  return conflict && !std::exchange(recalled_, true) ? read(State::recalling, now) : finish();
}

/// Takes over the Lease if it is free. Otherwise waits until it may be free.
Elector::Action Elector::contend(Now now) {
  const MonoTime free_at = record_.free_at();
  if (record_.holder().empty() || record_.is_ours() || now.mono >= free_at) {
    return write(State::acquiring, "acquire", record_.take_over(now.server), now);
  }
  return wait(State::waiting, std::min(now.mono + std::min(settings_.look_period, settings_.retry_period), free_at));
}

Elector::Action Elector::lead(Now now) {
  renewed_ = sent_;
  leading_ = now.mono < deadline();
  if (!leading_) return read(State::reading, now);
  return wait(State::leading, std::max(now.mono, sent_ + settings_.retry_period));
}

Elector::Action Elector::step_down(Now now) {
  leading_ = false;
  return read(State::reading, now);
}

/// After a failed renewal this process still leads until its deadline, unless the Lease was deleted.
Elector::Action Elector::on_failed_renewal(const Error& error, Now now) {
  if (!leading_ || error.code == Errc::not_found) return step_down(now);
  // A refusal costs the server little, and a seat may be free at any moment.
  if (error.code == Errc::too_many_requests)
    return wait(State::leading, std::min(now.mono + settings_.retry_period / 2, deadline()));
  const MonoTime last_try = deadline() - settings_.retry_period;
  return wait(State::leading, std::min(now.mono + pause_after(error), now.mono < last_try ? last_try : deadline()));
}

Elector::Action Elector::renew(Now now) {
  return write(State::renewing, "renew", record_.renew(now.server), now);
}

Elector::Action Elector::release(Now now) {
  return write(State::releasing, "release", record_.release(now.server), now);
}

Elector::Action Elector::read(State next, Now now) {
  doing_ = "get";
  return send(next, record_.get(), now);
}

Elector::Action Elector::write(State next, std::string verb, Request request, Now now) {
  doing_ = std::move(verb);
  perhaps_ours_ = true;
  return send(next, std::move(request), now);
}

Elector::Action Elector::send(State next, Request request, Now now) {
  state_ = next;
  sent_ = now.mono;
  MonoTime until = now.mono + settings_.renew_deadline;
  if (leading_) until = deadline();
  if (next == State::recalling || next == State::releasing) until = now.mono + settings_.retry_period;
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
  return std::max(settings_.retry_period, std::min(requested_pause(error.retry_after_s), longest_pause));
}

}  // namespace konductor::kube

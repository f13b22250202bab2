#include "operator/history/recorder.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

namespace konductor::engine {

using core::HistoryEvent;

void Recorder::put(const core::Claim& claim, kube::WallTime now) {
  if (!is_on_) return;
  const auto [at, is_new] = claims_.try_emplace(claim.metadata.uid);
  Followed& known = at->second;
  if (is_new) {
    core::append_fields(known.members, core::identity_line(claim, kind_));
    known.members.shrink_to_fit();
    known.units = claim.spec.units;
    known.requested = kube::WallTime{kube::Duration{claim.spec.requested_at}};
  }
  const core::Phase phase = claim.status.phase;
  if (known.stage == Stage::ended || phase == core::Phase::pending) return;
  if (known.stage == Stage::waits) take_grant(known, claim);
  if (core::is_terminal(phase)) {
    // Consumed units have no end, unless their owner gives them back.
    if (known.stage != Stage::consumed || phase == core::Phase::finished)
      add(HistoryEvent::ended, known, {.end = std::string(to_string(phase)), .reason = claim.status.reason}, now);
    known.stage = Stage::ended;
    known.members = std::string();
    return;
  }
  if (phase == core::Phase::revoking) known.asked_back = claim.status.reason;
  if (known.stage != Stage::waits) return;
  if (!known.granted) known.granted = now;
  known.stage = claim.is_used_up() ? Stage::consumed : Stage::holds;
  add(claim.is_used_up() ? HistoryEvent::consumed : HistoryEvent::granted, known, {}, now);
}

void Recorder::lose(const std::string& uid, kube::WallTime now) {
  const auto found = claims_.find(uid);
  if (found != claims_.end() && !found->second.lost) found->second.lost = now;
}

void Recorder::remove(const core::Claim& claim, kube::WallTime now) {
  const auto found = claims_.find(claim.metadata.uid);
  if (found == claims_.end()) return;
  const kube::WallTime at = found->second.lost.value_or(now);
  put(claim, at);
  end_deleted(found->second, at);
  claims_.erase(found);
}

void Recorder::end_list() {
  std::erase_if(claims_, [this](const auto& one) {
    if (one.second.lost) end_deleted(one.second, *one.second.lost);
    return one.second.lost.has_value();
  });
  has_claims_ = true;
}

void Recorder::take_grant(Followed& known, const core::Claim& claim) const {
  core::HistoryLine terms;
  core::add_terms(terms, claim, kind_);
  known.units = terms.units;
  known.granted = terms.granted_at;
  core::append_fields(known.members, {.item = std::move(terms.item), .token = terms.token});
}

void Recorder::add(HistoryEvent event, const Followed& known, core::HistoryLine rest, kube::WallTime at) {
  if (!has_claims_) return;
  rest.units = known.units;
  rest.requested_at = known.requested;
  rest.granted_at = known.granted;
  std::string members = known.members;
  core::append_fields(members, rest);
  core::append_durations(members, rest, at, event == HistoryEvent::ended);
  entries_.push_back({event, at, std::move(members)});
}

void Recorder::end_deleted(const Followed& known, kube::WallTime at) {
  if (known.stage == Stage::holds)
    add(HistoryEvent::ended, known, {.end = core::end_released, .reason = known.asked_back}, at);
  // A claim that is only counted is also deleted after it was served.
  if (known.stage == Stage::waits && kind_.mode == core::Mode::granted)
    add(HistoryEvent::ended, known, {.end = core::end_withdrawn}, at);
}

void Recorder::on_primitive(const kube::ViewEvent& event, kube::WallTime now) {
  if (!is_on_ || kind_.wait.open_phase.empty()) return;
  switch (event.kind) {
    case kube::ViewEvent::Kind::begin:
      for (auto& [uid, known] : primitives_) known.is_listed = false;
      break;
    case kube::ViewEvent::Kind::apply: put_primitive(*event.object, now); break;
    case kube::ViewEvent::Kind::remove: primitives_.erase(kube::text_at(*event.object, "metadata.uid")); break;
    case kube::ViewEvent::Kind::synced:
      std::erase_if(primitives_, [](const auto& one) { return !one.second.is_listed; });
      has_primitives_ = true;
      break;
    case kube::ViewEvent::Kind::progress:
    case kube::ViewEvent::Kind::failed: break;
  }
}

void Recorder::put_primitive(const nlohmann::json& object, kube::WallTime now) {
  using Verdict = core::WaitVerdict::Kind;
  const std::string& uid = kube::text_at(object, "metadata.uid");
  Awaited& known = primitives_[uid];
  known.is_listed = true;
  if (core::has_stale_phase(object, kind_.wait)) return;
  const core::WaitVerdict verdict = core::wait_verdict(object, kind_.wait, std::nullopt);
  const bool has_rounds = core::has_rounds(object, kind_.wait);
  const auto round = has_rounds ? kube::integer_at(object, "status." + kind_.wait.served_round_field).value_or(0) : 0;
  const Awaited before = std::exchange(known, {verdict.kind, round});
  if (!has_primitives_) return;
  const auto note = [&](HistoryEvent event, const std::string& detail, std::int64_t of_round) {
    const auto name = kube::text_at(object, "metadata.namespace") + "/" + kube::text_at(object, "metadata.name");
    entries_.push_back({event, now, {}});
    core::append_fields(entries_.back().members, {.object = name, .uid = uid, .detail = detail, .round = of_round});
  };
  if (round > before.round) note(HistoryEvent::opened, {}, round);
  if (verdict.kind == before.verdict) return;
  if (verdict.kind == Verdict::failed) return note(HistoryEvent::failed, verdict.message, 0);
  // The phase of an object with rounds is about the present round, and ends no wait.
  if (!has_rounds)
    note(verdict.kind == Verdict::served ? HistoryEvent::opened : HistoryEvent::closed, verdict.message, 0);
}

}  // namespace konductor::engine

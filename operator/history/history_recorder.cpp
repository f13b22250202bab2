#include "operator/history/history_recorder.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

// A claim's Stage only moves forward, from `waits` to `holds` or `consumed`, and then to `ended`. A claim may skip a
// stage, and each move adds at most one entry.
namespace konductor::engine {

using core::HistoryEvent;

void HistoryRecorder::put(const core::Claim& claim, kube::WallTime now) {
  if (!enabled_) return;
  const auto [at, is_new] = claims_.try_emplace(claim.metadata.uid);
  TrackedClaim& known = at->second;
  if (is_new) {
    core::append_fields(known.fields, core::identity_line(claim, kind_));
    known.fields.shrink_to_fit();
    known.units = claim.spec.units;
    known.requested = kube::WallTime{kube::Duration{claim.spec.requested_at}};
  }
  const core::Phase phase = claim.status.phase;
  if (known.stage == Stage::ended || phase == core::Phase::pending) return;
  if (known.stage == Stage::waits) read_grant(known, claim);
  if (!claim.spec.outcome.empty()) known.result = core::reported_result(claim);
  if (core::is_terminal(phase)) {
    // A consumed grant gets no entry for its end, unless its owner returns the units.
    if (known.stage != Stage::consumed || phase == core::Phase::finished)
      known.end = std::make_unique<End>(phase, claim.status.reason, now);
    known.stage = Stage::ended;
    if (!known.awaits_result) add_end(known);
    return;
  }
  // A holder that is asked to leave may then delete its claim.
  if (phase == core::Phase::revoking) known.revocation_reason = claim.status.reason;
  if (known.stage != Stage::waits) return;
  if (!known.granted) known.granted = now;
  known.stage = claim.is_used_up() ? Stage::consumed : Stage::holds;
  add(claim.is_used_up() ? HistoryEvent::consumed : HistoryEvent::granted, known, {}, now);
}

void HistoryRecorder::await_result(const std::string& uid) {
  if (const auto found = claims_.find(uid); found != claims_.end()) found->second.awaits_result = true;
}

void HistoryRecorder::set_result(const std::string& uid, core::WorkResult result) {
  const auto found = claims_.find(uid);
  if (found == claims_.end()) return;
  found->second.result = result;
  found->second.awaits_result = false;
  if (found->second.stage == Stage::ended) add_end(found->second);
}

void HistoryRecorder::add_end(TrackedClaim& known) {
  if (const auto end = std::move(known.end))
    add(HistoryEvent::ended, known, {.end = std::string(to_string(end->phase)), .reason = end->reason}, end->at);
  known.fields = std::string();  // no further entry needs them
}

void HistoryRecorder::mark_gone(const std::string& uid, kube::WallTime now) {
  const auto found = claims_.find(uid);
  if (found != claims_.end() && !found->second.gone_at) found->second.gone_at = now;
}

void HistoryRecorder::remove(const core::Claim& claim, kube::WallTime now, core::WorkResult result) {
  const auto found = claims_.find(claim.metadata.uid);
  if (found == claims_.end()) return;
  const kube::WallTime at = found->second.gone_at.value_or(now);
  put(claim, at);  // the last state may show a grant or an end that has no entry yet
  if (result != core::WorkResult::unknown) found->second.result = result;
  end_deleted(found->second, at);
  claims_.erase(found);
}

/// After a list, the watch no longer shows the deletion of the claims that were marked as gone.
void HistoryRecorder::end_list() {
  for (auto& [uid, known] : claims_)
    if (known.gone_at) end_deleted(known, *known.gone_at);
  std::erase_if(claims_, [](const auto& item) { return item.second.gone_at.has_value(); });
  claims_listed_ = true;
}

/// A claim that ends without a grant has only its units.
void HistoryRecorder::read_grant(TrackedClaim& known, const core::Claim& claim) const {
  core::HistoryLine terms;
  core::add_terms(terms, claim, kind_);
  known.units = terms.units;
  known.granted = terms.granted_at;
  core::append_fields(known.fields, {.item = std::move(terms.item), .token = terms.token});
}

void HistoryRecorder::add(HistoryEvent event, const TrackedClaim& known, core::HistoryLine line, kube::WallTime at) {
  if (!claims_listed_) return;
  line.units = known.units;
  line.requested_at = known.requested;
  line.granted_at = known.granted;
  if (event == HistoryEvent::ended && known.result != core::WorkResult::unknown)
    line.outcome = to_outcome(known.result);
  std::string fields = known.fields;
  core::append_fields(fields, line);
  core::append_durations(fields, line, at, event == HistoryEvent::ended);
  entries_.push_back({event, at, std::move(fields)});
}

void HistoryRecorder::end_deleted(TrackedClaim& known, kube::WallTime at) {
  if (known.stage == Stage::ended) add_end(known);
  if (known.stage == Stage::holds)
    add(HistoryEvent::ended, known, {.end = core::end_released, .reason = known.revocation_reason}, at);
  // A counted claim is also deleted after a successful wait, so its deletion is no withdrawal.
  if (known.stage == Stage::waits && kind_.mode == core::Mode::granted)
    add(HistoryEvent::ended, known, {.end = core::end_withdrawn}, at);
}

void HistoryRecorder::on_primitive(const kube::ViewEvent& event, kube::WallTime now) {
  if (!enabled_ || kind_.wait.open_phase.empty()) return;
  switch (event.kind) {
    case kube::ViewEvent::Kind::begin:
      for (auto& [uid, known] : primitives_) known.is_listed = false;
      break;
    case kube::ViewEvent::Kind::apply: put_primitive(*event.object, now); break;
    case kube::ViewEvent::Kind::remove: primitives_.erase(kube::text_at(*event.object, "metadata.uid")); break;
    case kube::ViewEvent::Kind::synced:
      std::erase_if(primitives_, [](const auto& item) { return !item.second.is_listed; });
      primitives_listed_ = true;
      break;
    case kube::ViewEvent::Kind::progress:
    case kube::ViewEvent::Kind::failed: break;
  }
}

void HistoryRecorder::put_primitive(const nlohmann::json& object, kube::WallTime now) {
  using Verdict = core::WaitVerdict::Kind;
  const std::string& uid = kube::text_at(object, "metadata.uid");
  TrackedPrimitive& known = primitives_[uid];
  known.is_listed = true;
  if (core::has_stale_phase(object, kind_.wait)) return;  // the phase was computed for a previous spec
  const core::WaitVerdict verdict = core::wait_verdict(object, kind_.wait, /*round=*/std::nullopt);
  const bool has_rounds = core::has_rounds(object, kind_.wait);
  const auto round = has_rounds ? kube::integer_at(object, "status." + kind_.wait.served_round_field).value_or(0) : 0;
  const TrackedPrimitive before = std::exchange(known, {verdict.kind, round});
  if (!primitives_listed_) return;
  const auto add_entry = [&](HistoryEvent event, const std::string& detail, std::int64_t of_round) {
    const auto name = kube::text_at(object, "metadata.namespace") + "/" + kube::text_at(object, "metadata.name");
    entries_.push_back({event, now, {}});
    core::append_fields(entries_.back().fields, {.object = name, .uid = uid, .detail = detail, .round = of_round});
  };
  if (round > before.round) add_entry(HistoryEvent::opened, {}, round);
  if (verdict.kind == before.verdict) return;
  if (verdict.kind == Verdict::failed) return add_entry(HistoryEvent::failed, verdict.message, /*of_round=*/0);
  // If an object has rounds, its phase describes the current round and ends no wait.
  if (has_rounds) return;
  const auto change = verdict.kind == Verdict::served ? HistoryEvent::opened : HistoryEvent::closed;
  add_entry(change, verdict.message, /*of_round=*/0);
}

}  // namespace konductor::engine

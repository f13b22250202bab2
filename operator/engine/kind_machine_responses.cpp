#include "operator/engine/kind_machine_impl.hpp"
#include "operator/primitives/write_outcome.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>
#include <variant>

namespace konductor::engine {
namespace {

template <class... Cases>
struct Overloaded : Cases... {
  using Cases::operator()...;
};
template <class... Cases>
Overloaded(Cases...) -> Overloaded<Cases...>;

void note_outcome(core::ClaimNotes& notes, WriteOutcome outcome, const std::string& error) {
  const bool failed = outcome != WriteOutcome::stored && outcome != WriteOutcome::conflict;
  if (notes.ending && outcome == WriteOutcome::stored) notes.result.was_ended_here = true;
  notes.busy = false;
  notes.ending = false;
  notes.last_write.refused = outcome == WriteOutcome::refused;
  notes.last_write.error = failed ? std::optional(error) : std::nullopt;
  notes.last_write.conflict_rv.clear();
  if (outcome == WriteOutcome::stored) notes.last_write.retry = {};
  // ParticipantFinder sets `explained` when it sends the condition Participant. It must repeat a write that failed.
  if (outcome != WriteOutcome::stored) notes.participant.explained = false;
}

std::string namespace_of(const std::string& claim_key) {
  return claim_key.substr(0, claim_key.find('/'));
}

/// Returns whether the server refused only this object, so that other objects may still be written.
bool is_about_object(const Error& error) {
  return !is_retryable(error.code) && error.code != Errc::unauthorized && !kube::is_missing_permission(error);
}

}  // namespace

void KindMachine::Impl::on_response(std::uint64_t id, const Result<kube::Response>& response, kube::Now now) {
  const auto context = outbox_.finish_request(id, response, now.mono);
  if (!context) return;
  const auto cache = [this](const std::shared_ptr<const nlohmann::json>& primitive) {
    if (primitive) primitives_.put(primitive);
  };
  const auto on_change = [&](const core::ClaimView::Change& change) { on_claim_change(change, now); };
  const Overloaded dispatch{[&](const SentStatusWrite& sent) {
                              cache(status_.on_response(primitives_.entry(sent.primitive), sent, response, now));
                            },
                            [&](const SentReread& sent) { reader_.on_response(sent, response, now); },
                            [&](const SentAccessCheck& sent) {
                              cache(access_.on_response(primitives_.entry(sent.primitive), response, now));
                            },
                            [&](const SentPage& sent) { reader_.on_response(sent, response, on_change, now); },
                            [&](const SentClaimWrite& sent) { on_claim_write(sent, response, now); },
                            [&](const SentPodLookup& sent) {
                              enqueue_claims_of_pod(sent.pod_uid, now);
                              pod_checker_.on_lookup_response(sent, response, now);
                            },
                            [&](const SentNamespaceLookup&) { policy_->on_response(*context, response, now); },
                            [&](const SentParticipantLookup&) { policy_->on_response(*context, response, now); },
                            [&](const SentReplacementLookup&) { policy_->on_response(*context, response, now); },
                            [&](const SentLivenessCheck& sent) {
                              if (auto* known = claims_.known(sent.claim_key, sent.claim_uid))
                                pod_checker_.on_liveness_response(primitives_.entry(known->claim.spec.primitive),
                                                                  *known, sent, response, now);
                            },
                            [&](const SentEvent&) {
                              if (!response || response->status >= 300) ++journal_.counters.failed_events;
                            }};
  std::visit(dispatch, *context);
}

void KindMachine::Impl::on_claim_write(const SentClaimWrite& sent, const Result<kube::Response>& response,
                                       kube::Now now) {
  auto& entry = primitives_.entry(sent.primitive);
  entry.enqueue();
  const std::string verb = sent.removes ? "delete " : "patch ";
  const auto object = kube::parse_response(response, verb + kind_.claim.plural + " " + sent.claim_key);
  const auto outcome = outcome_of(object);
  if (sent.removes && (outcome == WriteOutcome::stored || outcome == WriteOutcome::gone))
    return on_claim_change(claims_.tombstone(sent.claim_key, sent.claim_uid), now);
  const auto retry_at = now.mono + settings_.retry_max;
  if (!sent.removes) {
    const bool allowed = object || is_about_object(object.error());
    const auto ns = namespace_of(sent.claim_key);
    const bool is_allowed_again =
        outbox_.forbidden_writes().on_result(ns, allowed ? nullptr : &object.error(), retry_at);
    if (is_allowed_again) primitives_.resync_namespace(ns);
  }
  auto* known = claims_.known(sent.claim_key, sent.claim_uid);
  if (known != nullptr) {
    note_outcome(known->notes, outcome, object ? std::string{} : object.error().detail);
    entry.had_failing_write = entry.had_failing_write || known->notes.last_write.fails_persistently();
    entry.due.add(*known, now.mono);
  }
  switch (outcome) {
    case WriteOutcome::stored:  // cache the result at once, before the watch shows it
      if (auto claim = fields_.parse_claim(*object, now.mono)) on_claim_change(claims_.overlay(std::move(*claim)), now);
      event_recorder_.publish(sent.announce, now);
      break;
    case WriteOutcome::gone: on_claim_change(claims_.tombstone(sent.claim_key, sent.claim_uid), now); break;
    case WriteOutcome::conflict:  // try again when the watch shows a newer version, or at `retry_at`
      ++journal_.counters.conflicts;
      if (known == nullptr) break;
      known->notes.last_write.conflict_rv = sent.resource_version;
      known->notes.last_write.retry.not_before = retry_at;
      break;
    case WriteOutcome::refused:
    case WriteOutcome::failed:
      if (known != nullptr) back_off_.after(known->notes.last_write.retry, object.error(), now);
      break;
  }
}

std::optional<std::string> KindMachine::Impl::find_missing_permission_for(const Entry& entry) const {
  if (entry.primitive && status_.missing_permission(entry)) return status_.missing_permission(entry);
  if (claims_.of(entry.name).empty()) return std::nullopt;
  return outbox_.forbidden_writes().message(entry.name.ns);
}

std::optional<std::string> KindMachine::Impl::find_missing_permission() const {
  if (!leading_) return std::nullopt;
  for (const auto& [name, entry] : primitives_.entries())
    if (auto refusal = find_missing_permission_for(entry)) return refusal;
  return std::nullopt;
}

std::set<kube::NamespacedName> KindMachine::Impl::unwritable(kube::MonoTime now) const {
  std::set<kube::NamespacedName> names;
  if (!leading_) return names;
  // If a kind only counts its claims, `last_write` also records failed lookups of participants. The primitive's
  // condition Ready reports those failures, so they do not count here.
  const auto is_refused = [this](const core::KnownClaim* known) {
    return kind_.mode == core::Mode::granted && known->notes.last_write.fails_persistently();
  };
  for (const auto& [name, entry] : primitives_.entries()) {
    const bool is_blocked =
        find_missing_permission_for(entry) || reader_.keeps_failing(entry, now) || entry.stall.has_fired();
    if (is_blocked) {
      names.insert(name);
    } else if (entry.had_failing_write) {
      const auto& open_claims = claims_.index(name).open_claims();
      if (std::ranges::any_of(open_claims, is_refused)) names.insert(name);
    }
  }
  return names;
}

std::set<kube::NamespacedName> KindMachine::unwritable(kube::MonoTime now) const {
  return impl_->unwritable(now);
}

}  // namespace konductor::engine

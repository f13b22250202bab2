#include "operator/engine/kind_machine_impl.hpp"
#include "operator/primitives/write_outcome.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>
#include <variant>

namespace konductor::engine {
namespace {

/// A visitor of a variant, made of lambdas.
template <class... Cases>
struct OneOf : Cases... {
  using Cases::operator()...;
};
template <class... Cases>
OneOf(Cases...) -> OneOf<Cases...>;

void note_outcome(core::ClaimNotes& notes, WriteOutcome outcome, const std::string& words) {
  const bool in_vain = outcome != WriteOutcome::stored && outcome != WriteOutcome::conflict;
  notes.busy = notes.ending = false;
  notes.last_write.refused = outcome == WriteOutcome::refused;
  notes.last_write.error = in_vain ? words : std::string{};
  notes.last_write.conflict_rv.clear();
  if (outcome == WriteOutcome::stored) notes.last_write.retry = {};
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

void KindMachine::Impl::on_response(std::uint64_t id, const Result<kube::Response>& answer, kube::Now now) {
  const auto about = outbox_.take_answered(id, answer, now.mono);
  if (!about) return;
  const auto put = [this](const std::shared_ptr<const nlohmann::json>& primitive) {
    if (primitive) primitives_.put(primitive);
  };
  const OneOf take{
      [&](const SentRecord& sent) { put(status_.on_response(primitives_.entry(sent.primitive), sent, answer, now)); },
      [&](const SentReread& sent) { reader_.on_response(sent, answer, now); },
      [&](const SentAccessCheck& sent) { put(access_.on_response(primitives_.entry(sent.primitive), answer, now)); },
      [&](const SentPage& sent) {
        reader_.on_response(sent, answer, [&](const core::ClaimView::Change& change) { note(change, now); }, now);
      },
      [&](const SentClaimWrite& sent) { on_claim_write(sent, answer, now); },
      [&](const SentPodQuestion& sent) {
        review_claims_of_pod(sent.pod_uid, now);
        checker_.on_pod_answer(sent, answer, now);
      },
      [&](const SentNamespaceQuestion&) { policy_->on_response(*about, answer, now); },
      [&](const SentParticipantQuestion&) { policy_->on_response(*about, answer, now); },
      [&](const SentHolderQuestion& sent) {
        if (auto* known = claims_.known(sent.claim_key, sent.claim_uid))
          checker_.on_holder_answer(primitives_.entry(known->claim.spec.primitive), *known, sent, answer, now);
      },
      [&](const SentEvent&) {
        if (!answer || answer->status >= 300) ++journal_.counters.failed_events;
      }};
  std::visit(take, *about);
}

void KindMachine::Impl::on_claim_write(const SentClaimWrite& about, const Result<kube::Response>& answer,
                                       kube::Now now) {
  auto& claims = claims_;
  auto& of = primitives_.entry(about.primitive);
  of.ask_for_turn();
  const std::string verb = about.removes ? "delete " : "patch ";
  const auto object = kube::parse_response(answer, verb + kind_.claim.plural + " " + about.claim_key);
  const auto outcome = outcome_of(object);
  if (about.removes && (outcome == WriteOutcome::stored || outcome == WriteOutcome::gone))
    return note(claims.tombstone(about.claim_key, about.claim_uid), now);
  const auto again = now.mono + settings_.retry_max;
  if (!about.removes) {
    const auto error = object.error();
    const bool allowed = object || is_about_object(error);
    const auto ns = namespace_of(about.claim_key);
    if (outbox_.writes_refused().learn(ns, allowed ? nullptr : &error, again)) primitives_.review_namespace(ns);
  }
  auto* known = claims.known(about.claim_key, about.claim_uid);
  if (known != nullptr) {
    note_outcome(known->notes, outcome, object ? std::string{} : object.error().detail);
    of.had_write_in_vain = of.had_write_in_vain || known->notes.last_write.fails_persistently();
    of.due.add(*known, now.mono);
  }
  switch (outcome) {
    case WriteOutcome::stored:
      if (auto claim = fields_.parse_claim(*object, now.mono)) note(claims.overlay(std::move(*claim)), now);
      announcer_.publish(about.announce, now);
      break;
    case WriteOutcome::gone: note(claims.tombstone(about.claim_key, about.claim_uid), now); break;
    case WriteOutcome::conflict:
      ++journal_.counters.conflicts;
      if (known == nullptr) break;
      known->notes.last_write.conflict_rv = about.resource_version;
      known->notes.last_write.retry.not_before = again;
      break;
    case WriteOutcome::refused:
    case WriteOutcome::failed:
      if (known != nullptr) back_off_.after(known->notes.last_write.retry, object.error(), now);
      break;
  }
}

/// Returns why the operator may not write the status of this primitive, or of its claims. Empty if it may.
std::string KindMachine::Impl::missing_right_for(const Entry& entry) const {
  if (entry.primitive && !status_.missing_permission(entry).empty()) return status_.missing_permission(entry);
  std::string refusal = outbox_.writes_refused().words(entry.name.ns);
  return refusal.empty() || claims_.of(entry.name).empty() ? std::string{} : std::move(refusal);
}

std::string KindMachine::Impl::missing_permission() const {
  if (!leading_) return {};
  for (const auto& [name, known] : primitives_.entries())
    if (auto why = missing_right_for(known); !why.empty()) return why;
  return {};
}

std::set<kube::NamespacedName> KindMachine::Impl::unwritable(kube::MonoTime now) const {
  std::set<kube::NamespacedName> names;
  if (!leading_) return names;
  // For claims that are only counted, `last_write` also tells of reads. The condition Ready reports those.
  const auto is_refused = [this](const core::KnownClaim* known) {
    return kind_.mode == core::Mode::granted && known->notes.last_write.fails_persistently();
  };
  for (const auto& [name, known] : primitives_.entries()) {
    if (!missing_right_for(known).empty() || reader_.keeps_failing(known, now) || known.stall.has_fired() ||
        (known.had_write_in_vain && std::ranges::any_of(claims_.index(name).open_claims(), is_refused)))
      names.insert(name);
  }
  return names;
}

std::set<kube::NamespacedName> KindMachine::unwritable(kube::MonoTime now) const {
  return impl_->unwritable(now);
}

}  // namespace konductor::engine

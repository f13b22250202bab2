#include "operator/primitives/outbox.hpp"

#include "kube/client/concurrency_limit.hpp"
#include "kube/client/retry.hpp"

#include <algorithm>
#include <utility>

namespace konductor::engine {
namespace {

constexpr std::size_t most_events = 8;
constexpr int too_many_requests = 429;
constexpr auto longest_pause = std::chrono::seconds{2};

/// Returns whether the request counts towards the limit of Urgency::end.
bool counts_as_end(const InFlight& about) {
  if (const auto* write = std::get_if<SentClaimWrite>(&about)) return write->ends;
  return std::holds_alternative<SentPodQuestion>(about) || std::holds_alternative<SentParticipantQuestion>(about);
}

}  // namespace

Outbox::Outbox(std::uint32_t parallel, core::Mode mode) : parallel_(std::max(1U, parallel)), mode_(mode) {}

void Outbox::begin_round(kube::MonoTime now, std::optional<kube::MonoTime> ends_first_until) {
  if (paused_until_ && now >= *paused_until_) paused_until_.reset();
  // Counted claims all wait for one write of their primitive, so requests that end claims never come before it.
  ends_first_until_ = mode_ == core::Mode::granted ? ends_first_until : std::nullopt;
}

std::optional<InFlight> Outbox::take_answered(std::uint64_t id, const Result<kube::Response>& answer,
                                              kube::MonoTime now) {
  auto found = in_flight_.extract(id);
  if (found.empty()) return std::nullopt;
  InFlight about = std::move(found.mapped());
  if (counts_as_end(about)) --ends_;
  if (answer && answer->status == too_many_requests) ++throttled_;
  if (std::holds_alternative<SentEvent>(about)) {
    --events_;
  } else {
    respect_pause(answer, now);
  }
  return about;
}

/// An overloaded server would refuse other requests too, so all of them wait. But they do not wait long. The 429 may
/// come from a proxy that refuses only this object, each time it is sent again.
void Outbox::respect_pause(const Result<kube::Response>& answer, kube::MonoTime now) {
  if (!answer || !kube::is_overload(*answer) || answer->retry_after_s <= 0) return;
  const auto until = now + std::min<kube::Duration>(kube::requested_pause(answer->retry_after_s), longest_pause);
  paused_until_ = std::max(paused_until_.value_or(until), until);
}

/// Many claims may end while many others can be granted. If a holder is gone, its claim holds until its end is written.
/// A new leader finds all claims that became due while there was no leader, so at first their ends may take all the
/// room. Later, ends may only take a share of it. If more of them are still unanswered, for example because a webhook
/// hangs, they take no room from other requests.
bool Outbox::has_room(Urgency urgency) const noexcept {
  const std::size_t share = parallel_ - parallel_ / 4;
  const std::size_t overdue = ends_first_until_ || ends_ <= share ? 0 : ends_ - share;
  const std::size_t busy = in_flight_.size() - overdue;
  const std::size_t half = std::max<std::size_t>(1, parallel_ / 2);
  switch (urgency) {
    case Urgency::grant: return busy < parallel_;
    case Urgency::end: return busy < parallel_ && ends_ < (ends_first_until_ ? parallel_ : share);
    case Urgency::tidy: return busy < half;
    case Urgency::best_effort: return events_ < most_events && in_flight_.size() < half && !paused_until_;
  }
  return false;
}

Attempt Outbox::try_send(Urgency urgency, const std::function<Draft()>& compose) {
  if (!has_room(urgency)) return {Attempt::Result::no_room, urgency, more_room_at()};
  auto draft = compose();
  send(std::move(draft.about), std::move(draft.request));
  return {};
}

Attempt Outbox::try_write(core::KnownClaim& known, Urgency urgency, const std::function<ClaimWrite()>& compose,
                          kube::MonoTime now) {
  const auto& ns = known.claim.metadata.name.ns;
  if (const auto at = known.next_request(); now < at) return {Attempt::Result::not_before, urgency, at};
  if (!writes_refused_.may_send(ns, now))
    return {Attempt::Result::not_before, urgency, writes_refused_.ask_again(ns, now)};
  if (!has_room(urgency)) return {Attempt::Result::no_room, urgency, more_room_at()};
  writes_refused_.begin_attempt(ns);
  write(known, false, compose());
  return {};
}

Attempt Outbox::try_remove(core::KnownClaim& known, const std::function<kube::Request()>& compose, kube::MonoTime now) {
  if (const auto at = known.next_request(); now < at) return {Attempt::Result::not_before, Urgency::tidy, at};
  if (!has_room(Urgency::tidy)) return {Attempt::Result::no_room, Urgency::tidy, more_room_at()};
  write(known, true, {compose(), true});
  return {};
}

void Outbox::write(core::KnownClaim& known, bool removes, ClaimWrite write) {
  const core::Claim& claim = known.claim;
  known.notes.busy = true;
  known.notes.ending = write.ending;
  // If claims are only counted, one write serves them all. Other writes must leave room for it.
  const bool ends = !removes && (write.ending || core::holds(claim.status.phase) || mode_ != core::Mode::granted);
  send(SentClaimWrite{.primitive = claim.spec.primitive,
                      .claim_key = claim.metadata.key,
                      .claim_uid = claim.metadata.uid,
                      .resource_version = claim.metadata.resource_version,
                      .removes = removes,
                      .ends = ends,
                      .announce = std::move(write.announce)},
       std::move(write.request));
}

void Outbox::send(InFlight about, kube::Request request) {
  if (counts_as_end(about)) ++ends_;
  if (std::holds_alternative<SentEvent>(about)) ++events_;
  const auto id = next_id_++;
  out_.push_back({id, std::move(request)});
  in_flight_.emplace(id, std::move(about));
}

}  // namespace konductor::engine

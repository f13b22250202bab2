#include "operator/primitives/outbox.hpp"

#include "kube/client/concurrency_limit.hpp"
#include "kube/client/retry.hpp"

#include <algorithm>

namespace konductor::engine {
namespace {

constexpr std::size_t max_events_in_flight = 8;
constexpr int too_many_requests = 429;
constexpr auto max_pause = std::chrono::seconds{2};

bool counts_as_end(const InFlight& context) {
  if (const auto* write = std::get_if<SentClaimWrite>(&context)) return write->ends;
  return std::holds_alternative<SentPodLookup>(context) || std::holds_alternative<SentParticipantLookup>(context) ||
         std::holds_alternative<SentReplacementLookup>(context);
}

}  // namespace

Outbox::Outbox(std::uint32_t parallel, core::Mode mode) : parallel_(std::max(1U, parallel)), mode_(mode) {}

void Outbox::begin_round(kube::MonoTime now, std::optional<kube::MonoTime> ends_first_until) {
  if (paused_until_ && now >= *paused_until_) paused_until_.reset();
  // Kinds without grants serve all claims by one write of the primitive, so that write always keeps its slots.
  ends_first_until_ = mode_ == core::Mode::granted ? ends_first_until : std::nullopt;
}

std::optional<InFlight> Outbox::finish_request(std::uint64_t id, const Result<kube::Response>& response,
                                               kube::MonoTime now) {
  auto found = in_flight_.extract(id);
  if (found.empty()) return std::nullopt;
  InFlight context = std::move(found.mapped());
  if (counts_as_end(context)) --ends_;
  if (response && response->status == too_many_requests) ++throttled_;
  // Events are only informative, so a Retry-After for an Event does not pause the other requests.
  if (std::holds_alternative<SentEvent>(context)) {
    --events_;
  } else {
    respect_pause(response, now);
  }
  return context;
}

/// An overloaded server would refuse other requests too, so all requests pause. The pause is short, because the 429 may
/// come from a proxy that always refuses only this object.
void Outbox::respect_pause(const Result<kube::Response>& response, kube::MonoTime now) {
  if (!response || !kube::is_overload(*response) || response->retry_after_s <= 0) return;
  const auto until = now + std::min<kube::Duration>(kube::requested_pause(response->retry_after_s), max_pause);
  paused_until_ = std::max(paused_until_.value_or(until), until);
}

/// Requests that end claims get three quarters of the slots, so that they cannot block grants. A new leader gives them
/// all slots at first, to free the claims that expired without a leader.
///
/// Example with 16 slots: `end_share` is 12. A new leader has `max_ends` 16, and sends 16 expiries, which hang. When
/// `ends_first_until_` is cleared, `max_ends` falls to 12, `excess_ends` is 4, and `busy` is 12. So 4 grants can be
/// sent, although 20 requests are then in flight. The next expiry waits until fewer than 12 expiries are in flight.
bool Outbox::has_free_slot(Priority priority) const noexcept {
  const std::size_t end_share = parallel_ - parallel_ / 4;
  // More requests than `end_share` may be ending claims, for example those that a new leader has sent at first.
  // These excess requests may hang in a webhook, so they do not count as busy slots.
  const bool has_excess = !ends_first_until_ && ends_ > end_share;
  const std::size_t excess_ends = has_excess ? ends_ - end_share : 0;
  const std::size_t busy = in_flight_.size() - excess_ends;
  const std::size_t max_ends = ends_first_until_ ? parallel_ : end_share;
  const std::size_t half = std::max<std::size_t>(1, parallel_ / 2);
  switch (priority) {
    case Priority::grant: return busy < parallel_;
    case Priority::end: return busy < parallel_ && ends_ < max_ends;
    case Priority::cleanup: return busy < half;
    case Priority::best_effort: return events_ < max_events_in_flight && in_flight_.size() < half && !paused_until_;
  }
  return false;
}

Attempt Outbox::try_send(Priority priority, const std::function<Draft()>& compose) {
  if (!has_free_slot(priority)) return {Attempt::Result::no_free_slot, priority, more_slots_at()};
  auto draft = compose();
  send(std::move(draft.context), std::move(draft.request));
  return {};
}

Attempt Outbox::try_write(core::KnownClaim& known, Priority priority, const std::function<ClaimWrite()>& compose,
                          kube::MonoTime now) {
  const auto& ns = known.claim.metadata.name.ns;
  if (const auto at = known.next_request(); now < at) return {Attempt::Result::not_before, priority, at};
  if (!forbidden_writes_.may_send(ns, now))
    return {Attempt::Result::not_before, priority, forbidden_writes_.next_probe(ns, now)};
  if (!has_free_slot(priority)) return {Attempt::Result::no_free_slot, priority, more_slots_at()};
  forbidden_writes_.begin_attempt(ns);
  write(known, /*removes=*/false, compose());
  return {};
}

Attempt Outbox::try_remove(core::KnownClaim& known, const std::function<kube::Request()>& compose, kube::MonoTime now,
                           Priority priority) {
  if (const auto at = known.next_request(); now < at) return {Attempt::Result::not_before, priority, at};
  if (!has_free_slot(priority)) return {Attempt::Result::no_free_slot, priority, more_slots_at()};
  write(known, /*removes=*/true, {compose(), /*ending=*/true});
  return {};
}

void Outbox::write(core::KnownClaim& known, bool removes, ClaimWrite write) {
  const core::Claim& claim = known.claim;
  known.notes.busy = true;
  known.notes.ending = write.ending;
  // The limit of Priority::end also covers a write on a holder, such as a request to leave. In a kind without grants it
  // covers every write of a claim, to leave slots for the write of the primitive. A delete is exempt, because
  // The deletion of a claim that has ended has the stricter limit of Priority::cleanup.
  const bool uses_end_slot =
      removes ? claim.awaits_record() : write.ending || core::holds(claim.status.phase) || mode_ != core::Mode::granted;
  send(SentClaimWrite{.primitive = claim.spec.primitive,
                      .claim_key = claim.metadata.key,
                      .claim_uid = claim.metadata.uid,
                      .resource_version = claim.metadata.resource_version,
                      .removes = removes,
                      .ends = uses_end_slot,
                      .announce = std::move(write.announce)},
       std::move(write.request));
}

void Outbox::send(InFlight context, kube::Request request) {
  if (counts_as_end(context)) ++ends_;
  if (std::holds_alternative<SentEvent>(context)) ++events_;
  const auto id = next_id_++;
  out_.push_back({id, std::move(request)});
  in_flight_.emplace(id, std::move(context));
}

}  // namespace konductor::engine

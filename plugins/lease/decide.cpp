#include "lease/decide.hpp"

#include "order/line.hpp"

#include <algorithm>
#include <ranges>

// One decision of a Lease has these steps:
// 1. note_hand_over() updates the hand-overs in the state.
// 2. queue_order() sorts the waiting claims, and applies the hand-overs to that order.
// 3. If a claim holds the lease, revocation_of() says whether the operator asks it to leave. Otherwise the first claim
//    of the queue is granted.
//
// The state keeps a HandOver, because the claim of the holder that hands over is soon gone.
namespace konductor::lease {
namespace {

using Queue = std::vector<std::size_t>;  // indices of waiting claims, in the order in which they are served

bool holds(const ClaimIn& claim) {
  return claim.request.holds;
}

std::optional<std::string> namespace_of(const ClaimIn& claim) {
  return claim.request.ns.empty() ? std::nullopt : std::optional<std::string>(claim.request.ns);
}

/// Returns whether the claim will still wait after this decision. The host denies claims with `no_wait` then, so no
/// holder leaves for them.
bool keeps_waiting(const ClaimIn& claim) {
  return !claim.request.holds && !claim.request.no_wait;
}

/// Records the holder's hand-over, and drops those whose passing claims are all gone. `giver` is the claim that holds
/// the lease now, or null.
///
/// `until` is the newest creation time among the giver's claim and the waiting claims. It has two uses: claims that are
/// newer do not pass, and it tells whether an entry was made for the giver's current claim or for an earlier one.
void note_hand_over(std::vector<HandOver>& known, std::span<const ClaimIn> claims, const ClaimIn* giver) {
  if (giver != nullptr && !giver->successor.empty()) {
    const auto is_same = [&](const HandOver& hand_over) { return hand_over.is_from(*giver); };
    // An entry from before the giver's claim was created belongs to an earlier claim, and is replaced.
    const auto is_noted = [&](const HandOver& hand_over) {
      return is_same(hand_over) && hand_over.to == giver->successor && hand_over.until >= giver->request.created;
    };
    if (std::ranges::none_of(known, is_noted)) {
      std::erase_if(known, is_same);
      std::int64_t until = giver->request.created;
      for (const ClaimIn& claim : claims) until = std::max(until, keeps_waiting(claim) ? claim.request.created : 0);
      known.push_back(
          {.from = std::string(giver->holder), .to = giver->successor, .until = until, .ns = namespace_of(*giver)});
    }
  }
  std::erase_if(known, [&](const HandOver& hand_over) {
    return std::ranges::none_of(claims, [&](const ClaimIn& claim) { return hand_over.lets_pass(claim); });
  });
  // A call adds at most one entry, so it is enough to drop the oldest.
  if (known.size() > max_hand_overs) known.erase(known.begin());
}

Queue queue_order(const Spec& spec, std::span<const HandOver> hand_overs, std::span<const ClaimIn> claims,
                  std::int64_t now) {
  order::Rules rules = spec.order;
  // Preemption turns aging off. Otherwise an aged claim could get the lease, and be preempted at once by a claim that
  // requested a higher priority.
  if (spec.preempts) rules.priority_aging = 0;
  std::vector<order::Claim> requests;
  requests.reserve(claims.size());
  for (const ClaimIn& claim : claims) requests.push_back(claim.request);
  const order::Line line(rules, requests, now, /*max_units=*/1);
  Queue queue;
  for (std::size_t position = 0; position < line.size(); ++position)
    if (!requests[line[position]].holds) queue.push_back(line[position]);
  for (const HandOver& hand_over : hand_overs) {
    const auto passes = [&](std::size_t i) { return hand_over.lets_pass(claims[i]); };
    if (hand_over.to == anybody) {  // the previous holder's claims go behind the last claim that it let pass
      const auto last = std::ranges::find_if(std::views::reverse(queue), passes).base();
      std::stable_partition(queue.begin(), last, [&](std::size_t i) { return !hand_over.is_from(claims[i]); });
    } else {  // the named successor goes to the front
      std::ranges::stable_partition(queue, passes);
    }
  }
  return queue;
}

/// Returns whether `claim` takes the lease from `holder`. The function compares the requested priorities, because with
/// aging two claims could preempt each other for ever. A claim cannot preempt a holder that has passed this claim by a
/// hand-over.
///
/// Here `holder` is the receiver of a hand-over, not its giver. Example: workload A holds the lease, B waits with a
/// high priority, and C with a low one. A hands over to C's claim, which becomes `holder`. Neither B's waiting claim
/// nor a new claim of A preempts C, because that would undo the hand-over. A claim that B creates after `until` does.
bool preempts(const Spec& spec, std::span<const HandOver> hand_overs, const ClaimIn& claim, const ClaimIn& holder) {
  if (!spec.preempts || !holder.preemptible || !keeps_waiting(claim)) return false;
  if (order::requested_priority(spec.order, claim.request) <= order::requested_priority(spec.order, holder.request))
    return false;
  return std::ranges::none_of(hand_overs, [&](const HandOver& hand_over) {
    // The hand-over has moved the holder ahead of the claims that existed then, and of later claims of the workload
    // that handed over.
    const bool was_affected = hand_over.is_from(claim) || claim.request.created <= hand_over.until;
    return was_affected && hand_over.lets_pass(holder) && !hand_over.lets_pass(claim);
  });
}

std::string display_name(const ClaimIn& claim) {
  const std::string name = "claim " + std::string(claim.name);
  return claim.holder.empty() ? name : std::string(claim.holder) + " (" + name + ")";
}

std::string successor_of(const ClaimIn& holder, std::span<const ClaimIn> claims) {
  if (holder.successor == anybody) return "the next claim in line";
  const auto found = std::ranges::find(claims, std::string_view(holder.successor), &ClaimIn::name);
  return found == claims.end() ? "claim " + holder.successor : display_name(*found);
}

/// Returns nothing if the holder may stay. A revocation is final, even if no claim waits any more.
std::optional<Revocation> revocation_of(const Spec& spec, std::span<const HandOver> hand_overs,
                                        std::span<const ClaimIn> claims, const ClaimIn& holder) {
  if (!holder.successor.empty() && (holder.revoking || std::ranges::any_of(claims, keeps_waiting)))
    return Revocation{handed_over, "a hand-over to " + successor_of(holder, claims) + " was requested"};
  const auto is_preemptor = [&](const ClaimIn& claim) { return preempts(spec, hand_overs, claim, holder); };
  const auto preemptor = std::ranges::find_if(claims, is_preemptor);
  if (preemptor != claims.end())
    return Revocation{preempted, display_name(*preemptor) + " waits with a higher priority"};
  if (!holder.revoking) return std::nullopt;
  return Revocation{preempted, "a claim with a higher priority asked for the lease"};
}

std::vector<Wait> waits_of(std::span<const ClaimIn> claims, const Queue& line, const Decision& decision) {
  std::vector<Wait> waits;
  waits.reserve(line.size());
  std::size_t ahead = 0;
  for (const std::size_t i : line) {
    if (decision.grant == i) continue;
    Wait wait{.claim = i, .message = {}};
    if (claims[i].request.no_wait) {
      wait.message = "held by " + decision.status.holder;
      if (ahead > 0) wait.message += "; " + std::to_string(ahead) + (ahead == 1 ? " waits" : " wait") + " before it";
    } else {
      ++ahead;
    }
    waits.push_back(std::move(wait));
  }
  return waits;
}

}  // namespace

Decision decide(const Spec& spec, const State& before, std::span<const ClaimIn> claims, bool may_grant,
                std::int64_t now) {
  Decision decision;
  decision.state = before;
  State& state = decision.state;
  Status& status = decision.status;
  const auto held = std::ranges::find_if(claims, holds);
  const ClaimIn* holder = held == claims.end() ? nullptr : &*held;
  note_hand_over(state.hand_overs, claims, holder);
  const Queue line = queue_order(spec, state.hand_overs, claims, now);
  status.waiting = std::ssize(line);

  if (holder != nullptr) {
    decision.revocation = revocation_of(spec, state.hand_overs, claims, *holder);
    // The holder may release the lease as soon as it is revoked, and only its claim names the successor. So
    // the revocation waits until the host has stored the hand-over.
    const bool is_state_stored = state == before;
    if (decision.revocation && !holder->revoking && is_state_stored) decision.revoke = held - claims.begin();
    status.phase = decision.revocation ? Phase::revoking : Phase::held;
    status.acquired = holder->granted_at;
    status.token = holder->token;
  } else if (!line.empty() && may_grant) {
    decision.grant = line.front();
    holder = &claims[line.front()];
    if (state.holder && !is_of(*holder, *state.holder, state.holder_ns)) ++state.transitions;
    state.holder = holder->holder;
    state.holder_ns = namespace_of(*holder);
    status.phase = Phase::held;
    status.acquired = now;
    --status.waiting;
  }
  status.transitions = state.transitions;
  // Here the lease stays free only if no claim waits, or if the host allows no grant in this decision.
  if (holder == nullptr) return decision;
  status.holder = holder->holder;
  decision.waits = waits_of(claims, line, decision);
  return decision;
}

}  // namespace konductor::lease

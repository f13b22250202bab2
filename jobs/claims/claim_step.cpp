#include "jobs/claims/claim_step.hpp"

#include "jobs/workloads/typed_text.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>

namespace konductor::jobs {
namespace {

using core::Mode;
using core::Phase;

constexpr std::int64_t rounds_until_starved = 3;
/// The operator refuses a claim for another namespace after 30 s. If one does so at once, the Job does not ask again.
constexpr auto shortest_refused_claim = std::chrono::seconds{10};

/// Drops what a suspended Job no longer asks for, and what it is asked to give back before it has started. A refused
/// claim goes too: its successor is served as soon as the primitive allows the Job's namespace.
Step drop_unneeded(const std::vector<KeptClaim>& claims, const Needs& needs, kube::WallTime now) {
  for (const auto& kept : claims) {
    const auto& claim = kept.claim;
    const bool is_needed = std::ranges::any_of(needs.all, [&kept](const Need& need) { return is_for(kept, need); });
    const bool is_refused = claim.status.phase == Phase::denied && claim.status.reason == core::not_available &&
                            now >= kube::WallTime{kube::Duration{claim.metadata.created}} + shortest_refused_claim;
    if (!is_needed || is_refused || claim.status.phase == Phase::revoking) return drop_claim(kept);
  }
  return {};
}

/// A Job neither holds nor asks for a grant while it cannot pass a primitive.
Step wait_to_pass(const Need& need, const std::vector<KeptClaim>& claims) {
  // After a change of its spec the primitive may be open again in a moment.
  const bool keeps_place_in_line = need.watched != nullptr && need.watched->state.is_unanswered;
  for (const auto& claim : claims)
    if (claim.kind->mode == Mode::granted && (claim.holds() || !keeps_place_in_line)) return drop_claim(claim);
  if (need.is_own()) return need.is_current() ? Step{} : Step{Step::Kind::make, &need, nullptr};
  const bool may_ask = need.kind->mode != Mode::observed && (is_answered_on_claim(need) || !need.primitive_uid.empty());
  return may_ask && claim_for(need, claims) == nullptr ? Step{Step::Kind::ask, &need, nullptr} : Step{};
}

/// Returns whether the claim is granted when its turn comes.
bool has_prospects(const core::Claim& claim) {
  return claim.status.phase == Phase::pending && claim.status.reason != core::exceeds_limit &&
         claim.status.reason != core::not_available && !claim.status.reason.ends_with(core::not_found_suffix);
}

/// A Job that waits for one grant gives back the others. One that insists keeps those that come before all that it
/// lacks, in the order of the needs. That order is the same for all Jobs, so no two wait for each other.
Step wait_for_grant(const KeptClaim& awaited, const std::vector<KeptClaim>& claims, const Needs& needs,
                    const Situation& situation) {
  if (awaited.claim.status.phase == Phase::pending && awaited.job_priority != needs.terms.priority)
    return {Step::Kind::reorder, nullptr, &awaited};
  // A consumed grant comes with time, whoever holds what. So the Job can wait for it with all its other grants.
  if (!situation.has_waited || (awaited.kind->consumes() && has_prospects(awaited.claim))) return {};
  bool keeps = situation.insists && has_prospects(awaited.claim);
  for (const auto& need : needs.all) {
    if (need.kind->mode != Mode::granted || need.kind->consumes()) continue;
    const auto* claim = claim_for(need, claims);
    const bool holds = claim != nullptr && claim->holds();
    keeps = keeps && holds;
    if (holds && !keeps) return {Step::Kind::give_back, nullptr, claim};
  }
  return {};
}

/// Takes one need after the other.
Step go_on_waiting(const std::vector<KeptClaim>& claims, const Needs& needs, const Situation& situation) {
  const auto lacked = std::ranges::find_if(needs.all, [&claims](const Need& need) { return !is_met(need, claims); });
  // The operator deletes the claim of a void grant. The Job then asks again.
  const bool has_void = std::ranges::any_of(claims, [&](const KeptClaim& one) { return one.is_void(situation.now); });
  if (lacked == needs.all.end())
    return needs.all.empty() || has_void ? Step{} : Step{Step::Kind::start, nullptr, nullptr};
  if (lacked->kind->mode != Mode::granted) return wait_to_pass(*lacked, claims);
  if (const auto* awaited = awaited_claim(claims)) return wait_for_grant(*awaited, claims, needs, situation);
  const bool may_ask = situation.is_first || std::ranges::any_of(claims, &KeptClaim::holds);
  return may_ask && claim_for(*lacked, claims) == nullptr ? Step{Step::Kind::ask, &*lacked, nullptr} : Step{};
}

}  // namespace

Step drop_claim(const KeptClaim& claim) {
  return {claim.holds() ? Step::Kind::spend : Step::Kind::remove, nullptr, &claim};
}

bool is_met(const Need& need, const std::vector<KeptClaim>& claims) {
  if (need.kind->mode == Mode::observed) return need.is_open;
  const auto* claim = claim_for(need, claims);
  if (claim == nullptr || claim->claim.metadata.deleting) return false;
  return is_answered_on_claim(need) ? claim->lets_pass() : need.is_open && !is_terminal(claim->claim.status.phase);
}

const KeptClaim* done_claim(const std::vector<KeptClaim>& claims, const Needs& needs) {
  for (const auto& need : needs.all) {
    const auto* claim = claim_for(need, claims);
    if (claim != nullptr && is_done_already(claim->claim, *claim->kind)) return claim;
  }
  return nullptr;
}

const KeptClaim* awaited_claim(const std::vector<KeptClaim>& claims) {
  const auto found = std::ranges::find_if(
      claims, [](const KeptClaim& one) { return one.kind->mode == Mode::granted && !one.holds(); });
  return found == claims.end() ? nullptr : &*found;
}

std::optional<Demand> demand_of(const Job* job, const std::vector<KeptClaim>& claims, const Needs& needs) {
  if (job == nullptr || !job->suspended || job->is_over()) return std::nullopt;
  Demand demand{
      .queue = job->name.ns, .primitives = {}, .priority = needs.terms.priority.value_or(0), .created = job->created};
  bool lacks_one = false;
  for (const auto& need : needs.all) {
    const bool met = is_met(need, claims);
    if (need.kind->mode != Mode::granted) {
      if (!met) return std::nullopt;
      continue;
    }
    if (need.kind->consumes()) continue;
    lacks_one = lacks_one || !met;
    const auto& ns = need.ns.empty() ? job->name.ns : need.ns;
    demand.primitives.push_back(fmt::format("{}/{}/{}", need.kind->word(), ns, need.primitive));
    demand.queue += fmt::format(" {}={}", demand.primitives.back(), need.units);
    for (const auto& [name, value] : need.fields) demand.queue += fmt::format(",{}={}", name, value);
  }
  const auto others = std::ssize(demand.primitives) - 1;
  demand.is_starved = times_given_back(*job) >= rounds_until_starved * others;
  return lacks_one && others > 0 ? std::optional(std::move(demand)) : std::nullopt;
}

std::int64_t times_given_back(const Job& job) {
  return parse_integer(job.annotation(gave_back_annotation)).value_or(0);
}

Step next_claim_step(const std::vector<KeptClaim>& claims, const Needs& needs, const Situation& situation) {
  if (const auto step = drop_unneeded(claims, needs, situation.now); step.kind != Step::Kind::rest) return step;
  return go_on_waiting(claims, needs, situation);
}

}  // namespace konductor::jobs

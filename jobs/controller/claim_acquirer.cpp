#include "jobs/controller/claim_acquirer.hpp"

#include "core/model/claim_writes.hpp"
#include "core/model/reservation.hpp"
#include "jobs/claims/demand.hpp"
#include "jobs/claims/own_primitive.hpp"
#include "jobs/controller/workload_keys.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::jobs {
namespace {

using kube::Now;
using nlohmann::json;

std::string verb_on_claim(const char* verb, const core::KindDeclaration& kind, const std::string& claim) {
  return fmt::format("{} {} {}", verb, kube::to_string(kind.claim_resource()), claim);
}

/// Returns how long ago this program showed that it takes care of the claim. The time is by the server's clock, so that
/// another replica can go on.
kube::Duration unrenewed_for(const KeptClaim& kept, Now now) {
  const auto renewed = kube::parse_rfc3339(kept.claim.spec.renew_time);
  const auto since = renewed ? *renewed : kube::WallTime{kube::Duration{kept.claim.metadata.created}};
  return std::max(now.server - since, kube::Duration{0});
}

}  // namespace

Error claim_names_no_job(const std::string& doing) {
  return {Errc::invalid,
          fmt::format("{}: the stored claim does not name its Job; restore its label {} and its annotation {}", doing,
                      job_uid_label, job_name_annotation)};
}

Situation ClaimAcquirer::update(const std::string& key, const KnownJob& known, const Requirements& needs, Now now) {
  if (known.job && !known.job->is_over()) leaving_.erase(key);
  Situation situation{.now = now.server};
  if (known.deleted) situation.deleted = &*known.deleted;
  auto& state = jobs_[key];
  for (const auto& kept : known.claims)
    if (kept.holds() && kept.claim.spec.intent == core::Intent::announce) state.may_announce = false;
  situation.may_announce = state.may_announce;
  situation.yields = state.yields;
  kube::Duration for_turn{0};
  const auto* awaited = awaited_claim(known.claims);
  if (awaited != nullptr && awaited->claim.status.acknowledged) {
    const bool reserves = awaited->claim.spec.intent == core::Intent::reserve;
    const auto since = state.awaited.since(awaited->claim.metadata.uid + (reserves ? " reserves" : ""), now.mono);
    situation.waited = now.mono - since;
    situation.has_waited = situation.waited >= use_.settings.give_back_after;
    if (!situation.has_waited && needs.all.size() > 1) use_.due.add(key, since + use_.settings.give_back_after);
    // The waits for several turns add up, because a held grant is idle during all of them.
    for_turn = situation.waited;
    if (const auto* held = held_grant(known.claims); held != nullptr && awaited->kind->consumes())
      for_turn = std::max(for_turn, now.mono - state.idle.since(held->claim.metadata.uid, now.mono));
    // This repeats for a holder, because it insists only until an older one does.
    const bool is_timed = competes_for_held(known.claims) || (for_turn < long_wait && needs.all.size() > 1);
    if (situation.has_waited && awaited->kind->consumes() && is_timed)
      use_.due.add(key, now.mono + long_wait - for_turn % long_wait);
  }
  join_queues(key, known, needs, for_turn, situation);
  return situation;
}

void ClaimAcquirer::join_queues(const std::string& key, const KnownJob& known, const Requirements& needs,
                                kube::Duration for_turn, Situation& situation) {
  const Workload* job = known.job ? &*known.job : nullptr;
  const auto demand = throttled_demand_of(job, known.claims, needs);
  const bool waits_long = demand && awaits_turn(known.claims) && (for_turn >= long_wait || far_turns_.has_job(key));
  far_turns_.put(key, waits_long ? demand : std::nullopt);
  situation.is_turn_far = demand && far_turns_.has_queue(demand->queue);
  situation.is_throttled =
      demand && (waits_long || throttled_.has_job(key) || reserves_without_held(known.claims, needs));
  set_demand(throttled_, key, situation.is_throttled ? demand : std::nullopt);
  situation.follows_throttled = !throttled_.is_first(key);
  situation.insists_on_turn = throttled_.insists(key);
  // Jobs with the same held needs, and another key for their consumed ones, must not wait behind this one.
  const bool stands_aside = situation.is_throttled && !competes_for_held(known.claims);
  set_demand(queues_, key, stands_aside ? std::nullopt : demand_of(job, known.claims, needs));
  situation.is_first = queues_.is_first(key) && !situation.follows_throttled;
  situation.insists = queues_.insists(key);
}

void ClaimAcquirer::stand_aside(const std::string& key) {
  set_demand(queues_, key, std::nullopt);
  set_demand(throttled_, key, std::nullopt);
  far_turns_.put(key, std::nullopt);
}

void ClaimAcquirer::leave_queue(const std::string& key, const KnownJob& known) {
  stand_aside(key);
  if (std::ranges::any_of(known.claims, [](const KeptClaim& one) { return one.kind->mode == core::Mode::counted; }))
    leaving_.insert(key);
}

/// A Job or Pod that replaces a deleted one must not be counted beside it: the wait of all would end early.
bool ClaimAcquirer::counts_a_former_job(const Workload& job, const Requirement& need) const {
  return need.kind->mode == core::Mode::counted &&
         std::ranges::any_of(of_namespace(leaving_, job.name.ns), [&](const std::string& key) {
           const auto* known = use_.view.find(key);
           return known != nullptr && claim_for(need, known->claims) != nullptr;
         });
}

void ClaimAcquirer::set_demand(WaitQueues& queues, const std::string& key, std::optional<Demand> demand) {
  if (const auto next = queues.put(key, std::move(demand))) use_.due.add(*next);
}

void ClaimAcquirer::write_primitive(const Workload& job, const Requirement& need, Now now) {
  const std::string key = job.key();
  if (const auto until = jobs_[key].primitive_lags_until; now.mono < until) return use_.due.add(key, until);
  auto take = [this, key](const Result<json>& answer, Now then) -> Result<Answered> {
    if (!answer) return answer.error();
    jobs_[key].primitive_lags_until = then.mono + use_.settings.watch_lag;
    return Answered::succeeded;
  };
  auto doing = fmt::format("annotation {}{}: write {}", prefix, need.kind->for_job.word, to_string(need));
  use_.outbox.send({.job = key, .doing = std::move(doing), .take = std::move(take), .has_user_text = true},
                   write_own_primitive(job, need));
}

void ClaimAcquirer::create(const Workload& job, const Step& step, const WaitOptions& options, Now now) {
  const Requirement& need = *step.need;
  if (counts_a_former_job(job, need)) return use_.due.add(job.key(), now.mono + use_.settings.retry_first);
  const auto doing =
      verb_on_claim("create", *need.kind, fmt::format("for {} {}", job.type->singular, to_string(job.name)));
  auto take = [this, doing, kind = use_.view.index_of(*need.kind)](const Result<json>& answer,
                                                                   Now) -> Result<Answered> {
    if (!answer) return answer.error();
    if (!use_.view.put_claim(kind, *answer)) return claim_names_no_job(doing);
    return Answered::succeeded;
  };
  last_requested_ = std::max(now.server, last_requested_ + kube::Duration{1});
  use_.outbox.send({job.key(), doing, std::move(take)}, create_claim(job, need, options, last_requested_, step.intent));
}

void ClaimAcquirer::take_step(const Step& step, const Workload& job, const WaitOptions& options, Now now) {
  switch (step.kind) {
    case Step::Kind::make: return write_primitive(job, *step.need, now);
    case Step::Kind::ask: return create(job, step, options, now);
    case Step::Kind::confirm: return send(*step.claim, Verb::patch, confirm_claim(*step.claim));
    case Step::Kind::defer: return send(*step.claim, Verb::patch, defer_claim(*step.claim));
    case Step::Kind::overtake: return send(*step.claim, Verb::patch, mark_overtaken(*step.claim));
    case Step::Kind::reorder: return send(*step.claim, Verb::patch, reorder_claim(*step.claim, options));
    case Step::Kind::yield: ++jobs_[job.key()].yields; return release(*step.claim, nullptr);
    default: return;
  }
}

bool ClaimAcquirer::verify(const Workload& job, const KeptClaim& claim) {
  // A claim that was written after this state of the Pod has existed since then. That spares a handoff one request.
  if (job.type->is_pod() && job.rv != 0 && claim.claim.metadata.rv > job.rv) return true;
  auto& state = jobs_[job.key()];
  if (std::exchange(state.verified_for, job.resource_version) != job.resource_version) state.verified.clear();
  if (state.verified.contains(claim.claim.metadata.uid)) return true;
  send(claim, Verb::get, kube::get(claim.kind->claim_resource(), claim.claim.metadata.name));
  return false;
}

void ClaimAcquirer::renew(const KnownJob& known, Now now) {
  for (const auto& kept : known.claims) {
    if (kept.kind->mode != core::Mode::granted || is_terminal(kept.claim.status.phase)) continue;
    if (kept.type->is_pod() && !kept.claim.status.is_reserved) continue;  // it lasts as long as its Pod
    const auto age = unrenewed_for(kept, now);
    const auto pause = kept.claim.status.is_reserved ? core::reservation_ttl / 3 : use_.settings.renew;
    if (age >= pause) return send(kept, Verb::patch, renew_claim(kept, now.server));
    use_.due.add(kept.job_key(), now.mono + pause - age);
  }
}

void ClaimAcquirer::release(const KeptClaim& claim, const char* outcome) {
  if (outcome != nullptr) return send(claim, Verb::patch, core::report_outcome(*claim.kind, claim.claim, outcome));
  send(claim, Verb::remove, core::remove_claim(*claim.kind, claim.claim));
}

void ClaimAcquirer::forget(const std::string& key) {
  stand_aside(key);
  leaving_.erase(key);
  jobs_.erase(key);
}

/// Sends a request about a claim that exists. If the claim is gone meanwhile, that is no failure.
void ClaimAcquirer::send(const KeptClaim& claim, Verb verb, kube::Request request) {
  const char* word = verb == Verb::get ? "get" : verb == Verb::patch ? "patch" : "delete";
  const auto doing = verb_on_claim(word, *claim.kind, claim.claim.metadata.key);
  auto take = [this, verb, doing, key = claim.job_key(), uid = claim.claim.metadata.uid,
               kind = use_.view.index_of(*claim.kind)](const Result<json>& answer, Now) -> Result<Answered> {
    if (!answer && answer.error().code != Errc::not_found) return answer.error();
    if (!answer || verb == Verb::remove) {
      use_.view.lose_claim(key, uid);
      return answer ? Answered::succeeded : Answered::undecided;
    }
    const std::string& shown_uid = kube::text_at(*answer, "metadata.uid");
    if (verb == Verb::get && shown_uid != uid) use_.view.lose_claim(key, uid);
    // This must be a failure. Without a pause, the unchanged view would ask for the same request at once.
    if (!use_.view.put_claim(kind, *answer)) return claim_names_no_job(doing);
    if (verb == Verb::get) jobs_[key].verified.insert(shown_uid);
    return Answered::succeeded;
  };
  use_.outbox.send({claim.job_key(), doing, std::move(take)}, std::move(request));
}

}  // namespace konductor::jobs

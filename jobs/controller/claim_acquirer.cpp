#include "jobs/controller/claim_acquirer.hpp"

#include "core/model/claim_writes.hpp"
#include "core/model/reservation.hpp"
#include "jobs/claims/own_primitive.hpp"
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

/// The result is by the server's clock, so every replica agrees.
kube::Duration unrenewed_for(const ManagedClaim& managed, Now now) {
  const auto renewed = kube::parse_rfc3339(managed.claim.spec.renew_time);
  const auto since = renewed ? *renewed : kube::WallTime{kube::Duration{managed.claim.metadata.created}};
  return std::max(now.server - since, kube::Duration{0});
}

}  // namespace

Error claim_names_no_workload(const std::string& operation) {
  return {Errc::invalid,
          fmt::format("{}: the stored claim does not name its Job; restore its label {} and its annotation {}",
                      operation, job_uid_label, job_name_annotation)};
}

StepContext ClaimAcquirer::update(const std::string& key, const KnownWorkload& known, const Requirements& requirements,
                                  Now now) {
  if (known.workload && !known.workload->is_over()) leaving_.erase(key);
  StepContext context{.now = now.server};
  if (known.deleted) context.deleted = &*known.deleted;
  auto& state = workloads_[key];
  context.yields = state.yields;
  // The wait for a grant counts only from when the operator has acknowledged the claim.
  QueuePlaces::Wait wait;
  const auto* awaited = awaited_claim(known.claims);
  if (awaited != nullptr && awaited->claim.status.acknowledged) {
    const bool reserves = awaited->claim.spec.intent == core::Intent::reserve;
    // The timer restarts when the claim becomes a reservation, because the intent is part of the timer's state.
    const auto since = state.awaited.since(awaited->claim.metadata.uid + (reserves ? " reserves" : ""), now.mono);
    wait.acknowledged = since;
    context.waited = now.mono - since;
    context.has_waited = context.waited >= parts_.settings.give_back_after;
    if (!context.has_waited && requirements.all.size() > 1)
      parts_.due.add(key, since + parts_.settings.give_back_after);
    // The waits for several consumed grants add up, because a held grant is idle during all of them.
    wait.for_consumed = context.waited;
    if (const auto* held = held_grant(known.claims); held != nullptr && awaited->kind->consumes())
      wait.for_consumed = std::max(wait.for_consumed, now.mono - state.idle.since(held->claim.metadata.uid, now.mono));
    // Reconcile again when the wait reaches long_wait. A workload with held grants is reconciled at each multiple of
    // long_wait, because it may keep those grants only until an older workload begins to insist.
    const bool is_timed =
        competes_for_held(known.claims) || (wait.for_consumed < long_wait && requirements.all.size() > 1);
    if (context.has_waited && awaited->kind->consumes() && is_timed)
      parts_.due.add(key, now.mono + long_wait - wait.for_consumed % long_wait);
  }
  places_.update(key, known, requirements, wait, now, context);
  if (requirements.options.forbids_waiting() && known.workload && known.workload->is_waiting()) {
    // Only its own claims can show whether its grants are free.
    context.may_ask = true;
    context.is_misplaced = false;
    context.cannot_start_now = time_blockage(key, time_to_give_up(known.claims, requirements), now);
  } else {
    state.blocked = {};
  }
  return context;
}

bool ClaimAcquirer::time_blockage(const std::string& key, std::optional<kube::Duration> limit, Now now) {
  const auto since = workloads_[key].blocked.since(limit ? kube::to_string(*limit) : "", now.mono);
  if (!limit) return false;
  if (now.mono >= since + *limit) return true;
  parts_.due.add(key, since + *limit);
  return false;
}

void ClaimAcquirer::leave_queue(const std::string& key, const KnownWorkload& known) {
  stand_aside(key);
  if (std::ranges::any_of(known.claims, [](const auto& claim) { return claim.kind->mode == core::Mode::counted; }))
    leaving_.insert(key);
}

/// Returns whether an ended workload of this namespace still has a counted claim on the primitive. Its replacement must
/// wait, or both would be counted, and the primitive would open too early.
bool ClaimAcquirer::counts_predecessor(const Workload& workload, const Requirement& requirement) const {
  return requirement.kind->mode == core::Mode::counted &&
         std::ranges::any_of(of_namespace(leaving_, workload.name.ns), [&](const std::string& key) {
           const auto* known = parts_.view.find(key);
           return known != nullptr && claim_for(requirement, known->claims) != nullptr;
         });
}

/// The view learns of the write only from the watch. So the function pauses after each write, or else it would repeat
/// the write at once.
void ClaimAcquirer::write_primitive(const Workload& workload, const Requirement& requirement, Now now) {
  const std::string key = workload.key();
  if (const auto until = workloads_[key].primitive_lags_until; now.mono < until) return parts_.due.add(key, until);
  auto handle = [this, key](const Result<json>& response, Now then) -> Result<CallResult> {
    if (!response) return std::unexpected(response.error());
    workloads_[key].primitive_lags_until = then.mono + parts_.settings.watch_lag;
    return CallResult::succeeded;
  };
  auto operation =
      fmt::format("annotation {}{}: write {}", prefix, requirement.kind->for_job.word, to_string(requirement));
  parts_.outbox.send({key, std::move(operation), std::move(handle), Call::Lane::step, /*has_user_text=*/true},
                     write_own_primitive(workload, requirement, now.server));
}

void ClaimAcquirer::create(const Workload& workload, const Step& step, const WaitOptions& options, Now now) {
  const Requirement& requirement = *step.requirement;
  if (counts_predecessor(workload, requirement))
    return parts_.due.add(workload.key(), now.mono + parts_.settings.retry_first);
  const auto operation = verb_on_claim("create", *requirement.kind,
                                       fmt::format("for {} {}", workload.type->singular, to_string(workload.name)));
  auto handle = [this, operation, kind = parts_.view.index_of(*requirement.kind)](const Result<json>& response,
                                                                                  Now) -> Result<CallResult> {
    if (!response) return std::unexpected(response.error());
    if (!parts_.view.put_claim(kind, *response)) return std::unexpected(claim_names_no_workload(operation));
    return CallResult::succeeded;
  };
  parts_.outbox.send(
      {workload.key(), operation, std::move(handle)},
      create_claim(workload, requirement, options, places_.place_for(workload, step, now.server), step.intent));
}

void ClaimAcquirer::take_step(const Step& step, const Workload& workload, const WaitOptions& options, Now now) {
  switch (step.kind) {
    case Step::Kind::write_primitive: return write_primitive(workload, *step.requirement, now);
    case Step::Kind::create_claim: return create(workload, step, options, now);
    case Step::Kind::confirm: return send(*step.claim, Verb::patch, confirm_claim(*step.claim));
    case Step::Kind::defer: return send(*step.claim, Verb::patch, defer_claim(*step.claim));
    case Step::Kind::mark_overtaken: return send(*step.claim, Verb::patch, mark_overtaken(*step.claim));
    case Step::Kind::set_priority: return send(*step.claim, Verb::patch, reorder_claim(*step.claim, options));
    case Step::Kind::yield: ++workloads_[workload.key()].yields; return release(*step.claim, /*outcome=*/nullptr);
    default: return;
  }
}

bool ClaimAcquirer::verify(const Workload& workload, const ManagedClaim& claim) {
  // A claim that is newer than this state of the Pod needs no GET. That saves one request in each handoff.
  // If Pods are stored in a separate etcd, this comparison means nothing, and only the started_annotation protects.
  if (workload.type->is_pod() && workload.rv != 0 && claim.claim.metadata.rv > workload.rv) return true;
  auto& state = workloads_[workload.key()];
  if (state.verified_for != workload.resource_version) {
    state.verified_for = workload.resource_version;
    state.verified.clear();
  }
  if (state.verified.contains(claim.claim.metadata.uid)) return true;
  send(claim, Verb::get, kube::get(claim.kind->claim_resource(), claim.claim.metadata.name));
  return false;
}

void ClaimAcquirer::renew(const KnownWorkload& known, Now now) {
  for (const auto& managed : known.claims) {
    if (managed.kind->mode != core::Mode::granted || is_terminal(managed.claim.status.phase)) continue;
    if (managed.type->is_pod() && !managed.claim.status.is_reserved) continue;  // it lasts as long as its Pod
    const auto age = unrenewed_for(managed, now);
    // A reservation expires unless it is renewed within reservation_ttl, so it needs a shorter interval.
    const auto interval = managed.claim.status.is_reserved ? core::reservation_ttl / 3 : parts_.settings.renew;
    // A workload has one request in flight at a time. The response queues the workload again, for its other claims.
    if (age >= interval) return send(managed, Verb::patch, renew_claim(managed, now.server));
    parts_.due.add(managed.workload_key(), now.mono + interval - age);
  }
}

void ClaimAcquirer::release(const ManagedClaim& claim, const char* outcome) {
  if (outcome == nullptr) return send(claim, Verb::remove, core::remove_claim(*claim.kind, claim.claim));
  const auto& meta = claim.claim.metadata;
  send(claim, Verb::patch, core::report_outcome(*claim.kind, meta.name, {meta.uid, meta.resource_version}, outcome));
}

void ClaimAcquirer::forget(const std::string& key) {
  places_.forget(key);
  leaving_.erase(key);
  workloads_.erase(key);
}

/// If the claim is gone meanwhile, that is no failure.
void ClaimAcquirer::send(const ManagedClaim& claim, Verb verb, kube::Request request) {
  const char* verb_name = "delete";
  if (verb == Verb::get) verb_name = "get";
  if (verb == Verb::patch) verb_name = "patch";
  const auto operation = verb_on_claim(verb_name, *claim.kind, claim.claim.metadata.key);
  auto handle = [this, verb, operation, key = claim.workload_key(), uid = claim.claim.metadata.uid,
                 kind = parts_.view.index_of(*claim.kind)](const Result<json>& response, Now) -> Result<CallResult> {
    if (!response && response.error().code != Errc::not_found) return std::unexpected(response.error());
    if (!response || verb == Verb::remove) {
      parts_.view.mark_claim_deleted(key, uid);
      return response ? CallResult::succeeded : CallResult::undecided;
    }
    const std::string& shown_uid = kube::text_at(*response, "metadata.uid");
    // Another UID means that the claim was deleted, and that a new claim has its name.
    if (verb == Verb::get && shown_uid != uid) parts_.view.mark_claim_deleted(key, uid);
    // Report a failure, to get a back-off. Otherwise the unchanged view would cause the same request at once.
    if (!parts_.view.put_claim(kind, *response)) return std::unexpected(claim_names_no_workload(operation));
    if (verb == Verb::get) workloads_[key].verified.insert(shown_uid);
    return CallResult::succeeded;
  };
  parts_.outbox.send({claim.workload_key(), operation, std::move(handle)}, std::move(request));
}

}  // namespace konductor::jobs

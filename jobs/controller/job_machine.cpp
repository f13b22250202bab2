#include "jobs/controller/job_machine.hpp"

#include "core/model/claim_writes.hpp"
#include "core/model/running_pods.hpp"
#include "jobs/claims/own_primitive.hpp"
#include "jobs/controller/failure.hpp"
#include "jobs/controller/job_writes.hpp"
#include "jobs/controller/remains.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>

namespace konductor::jobs {
namespace {

using kube::MonoTime;
using kube::Now;
using nlohmann::json;

std::string verb_on_claim(const char* verb, const core::KindDeclaration& kind, const std::string& claim) {
  return std::string(verb) + " " + kube::to_string(kind.claim_resource()) + " " + claim;
}

/// Returns how long ago this program showed that it takes care of the claim. The time is by the server's clock, so that
/// another replica can go on.
kube::Duration unrenewed_for(const KeptClaim& kept, Now now) {
  const auto renewed = kube::parse_rfc3339(kept.claim.spec.renew_time);
  const auto since = renewed ? *renewed : kube::WallTime{kube::Duration{kept.claim.metadata.created}};
  return std::max(now.server - since, kube::Duration{0});
}

}  // namespace

JobMachine::JobMachine(std::vector<core::KindDeclaration> kinds, const JobSettings& settings,
                       std::span<const WorkloadType> types)
    : settings_(settings), view_(std::move(kinds), types) {}

void JobMachine::lead(bool leading) {
  if (leading && !leading_)
    for (const auto& [key, known] : view_.jobs()) schedule(key, MonoTime::min());
  leading_ = leading;
}

std::optional<MonoTime> JobMachine::wake_at() const {
  const bool may_send = leading_ && view_.knows_jobs() && in_flight_.size() < settings_.parallel;
  if (!may_send || due_.empty()) return std::nullopt;
  return std::get<MonoTime>(*due_.begin());
}

std::vector<Outgoing> JobMachine::work(Now now) {
  for (auto at = wake_at(); at && *at <= now.mono; at = wake_at()) {
    const std::string key = std::get<std::string>(*due_.begin());
    due_.erase(due_.begin());
    notes_[key].due.reset();
    look_at(key, now);
  }
  return std::exchange(out_, {});
}

void JobMachine::wake(const std::vector<std::string>& keys) {
  for (const auto& key : keys) schedule(key, MonoTime::min());
}

void JobMachine::schedule(const std::string& key, MonoTime at) {
  auto& due = notes_[key].due;
  if (due && std::get<MonoTime>(*due) <= at) return;
  if (due) due_.erase(*due);
  const auto* known = view_.find(key);
  due = known != nullptr && known->job ? Due{at, known->job->created, known->first_rv, key} : Due{at, 0, 0, key};
  due_.insert(*due);
}

void JobMachine::look_at(const std::string& key, Now now) {
  auto& notes = notes_[key];
  if (notes.busy) return;  // the answer wakes the Job again
  const auto* known = view_.find(key);
  const bool may_ask = known != nullptr && known->job && !known->job->is_over();
  const bool must_hold = known != nullptr && known->job && known->job->must_be_held_again();
  if (known == nullptr || (known->claims.empty() && !may_ask && !must_hold)) {
    join_line(key, std::nullopt);
    view_.forget(key);
    notes_.erase(key);
    return;
  }
  if (!may_ask) join_line(key, std::nullopt);
  // People may have corrected what the server refused.
  if (!notes.refusal.reason.empty() && notes.refused_wishes != wishes_of(*known)) {
    notes.refusal = {};
    notes.retry = {};
  }
  if (now.mono < notes.retry.not_before) {
    if (known->job && !notes.refusal.reason.empty()) note(*known->job, notes.refusal, now);
    return schedule(key, notes.retry.not_before);
  }
  if (!known->job && !known->is_gone) {
    const auto& claim = known->claims.front();
    const kube::NamespacedName job{claim.claim.metadata.name.ns, claim.job_name};
    const auto& resource = claim.type->resource;
    const std::string doing = "get " + resource.plural + " " + to_string(job);
    return send({.what = Sent::job, .job = key, .claim_uid = {}, .doing = doing, .type = claim.type},
                kube::get(resource, job));
  }
  const auto needs = known->job ? view_.needs_of(*known->job) : Needs{};
  const auto missing = may_ask ? view_.unlisted(*known->job, needs.all) : JobView::Unlisted{};
  if (missing.kind == nullptr) {
    serve(*known, key, needs, now);
  } else if (!missing.trouble.empty() && known->job->suspended) {
    const core::PlanEvent reason{false, waiting_reason, "konductor jobs cannot serve it: " + missing.trouble};
    tell(key, reason, now);
    note(*known->job, reason, now);
  }
  if (!notes.busy) renew(*known, key, now);
}

void JobMachine::serve(const KnownJob& known, const std::string& key, const Needs& needs, Now now) {
  const Job* job = known.job ? &*known.job : nullptr;
  const auto situation = situation_of(known, key, needs, now);
  const auto step = next_step(job, known.claims, needs, situation);
  const auto reason =
      job == nullptr ? core::PlanEvent{} : report(*job, needs, remark_on(*job, known.claims, needs, situation), now);
  if (step.kind == Step::Kind::remove) {
    // The reason of a refused claim must outlast it.
    if (job == nullptr || !reason.warning || !note(*job, reason, now)) remove(known, key, step, now);
    return;
  }
  auto& notes = notes_[key];
  notes.look_at_pods.reset();
  notes.pods.clear();
  notes.members.clear();
  notes.nested_ended = 0;
  notes.pods_ended = false;
  if (job == nullptr) return;
  if (step.kind == Step::Kind::rest) {
    // Between two reasons a Job has none for a moment. The last one stays meanwhile.
    if (!reason.reason.empty() || needs.all.empty() || !job->suspended) note(*job, reason, now);
  } else if (step.kind != Step::Kind::fail && step.kind != Step::Kind::complete) {
    carry_out(known, needs, step, now);
  } else if (!note(*job, reason, now)) {
    const std::string doing = "end " + job->type->singular + " " + to_string(job->name);
    send({.what = Sent::change, .job = key, .claim_uid = {}, .doing = doing, .type = job->type},
         step.kind == Step::Kind::fail ? fail_job(*job, reason, now.server) : complete_job(*job, reason, now.server));
  }
}

/// Also sees to it that the Job is looked at again when its situation changes by itself.
Situation JobMachine::situation_of(const KnownJob& known, const std::string& key, const Needs& needs, Now now) {
  const Job* job = known.job ? &*known.job : nullptr;
  join_line(key, demand_of(job, known.claims, needs));
  Situation situation{.now = now.server, .is_first = lines_.is_first(key), .insists = lines_.insists(key)};
  if (known.deleted) situation.deleted = &*known.deleted;
  const auto deadline = job == nullptr ? std::nullopt : deadline_of(*job, needs);
  if (deadline && now.server < *deadline) schedule(key, now.mono + (*deadline - now.server));
  const auto* awaited = awaited_claim(known.claims);
  if (awaited == nullptr || !awaited->claim.status.acknowledged) return situation;
  const auto waited_at = notes_[key].awaited.since(awaited->claim.metadata.uid, now.mono) + settings_.patience;
  situation.has_waited = now.mono >= waited_at;
  if (!situation.has_waited && std::ranges::any_of(known.claims, &KeptClaim::holds)) schedule(key, waited_at);
  return situation;
}

void JobMachine::join_line(const std::string& key, std::optional<Demand> demand) {
  if (const auto next = lines_.put(key, std::move(demand))) schedule(*next, MonoTime::min());
}

void JobMachine::carry_out(const KnownJob& known, const Needs& needs, const Step& step, Now now) {
  if (!known.job) return;
  const Job& job = *known.job;
  auto& notes = notes_[job.key()];
  const std::string doing = "patch " + job.type->resource.plural + " " + to_string(job.name);
  InFlight about{.what = Sent::claim, .job = job.key(), .claim_uid = {}, .doing = doing, .type = job.type};
  if (step.kind == Step::Kind::make) {
    if (now.mono < notes.made_until) return schedule(job.key(), notes.made_until);
    about.what = Sent::primitive;
    about.doing =
        fmt::format("annotation {}{}: write {}", prefix, step.need->kind->for_job.word, to_string(*step.need));
    send(std::move(about), write_own_primitive(job, *step.need));
  } else if (step.kind == Step::Kind::ask) {
    const auto& kind = *step.need->kind;
    about.kind = static_cast<std::size_t>(&kind - view_.kinds().data());
    about.doing = verb_on_claim("create", kind, "for job " + to_string(job.name));
    last_asked_ = std::max(now.server, last_asked_ + kube::Duration{1});
    send(std::move(about), create_claim(job, *step.need, needs.terms, last_asked_));
  } else if (step.kind == Step::Kind::reorder) {
    about.claim_uid = step.claim->claim.metadata.uid;
    about.kind = index_of(*step.claim);
    about.doing = verb_on_claim("patch", *step.claim->kind, step.claim->claim.metadata.key);
    send(std::move(about), reorder_claim(*step.claim, needs.terms));
  } else if (step.kind == Step::Kind::start) {
    for (const auto& claim : known.claims)
      if (!confirm(job, claim)) return;
    about.what = Sent::start;
    notes.started = now.mono;
    send(std::move(about), start_job(job, known.claims, needs.terms));
  } else if (step.kind == Step::Kind::hold) {
    about.what = Sent::change;
    send(std::move(about), hold_job(job));
  } else if (confirm(job, *step.claim)) {
    about.what = Sent::change;
    about.spent_uid = step.claim->claim.metadata.uid;
    send(std::move(about), spend_claim(job, *step.claim, step.kind == Step::Kind::give_back));
  }
}

/// Returns whether the claim still existed when this state of the Job was known. Otherwise asks the server. The view of
/// the claims may be old, and show a claim that another replica has deleted.
bool JobMachine::confirm(const Job& job, const KeptClaim& claim) {
  auto& notes = notes_[job.key()];
  if (std::exchange(notes.confirmed_for, job.resource_version) != job.resource_version) notes.confirmed.clear();
  if (notes.confirmed.contains(claim.claim.metadata.uid)) return true;
  send({.what = Sent::confirmation,
        .job = job.key(),
        .claim_uid = claim.claim.metadata.uid,
        .kind = index_of(claim),
        .doing = verb_on_claim("get", *claim.kind, claim.claim.metadata.key)},
       kube::get(claim.kind->claim_resource(), claim.claim.metadata.name));
  return false;
}

/// Deletes a claim, or reports the outcome on it. If it holds, this first waits until no Pod of the Job runs any more.
void JobMachine::remove(const KnownJob& known, const std::string& key, const Step& step, Now now) {
  const KeptClaim& claim = *step.claim;
  auto& notes = notes_[key];
  if (claim.holds() && !notes.pods_ended && !notes.never_used.contains(claim.claim.metadata.uid)) {
    const bool is_settled = known.job && known.job->finished;
    const auto settled_at = std::max(now.mono + settings_.settle, notes.started + settings_.first_pods);
    if (!notes.look_at_pods) notes.look_at_pods = is_settled ? now.mono : settled_at;
    if (now.mono < *notes.look_at_pods) return schedule(key, *notes.look_at_pods);
    if (notes.nested_ended < nested_lists(claim)) {
      return send({.what = Sent::nested,
                   .job = key,
                   .claim_uid = {},
                   .doing = "list the parts of " + claim.job_name,
                   .is_page = notes.nested_ended + 1 < nested_lists(claim)},
                  list_nested(claim, notes.nested_ended, notes.members));
    }
    // The Job may have been started without the label that the lists above select by.
    if (notes.pods.empty()) notes.pods = selector_of_pods(claim);
    if (notes.pods.empty()) {
      const std::string doing = "list " + claim.type->pods.through->resource.plural + " of " + claim.job_name;
      return send({.what = Sent::members, .job = key, .claim_uid = {}, .doing = doing, .is_page = true},
                  list_members(claim, notes.members));
    }
    return send({.what = Sent::pods, .job = key, .claim_uid = {}, .doing = "list pods of " + claim.job_name},
                core::list_running_pod(claim.claim.metadata.name.ns, notes.pods));
  }
  const bool reports = step.outcome != nullptr;
  send({.what = reports ? Sent::claim : Sent::removal,
        .job = key,
        .claim_uid = claim.claim.metadata.uid,
        .kind = index_of(claim),
        .doing = verb_on_claim(reports ? "patch" : "delete", *claim.kind, claim.claim.metadata.key)},
       reports ? core::report_outcome(*claim.kind, claim.claim, step.outcome)
               : core::remove_claim(*claim.kind, claim.claim));
}

/// Renews the claim that needs it first, or looks again when that is due.
void JobMachine::renew(const KnownJob& known, const std::string& key, Now now) {
  for (const auto& kept : known.claims) {
    if (kept.kind->mode != core::Mode::granted || is_terminal(kept.claim.status.phase)) continue;
    const auto age = unrenewed_for(kept, now);
    if (age < settings_.renew) {
      schedule(key, now.mono + settings_.renew - age);
      continue;
    }
    return send({.what = Sent::renewal,
                 .job = key,
                 .claim_uid = kept.claim.metadata.uid,
                 .kind = index_of(kept),
                 .doing = verb_on_claim("patch", *kept.kind, kept.claim.metadata.key)},
                renew_claim(kept, now.server));
  }
}

void JobMachine::send(InFlight about, kube::Request request) {
  if (about.what != Sent::event) notes_[about.job].busy = true;
  if (about.type != nullptr) about.list = view_.list_number(*about.type);
  in_flight_.emplace(next_id_, std::move(about));
  out_.push_back({next_id_++, std::move(request)});
}

std::size_t JobMachine::index_of(const KeptClaim& claim) const {
  return static_cast<std::size_t>(claim.kind - view_.kinds().data());
}

}  // namespace konductor::jobs

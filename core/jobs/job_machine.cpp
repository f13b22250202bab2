#include "jobs/job_machine.hpp"

#include "jobs/remains.hpp"
#include "jobs/remark.hpp"
#include "kube/json_fields.hpp"
#include "kube/time.hpp"
#include "model/claim_writes.hpp"
#include "model/event_write.hpp"
#include "model/running_pods.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace konductor::jobs {
namespace {

using nlohmann::json;
using runtime::MonoTime;
using runtime::Now;

constexpr const char* component = "konductor-jobs";  // source of the Events

std::string verb_on_claim(const char* verb, const runtime::KindDeclaration& kind, const std::string& claim) {
  return std::string(verb) + " " + kube::to_string(kind.claim_resource()) + " " + claim;
}

Error claim_names_no_job(const std::string& doing) {
  return {Errc::invalid,
          doing + ": the stored claim does not name its Job; restore its label " + job_uid_label +
              " and its annotation " + job_name_annotation,
          0};
}

/// Returns how long ago this program showed that it takes care of the claim. The time is by the server's clock, so that
/// another replica can go on.
runtime::Duration unrenewed_for(const KeptClaim& kept, Now now) {
  const auto renewed = kube::parse_rfc3339(kept.claim.renew_time);
  const auto since = renewed ? *renewed : runtime::WallTime{runtime::Duration{kept.claim.created}};
  return std::max(now.server - since, runtime::Duration{0});
}

/// Returns the place in line of a Job that waits for a grant, as a clause for messages. It is empty for the first one.
std::string place_in_line(const JobView& view, const KnownJob& known) {
  const auto waits = std::ranges::find_if(known.claims, [](const KeptClaim& one) {
    return one.kind->mode == runtime::Mode::granted && one.claim.phase == runtime::Phase::pending;
  });
  const auto ahead = waits == known.claims.end() ? 0 : view.jobs_before(*waits);
  if (ahead == 0) return {};
  return ahead == 1 ? "; 1 Job waits before it" : "; " + std::to_string(ahead) + " Jobs wait before it";
}

}  // namespace

JobMachine::JobMachine(std::vector<runtime::KindDeclaration> kinds, const JobSettings& settings)
    : settings_(settings), view_(std::move(kinds)) {}

void JobMachine::on_claim(std::size_t kind, const runtime::ViewEvent& event) {
  wake(view_.on_claim(kind, event));
  if (event.kind != runtime::ViewEvent::Kind::apply) return;
  const auto& declared = view_.kinds()[kind];
  const auto claim = parse_stranded_claim(*event.object, declared);
  if (!claim) return;
  log_.push_back({.is_warning = true, .text = claim_names_no_job(verb_on_claim("watch", declared, claim->key)).detail});
}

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
  due = Due{at, known != nullptr && known->job ? known->job->created : 0, key};
  due_.insert(*due);
}

void JobMachine::look_at(const std::string& key, Now now) {
  auto& notes = notes_[key];
  if (notes.busy) return;  // the answer wakes the Job again
  const auto* known = view_.find(key);
  const bool may_ask = known != nullptr && known->job && !known->job->is_over();
  if (known == nullptr || (known->claims.empty() && !may_ask)) {
    view_.forget(key);
    notes_.erase(key);
    return;
  }
  if (now.mono < notes.retry.not_before) return schedule(key, notes.retry.not_before);
  if (!known->job && !known->is_gone) {
    const auto& claim = known->claims.front();
    const kube::NamespacedName job{claim.claim.name.ns, claim.job_name};
    const auto& resource = claim.type->resource;
    const std::string doing = "get " + resource.plural + " " + to_string(job);
    return send({.what = Sent::job, .job = key, .claim_uid = {}, .doing = doing, .type = claim.type},
                kube::get(resource, job));
  }
  const auto needs = known->job ? view_.needs_of(*known->job) : Needs{};
  const auto missing = may_ask ? view_.unlisted(*known->job, needs.all) : JobView::Unlisted{};
  if (missing.kind != nullptr) {
    if (!missing.trouble.empty() && known->job->suspended)
      tell(key, {false, waiting_reason, "konductor jobs cannot serve it: " + missing.trouble}, now);
    return renew(*known, key, now);
  }
  if (known->job) tell(key, remark_on(*known->job, known->claims, needs), now);
  const auto step = next_step(known->job ? &*known->job : nullptr, known->claims, needs.all);
  carry_out(*known, key, step, now);
  if (!notes.busy) renew(*known, key, now);
}

void JobMachine::carry_out(const KnownJob& known, const std::string& key, const Step& step, Now now) {
  if (step.kind == Step::Kind::remove) return remove(known, key, *step.claim, now);
  auto& notes = notes_[key];
  notes.look_at_pods.reset();
  notes.pods.clear();
  notes.pods_ended = false;
  if (step.kind == Step::Kind::rest) return;
  const Job& job = *known.job;  // the other steps are only for Jobs that exist
  const std::string doing = "patch " + job.type->resource.plural + " " + to_string(job.name);
  InFlight about{.what = Sent::claim, .job = key, .claim_uid = {}, .doing = doing, .type = job.type};
  if (step.kind == Step::Kind::ask) {
    const auto& kind = *step.need->kind;
    about.kind = static_cast<std::size_t>(&kind - view_.kinds().data());
    about.doing = verb_on_claim("create", kind, "for job " + to_string(job.name));
    last_asked_ = std::max(now.server, last_asked_ + runtime::Duration{1});
    send(std::move(about), create_claim(job, *step.need, last_asked_));
  } else if (step.kind == Step::Kind::start) {
    for (const auto& claim : known.claims)
      if (!confirm(job, claim)) return;
    about.what = Sent::start;
    notes.started = now.mono;
    send(std::move(about), start_job(job, known.claims));
  } else if (confirm(job, *step.claim)) {
    about.what = Sent::spend;
    send(std::move(about), spend_claim(job, *step.claim));
  }
}

/// Returns whether the claim still existed when this state of the Job was known. Otherwise asks the server. The view of
/// the claims may be old, and show a claim that another replica has deleted.
bool JobMachine::confirm(const Job& job, const KeptClaim& claim) {
  auto& notes = notes_[job.key()];
  if (std::exchange(notes.confirmed_for, job.resource_version) != job.resource_version) notes.confirmed.clear();
  if (notes.confirmed.contains(claim.claim.uid)) return true;
  send({.what = Sent::confirmation,
        .job = job.key(),
        .claim_uid = claim.claim.uid,
        .kind = index_of(claim),
        .doing = verb_on_claim("get", *claim.kind, claim.claim.key)},
       kube::get(claim.kind->claim_resource(), claim.claim.name));
  return false;
}

/// Deletes a claim. If it holds, this first waits until no Pod of the Job runs any more.
void JobMachine::remove(const KnownJob& known, const std::string& key, const KeptClaim& claim, Now now) {
  auto& notes = notes_[key];
  if (claim.holds() && !notes.pods_ended) {
    const bool is_settled = known.job && known.job->finished;
    const auto settled_at = std::max(now.mono + settings_.settle, notes.started + settings_.first_pods);
    if (!notes.look_at_pods) notes.look_at_pods = is_settled ? now.mono : settled_at;
    if (now.mono < *notes.look_at_pods) return schedule(key, *notes.look_at_pods);
    if (notes.pods.empty()) notes.pods = selector_of_pods(claim);
    if (notes.pods.empty())
      return send({.what = Sent::members, .job = key, .claim_uid = {}, .doing = "list jobs of " + claim.job_name},
                  list_members(claim));
    return send({.what = Sent::pods, .job = key, .claim_uid = {}, .doing = "list pods of " + claim.job_name},
                runtime::list_running_pod(claim.claim.name.ns, notes.pods));
  }
  send({.what = Sent::removal,
        .job = key,
        .claim_uid = claim.claim.uid,
        .kind = index_of(claim),
        .doing = verb_on_claim("delete", *claim.kind, claim.claim.key)},
       runtime::remove_claim(*claim.kind, claim.claim));
}

/// Renews the claim that needs it first, or looks again when that is due.
void JobMachine::renew(const KnownJob& known, const std::string& key, Now now) {
  for (const auto& kept : known.claims) {
    if (kept.kind->mode != runtime::Mode::granted || is_terminal(kept.claim.phase)) continue;
    const auto age = unrenewed_for(kept, now);
    if (age < settings_.renew) {
      schedule(key, now.mono + settings_.renew - age);
      continue;
    }
    return send({.what = Sent::renewal,
                 .job = key,
                 .claim_uid = kept.claim.uid,
                 .kind = index_of(kept),
                 .doing = verb_on_claim("patch", *kept.kind, kept.claim.key)},
                renew_claim(kept, now.server));
  }
}

void JobMachine::on_answer(std::uint64_t id, const Result<kube::Response>& answer, Now now) {
  const auto found = in_flight_.find(id);
  if (found == in_flight_.end()) return;
  const InFlight about = std::move(found->second);
  in_flight_.erase(found);
  const auto object = kube::read_answer(answer, about.doing);
  if (about.what == Sent::event) {
    if (!object) log_.push_back({.is_warning = true, .text = object.error().detail});
    return;
  }
  auto& notes = notes_[about.job];
  notes.busy = false;
  if (object) {
    notes.retry = {};
    take(about, *object, now);
  } else {
    fail(about, object.error(), now);
  }
  schedule(about.job, MonoTime::min());
}

void JobMachine::take(const InFlight& about, const json& object, Now now) {
  auto& notes = notes_[about.job];
  switch (about.what) {
    case Sent::claim:
    case Sent::renewal:
      // Without a pause, the unchanged view would ask for the same write at once.
      if (!view_.put_claim(about.kind, object)) fail(about, claim_names_no_job(about.doing), now);
      return;
    case Sent::confirmation:
      if (kube::text_at(object, "metadata.uid") != about.claim_uid) view_.lose_claim(about.job, about.claim_uid);
      if (!view_.put_claim(about.kind, object)) return fail(about, claim_names_no_job(about.doing), now);
      notes.confirmed.insert(kube::text_at(object, "metadata.uid"));
      return;
    case Sent::removal: return view_.lose_claim(about.job, about.claim_uid);
    case Sent::spend: return view_.put_job(object, *about.type, about.list);
    case Sent::job: {
      const auto job = parse_job(object, *about.type);
      if (job && job->key() != about.job) return view_.lose_job(about.job);
      return view_.put_job(object, *about.type, about.list);
    }
    case Sent::members: {
      const auto* known = view_.find(about.job);
      if (known != nullptr && !known->claims.empty()) notes.pods = selector_of_pods(known->claims.front(), object);
      notes.look_at_pods = now.mono + settings_.look_at_pods;
      return;
    }
    case Sent::pods:
      notes.pods_ended = !runtime::shows_running_pod(object);
      if (!notes.pods_ended) notes.look_at_pods = now.mono + settings_.look_at_pods;
      return;
    case Sent::start: {
      view_.put_job(object, *about.type, about.list);
      const auto* known = view_.find(about.job);
      if (known != nullptr) tell(about.job, remark_on_start(known->claims), now);
      return;
    }
    case Sent::event: return;
  }
}

void JobMachine::fail(const InFlight& about, const Error& error, Now now) {
  auto& retry = notes_[about.job].retry;
  if (about.what == Sent::job && about.type->is_optional && error.code == Errc::not_installed)
    return view_.miss_job(about.job);
  if (error.code == Errc::not_found) {
    if (!about.claim_uid.empty()) return view_.lose_claim(about.job, about.claim_uid);
    if (about.what != Sent::claim) return view_.lose_job(about.job);
  }
  // The object has changed, and the watch will show how. Normally nobody needs to hear of that.
  const bool is_old = error.code == Errc::conflict || error.code == Errc::already_exists;
  if (is_old) {
    retry.ask_again(settings_.retry_first, now.mono);
  } else {
    retry.fail(error, {settings_.retry_first, settings_.retry_most}, now.mono);
    log_.push_back({.is_warning = true, .text = error.detail});
  }
  const bool helps_to_wait = is_old || is_retryable(error.code);
  if (!helps_to_wait || retry.failures >= runtime::many_failures)
    tell(about.job, {true, "RequestFailed", error.detail}, now);
}

void JobMachine::tell(const std::string& key, const runtime::PlanEvent& remark, Now now) {
  const auto* known = view_.find(key);
  if (remark.reason.empty() || known == nullptr || !known->job) return;
  auto& told = notes_[key].told;
  if (told.contains(remark.reason + remark.message) || !events_.take(now.mono)) return;
  told.insert(remark.reason + remark.message);
  const Job& job = *known->job;
  runtime::Announcement event{{job.type->kind, job.name, job.uid, job.resource_version, job.type->api_version()},
                              remark};
  // The place changes, and the Event does not. So it is no part of what was told.
  if (remark.reason == waiting_reason) event.event.message += place_in_line(view_, *known);
  log_.push_back({.is_warning = remark.warning,
                  .text = job.type->singular + " " + to_string(job.name) + ": " + event.event.message});
  send({.what = Sent::event, .job = key, .claim_uid = {}, .doing = "create events"},
       runtime::event_write(event, component, next_id_, now.server));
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

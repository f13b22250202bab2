// A JobMachine reports on a Job by Events, and by an annotation that stays when they have expired.
#include "core/model/event_write.hpp"
#include "jobs/controller/job_machine.hpp"
#include "jobs/controller/job_writes.hpp"
#include "kube/values/text.hpp"

#include <algorithm>

namespace konductor::jobs {
namespace {

using core::PlanEvent;

constexpr const char* component = "konductor-jobs";  // source of the Events

/// Returns the place in line of a Job that waits for a grant, as a clause for messages. It is empty for the first one.
std::string place_in_line(const JobView& view, const KnownJob& known) {
  const auto waits = std::ranges::find_if(known.claims, [](const KeptClaim& one) {
    return one.kind->mode == core::Mode::granted && one.claim.status.phase == core::Phase::pending;
  });
  const auto ahead = waits == known.claims.end() ? 0 : view.jobs_before(*waits);
  if (ahead == 0) return {};
  return ahead == 1 ? "; 1 Job waits before it" : "; " + std::to_string(ahead) + " Jobs wait before it";
}

std::string note_of(const PlanEvent& reason) {
  return reason.reason.empty() ? "" : reason.reason + ": " + kube::one_line(reason.message);
}

}  // namespace

/// Publishes the Events about this state of the Job. Returns the reason why it waits.
PlanEvent JobMachine::report(const Job& job, const Needs& needs, Remark remark, kube::Now now) {
  const std::string key = job.key();
  if (job.suspended && !job.is_over())
    for (const auto& doubt : doubts_about(needs)) tell(key, doubt, now);
  if (const auto ring = remark.event.warning ? std::vector<std::string>{} : view_.ring_of(job); !ring.empty()) {
    auto warning = remark_on_ring(ring);
    if (tell(key, warning, now))
      for (const auto& name : ring) schedule(view_.key_of({job.name.ns, name}), kube::MonoTime::min());
    return warning;
  }
  const std::string worry = note_of(remark.if_it_lasts);
  const auto warn_at = notes_[key].worry.since(worry, now.mono) + settings_.warn_after;
  // A former leader may have warned already.
  if (!worry.empty() && (now.mono >= warn_at || job.annotation(waiting_annotation) == worry)) {
    remark = {remark.if_it_lasts};
  } else if (!worry.empty()) {
    schedule(key, warn_at);
  }
  tell(key, remark.event, now, remark.progress);
  return remark.event;
}

/// Publishes an Event, unless it was published before. Returns whether it did.
bool JobMachine::tell(const std::string& key, const PlanEvent& remark, kube::Now now, const std::string& progress) {
  const auto* known = view_.find(key);
  if (remark.reason.empty() || known == nullptr || !known->job) return false;
  auto& told = notes_[key].told;
  if (told.contains(remark.reason + remark.message) || !events_.take(now.mono)) return false;
  told.insert(remark.reason + remark.message);
  const Job& job = *known->job;
  core::Announcement event{{job.type->kind, job.name, job.uid, job.resource_version, job.type->api_version()}, remark};
  // The place changes, and the Event does not. So it is no part of what was told.
  if (remark.reason == waiting_reason) event.event.message += progress + place_in_line(view_, *known);
  event.event.message = kube::one_line(event.event.message);
  log_.push_back({.is_warning = remark.warning,
                  .text = job.type->singular + " " + to_string(job.name) + ": " + event.event.message});
  send({.what = Sent::event, .job = key, .claim_uid = {}, .doing = "create events"},
       core::event_write(event, component, next_id_, now.server));
  return true;
}

/// Writes the reason into the waiting_annotation, or removes that. Returns whether it has sent a request.
bool JobMachine::note(const Job& job, const PlanEvent& reason, kube::Now now) {
  const std::string text = job.is_waiting() ? note_of(reason) : "";
  if (job.is_over() || job.is_cancelled || job.annotation(waiting_annotation) == text) return false;
  if (const auto not_before = notes_[job.key()].note_retry.not_before; now.mono < not_before) {
    schedule(job.key(), not_before);
    return false;
  }
  const std::string doing = "patch " + job.type->resource.plural + " " + to_string(job.name);
  send({.what = Sent::note, .job = job.key(), .claim_uid = {}, .doing = doing, .type = job.type},
       note_on_job(job, text));
  return true;
}

}  // namespace konductor::jobs

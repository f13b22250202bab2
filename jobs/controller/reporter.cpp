#include "jobs/controller/reporter.hpp"

#include "core/model/event_write.hpp"
#include "jobs/controller/workload_calls.hpp"
#include "jobs/controller/workload_keys.hpp"
#include "jobs/controller/workload_patches.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/trimming.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <functional>

namespace konductor::jobs {
namespace {

using core::PlanEvent;

constexpr auto refusal_pause = std::chrono::seconds{10};    // at least, between two writes about a refused start
constexpr auto refusal_refresh = std::chrono::minutes{20};  // by default the API server keeps an Event for an hour
constexpr std::size_t max_place = 1000;                     // Jobs further back in line are not counted
constexpr std::size_t max_published = 256;  // after so many different Events of one Job, earlier ones may repeat

std::size_t hash_of(const PlanEvent& event) {
  return std::hash<std::string>{}(event.reason + event.message);
}

/// Returns the place in line of a Job that waits for a grant, as a clause for messages. It is empty for the first one.
std::string place_in_line(const JobView& view, const KnownJob& known) {
  const auto waits = std::ranges::find_if(known.claims, [](const KeptClaim& one) {
    return one.kind->mode == core::Mode::granted && one.claim.status.phase == core::Phase::pending &&
           !one.claim.stands_by();
  });
  const auto ahead = waits == known.claims.end() ? 0 : view.jobs_before(*waits, max_place);
  if (ahead == 0) return {};
  return fmt::format("; {}{} {}{} before it", ahead == max_place ? "at least " : "", ahead, waits->type->noun(),
                     ahead == 1 ? " waits" : "s wait");
}

std::string annotation_text(const PlanEvent& reason) {
  return reason.reason.empty() ? "" : reason.reason + ": " + kube::one_line(reason.message);
}

}  // namespace

PlanEvent Reporter::report(const Workload& job, const Requirements& needs, Explanation explanation, kube::Now now) {
  const std::string key = job.key();
  if (job.suspended && !job.is_over())
    for (const auto& warning : warnings_about(job, needs)) publish(key, warning, now);
  const auto cycle = explanation.event.warning ? std::vector<std::string>{} : use_.view.cycle_of(job);
  PerJob& known = jobs_[key];
  note_cycle(key, cycle);
  if (!cycle.empty()) {
    known.obstacle = obstacle_of(job, explanation, cycle);
    auto warning = deadlock_event(job, cycle);
    publish(key, warning, now);
    return warning;
  }
  const std::string late = annotation_text(explanation.late_warning);
  const auto warn_at = known.late_warning.since(late, now.mono) + use_.settings.warn_after;
  // A former leader may have warned already.
  const bool is_due = now.mono >= warn_at || job.annotation(waiting_annotation) == late;
  // A running Pod names no needs, so each kind whose claims are not listed yet may have the one that it lacks.
  const bool is_certain = job.suspended || use_.view.synced();
  if (!late.empty() && is_due && is_certain) {
    explanation.event = std::exchange(explanation.late_warning, {});
    explanation.progress.clear();
  } else if (!late.empty()) {
    use_.due.add(key, is_due ? now.mono + use_.settings.warn_after : warn_at);
  }
  // Between two reasons a Job has none for a moment. An alert must not resolve then.
  if (!explanation.event.reason.empty() || needs.all.empty() || !job.suspended)
    known.obstacle = obstacle_of(job, explanation);
  // A new leader must not repeat the Event of each Job that waits.
  if (!explanation.event.warning && job.annotation(waiting_annotation) == annotation_text(explanation.event))
    return explanation.event;
  if (publish(key, explanation.event, now, explanation.progress) && explanation.event.reason == core::order_unknown) {
    // A Job that has its grant learns nothing from its own claim.
    for (const Requirement& need : needs.all)
      for (const auto& other : use_.view.work_order().tied_with(job, need)) publish(other, explanation.event, now);
  }
  return explanation.event;
}

/// If the annotation is refused too, `kondctl why` needs an Event that names the Job's present resourceVersion.
void Reporter::report_refusal(const Workload& job, const PlanEvent& refusal, kube::Now now) {
  PerJob& known = jobs_[job.key()];
  // The server's words name the Job. Without them the refused Jobs of a namespace have one cause.
  known.obstacle = obstacle_of(job, {{true, refusal.reason, {}}});
  if (job.annotation(waiting_annotation) == annotation_text(refusal)) return;
  std::string state = job.resource_version + refusal.message;
  if (now.mono < known.refusal_published + (state == known.refused_state ? refusal_refresh : refusal_pause)) return;
  known.published.erase(hash_of(refusal));
  if (!publish(job.key(), refusal, now)) return;
  known.refused_state = std::move(state);
  known.refusal_published = now.mono;
}

/// The other Jobs of a cycle see no change of their own when it begins or ends. So this wakes them.
void Reporter::note_cycle(const std::string& key, const std::vector<std::string>& cycle) {
  const std::string ns = namespace_in(key);
  const std::string members = fingerprint(joined(cycle));
  if (const auto before = cycles_.find(key); before != cycles_.end()) {
    if (before->second == members) return;
    const auto stale = of_namespace(cycles_, ns);
    for (const auto& [other, its_cycle] : stale) use_.due.add(other);
    cycles_.erase(stale.begin(), stale.end());
  }
  if (cycle.empty()) return;
  cycles_[key] = members;
  for (const auto& name : cycle)
    if (const auto other = use_.view.key_of({ns, name}); !other.empty() && !cycles_.contains(other))
      use_.due.add(other);
}

void Reporter::forget(const std::string& key) {
  note_cycle(key, {});
  jobs_.erase(key);
  if (const std::string ns = namespace_in(key); of_namespace(jobs_, ns).empty()) namespace_rates_.erase(ns);
}

bool Reporter::take_event_slot(const std::string& ns, bool is_warning, kube::MonoTime now) {
  // Events do not wait for room in the outbox, and one reconcile can have hundreds.
  if (use_.outbox.in_flight(ns) >= use_.settings.parallel * 3 / 4) return false;
  const auto rate = is_warning ? &EventRates::warnings : &EventRates::normal;
  kube::Pacer& own = namespace_rates_.try_emplace(ns, EventRates{{20, 200}, {20, 200}}).first->second.*rate;
  return own.next(now) <= now && (rates_.*rate).take(now) && own.take(now);
}

std::optional<Obstacle> Reporter::obstacle(const std::string& key) const {
  const auto known = jobs_.find(key);
  return known == jobs_.end() ? std::nullopt : known->second.obstacle;
}

bool Reporter::publish(const std::string& key, const PlanEvent& event, kube::Now now, const std::string& progress) {
  const auto* known = use_.view.find(key);
  if (event.reason.empty() || known == nullptr || !known->job) return false;
  auto& published = jobs_[key].published;
  const Workload& job = *known->job;
  if (published.contains(hash_of(event)) || !take_event_slot(job.name.ns, event.warning, now.mono)) return false;
  if (published.size() >= max_published) published.clear();
  published.insert(hash_of(event));
  core::Announcement announcement{{job.type->kind, job.name, job.uid, job.resource_version, job.type->api_version()},
                                  event};
  std::string& message = announcement.event.message;
  // The place changes, and the Event does not. So it is no part of `published`.
  if (event.reason == waiting_reason) message += progress + place_in_line(use_.view, *known);
  message = kube::one_line(message);
  log_.push_back(
      {.is_warning = event.warning, .text = job.type->singular + " " + to_string(job.name) + ": " + message});
  const std::string component = fmt::format("konductor-{}", job.type->program());
  auto request = core::event_write(announcement, component, use_.outbox.next_id(), now.server);
  use_.outbox.send({.job = key, .doing = "create events", .take = {}, .lane = Call::Lane::event}, std::move(request));
  return true;
}

bool Reporter::annotate(const Workload& job, const PlanEvent& reason, kube::Now now) {
  if (job.type->is_pod() && !job.suspended) return false;  // the admission policy would refuse it
  const std::string text = job.is_waiting() ? annotation_text(reason) : "";
  if (job.is_over() || job.is_cancelled || job.annotation(waiting_annotation) == text) return false;
  if (const auto not_before = use_.outbox.retry(job.key(), Call::Lane::annotation).not_before; now.mono < not_before) {
    use_.due.add(job.key(), not_before);
    return false;
  }
  // A second leader may not know of the refusal. The two must not overwrite each other without a pause.
  const bool is_refusal = reason.reason == start_refused;
  if (is_refusal && now.mono < jobs_[job.key()].refusal_annotated + refusal_pause) return false;
  Call call = job_write_call(use_.view, job, [this, is_refusal, key = job.key()](kube::Now then) {
    if (is_refusal) jobs_[key].refusal_annotated = then.mono;
  });
  call.lane = Call::Lane::annotation;
  use_.outbox.send(std::move(call), annotate_waiting(job, text));
  return true;
}

}  // namespace konductor::jobs

#include "jobs/controller/reporter.hpp"

#include "core/model/event_write.hpp"
#include "core/model/reasons.hpp"
#include "jobs/claims/pod_rules.hpp"
#include "jobs/controller/workload_calls.hpp"
#include "jobs/controller/workload_patches.hpp"
#include "jobs/workloads/trimming.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <functional>

namespace konductor::jobs {
namespace {

using core::PlanEvent;

constexpr auto refusal_pause = std::chrono::seconds{10};  // minimum time between two writes about a refused start
constexpr auto event_refresh = std::chrono::minutes{20};  // repeats an Event, which expires after an hour
constexpr kube::Duration rate_limit_pause = std::chrono::seconds{10};
constexpr kube::Duration max_timer = std::chrono::hours{1};  // a time in a status may be centuries away
constexpr std::size_t max_position = 1000;                   // counting the claims ahead stops here
constexpr std::size_t max_published = 256;  // Events remembered per workload; older ones may be published again

std::string annotation_text(const std::optional<PlanEvent>& event) {
  return event ? event->reason + ": " + kube::one_line(event->message) : "";
}

std::size_t hash_of(const PlanEvent& event) {
  return std::hash<std::string>{}(annotation_text(event));
}

/// Returns a clause such as "; 3 Jobs wait before it", or an empty string if no workload is ahead.
std::string position_clause(const WorkloadView& view, const KnownWorkload& known) {
  const auto waits = std::ranges::find_if(known.claims, [](const auto& managed) {
    return managed.kind->mode == core::Mode::granted && managed.claim.status.phase == core::Phase::pending &&
           !managed.claim.stands_by();
  });
  const auto ahead = waits == known.claims.end() ? 0 : view.claims_ahead(*waits, max_position);
  if (ahead == 0) return {};
  const char* noun = waits->type->noun();
  if (ahead == 1) return fmt::format("; 1 {} waits before it", noun);
  if (ahead == max_position) return fmt::format("; at least {} {}s wait before it", ahead, noun);
  return fmt::format("; {} {}s wait before it", ahead, noun);
}

}  // namespace

std::optional<PlanEvent> Reporter::report(const Workload& workload, const Requirements& requirements,
                                          Explanation explanation, kube::Now now) {
  const std::string key = workload.key();
  remember_annotated_event(workload);
  if (workload.suspended && !workload.is_over())
    for (const auto& warning : warnings_about(workload, requirements)) publish(key, warning, now);
  if (const auto warning = waiting_replica_event(workload, requirements.all)) publish_repeatedly(key, *warning, now);

  // A dependency cycle is reported only if nothing else is wrong.
  const auto cycle = explanation.is_warning() ? std::vector<std::string>{} : parts_.view.cycle_of(workload);
  update_cycle(key, cycle);
  if (!cycle.empty()) {
    workloads_[key].obstacle = obstacle_of(workload, explanation, cycle);
    auto warning = deadlock_event(workload, cycle);
    publish(key, warning, now);
    return warning;
  }

  if (explanation.changes_at)
    parts_.due.add(key, now.mono + std::min<kube::Duration>(*explanation.changes_at - now.server, max_timer));
  promote_late_warning(workload, explanation, now.mono);
  // A waiting workload briefly has no reason between two reasons. Keep its obstacle, so that no alert resolves.
  const bool is_between_reasons = !explanation.event && !requirements.all.empty() && workload.suspended;
  if (!is_between_reasons) workloads_[key].obstacle = obstacle_of(workload, explanation);
  if (!explanation.event) return std::nullopt;
  const PlanEvent& event = *explanation.event;
  if (is_passing(workload, requirements, event, now.mono)) return std::nullopt;
  // The annotation shows that this wait has been reported. A new leader must not repeat the Event of every workload.
  if (!event.warning && workload.annotation(waiting_annotation) == annotation_text(event)) return event;
  if (explanation.ends_workload) {
    publish_failure(key, event, now);
    return event;
  }
  const bool is_published = publish(key, event, now, explanation.progress);
  if (is_published && event.reason == core::order_unknown) {
    // Workloads with one key were created in the same second, and nobody knows which is newer. Warn them all.
    for (const Requirement& requirement : requirements.all)
      for (const auto& other : parts_.view.work_order().tied_with(workload, requirement)) publish(other, event, now);
  }
  return event;
}

/// For a Warning that the waiting_annotation does not show, and that may apply for days.
void Reporter::publish_repeatedly(const std::string& key, const PlanEvent& event, kube::Now now) {
  PerWorkload& state = workloads_[key];
  if (now.mono >= state.repeat_at) {
    state.published.erase(hash_of(event));
    const kube::Duration pause = publish(key, event, now) ? kube::Duration{event_refresh} : rate_limit_pause;
    state.repeat_at = now.mono + pause;
  }
  parts_.due.add(key, state.repeat_at);
}

/// The annotation shows which Event a previous leader has published last.
void Reporter::remember_annotated_event(const Workload& workload) {
  PerWorkload& state = workloads_[workload.key()];
  const std::string_view annotated = workload.annotation(waiting_annotation);
  if (!state.is_reported && !annotated.empty()) state.published.insert(std::hash<std::string_view>{}(annotated));
  state.is_reported = true;
}

/// A workload with several locks often waits only briefly for its next lock. That is not worth two writes, so a new
/// reason for the wait is reported only when the annotation has been out of date for that long.
bool Reporter::is_passing(const Workload& workload, const Requirements& requirements, const PlanEvent& event,
                          kube::MonoTime now) {
  const std::string_view reported = workload.annotation(waiting_annotation);
  const bool is_outdated = event.reason == core::waiting_reason && reported != annotation_text(event) &&
                           std::ranges::count_if(requirements.all, &Requirement::is_held) > 1;
  const auto due =
      workloads_[workload.key()].outdated.since(is_outdated ? reported : "", now) + parts_.settings.brief_wait;
  if (!is_outdated || reported.empty() || now >= due) return false;
  parts_.due.add(workload.key(), due);
  return true;
}

void Reporter::promote_late_warning(const Workload& workload, Explanation& explanation, kube::MonoTime now) {
  const std::string text = annotation_text(explanation.late_warning);
  // since() restarts the timer when the text changes. So it must also see an empty text, before the early return.
  const auto warn_at = workloads_[workload.key()].late_warning.since(text, now) + parts_.settings.warn_after;
  if (text.empty()) return;
  // If the annotation has the warning, a previous leader has waited already.
  if (now < warn_at && workload.annotation(waiting_annotation) != text) return parts_.due.add(workload.key(), warn_at);
  // A running Pod no longer names its kinds. So its claim counts as lost only when the claims of all kinds are listed.
  if (!workload.suspended && !parts_.view.synced())
    return parts_.due.add(workload.key(), now + parts_.settings.warn_after);
  explanation.event = std::exchange(explanation.late_warning, std::nullopt);
  explanation.progress.clear();
}

/// Repeats the Event: admission may refuse the annotation too, and `kondctl why` then needs an Event that is current.
void Reporter::report_refusal(const Workload& workload, const PlanEvent& refusal, kube::Now now) {
  PerWorkload& state = workloads_[workload.key()];
  // Leave out the message, which names the workload. So all refused workloads of a namespace share one cause.
  state.obstacle = obstacle_of(workload, {PlanEvent{/*warning=*/true, refusal.reason, {}}});
  if (workload.annotation(waiting_annotation) == annotation_text(refusal)) return;
  // The Event is repeated soon if the workload or the message has changed, and otherwise only before it expires.
  std::string version = workload.resource_version + refusal.message;
  const bool is_unchanged = version == state.refused_state;
  const kube::Duration pause = is_unchanged ? event_refresh : refusal_pause;
  if (now.mono < state.refusal_published + pause) return;
  // publish() would skip an Event that it remembers.
  state.published.erase(hash_of(refusal));
  if (!publish(workload.key(), refusal, now)) return;
  state.refused_state = std::move(version);
  state.refusal_published = now.mono;
}

/// The other members of a cycle are queued, because they get no watch event about it.
void Reporter::update_cycle(const std::string& key, const std::vector<std::string>& cycle) {
  const std::string ns = namespace_in(key);
  const std::string cycle_id = fingerprint(fmt::to_string(fmt::join(cycle, ", ")));
  if (const auto previous = cycles_.find(key); previous != cycles_.end()) {
    if (previous->second == cycle_id) return;
    // The cycle has changed. Let all workloads in cycles of this namespace search again.
    const auto stale = of_namespace(cycles_, ns);
    for (const auto& [other, other_id] : stale) parts_.due.add(other);
    cycles_.erase(stale.begin(), stale.end());
  }
  if (cycle.empty()) return;
  cycles_[key] = cycle_id;
  for (const auto& name : cycle)
    if (const auto other = parts_.view.key_of_dependent({ns, name}); !other.empty() && !cycles_.contains(other))
      parts_.due.add(other);
}

void Reporter::forget(const std::string& key) {
  update_cycle(key, {});
  workloads_.erase(key);
  if (const std::string ns = namespace_in(key); of_namespace(workloads_, ns).empty()) namespace_rates_.erase(ns);
}

bool Reporter::take_event_slot(const std::string& ns, bool is_warning, kube::MonoTime now) {
  // Events bypass Outbox::has_capacity(), and one reconcile can have hundreds. So they need a limit of their own.
  if (parts_.outbox.in_flight(ns) >= parts_.settings.parallel * 3 / 4) return false;
  const kube::Pacer half_rate(/*per_second=*/20, /*burst=*/200);
  EventRates& rates = namespace_rates_.try_emplace(ns, EventRates{half_rate, half_rate}).first->second;
  kube::Pacer& local = is_warning ? rates.warnings : rates.normal;
  kube::Pacer& global = is_warning ? rates_.warnings : rates_.normal;
  if (local.next(now) > now) return false;
  if (!global.take(now)) return false;
  return local.take(now);
}

std::optional<Obstacle> Reporter::obstacle(const std::string& key) const {
  const auto found = workloads_.find(key);
  return found == workloads_.end() ? std::nullopt : found->second.obstacle;
}

bool Reporter::publish(const std::string& key, const PlanEvent& event, kube::Now now, const std::string& progress) {
  const auto* known = parts_.view.find(key);
  if (known == nullptr || !known->workload) return false;
  auto& published = workloads_[key].published;
  const Workload& workload = *known->workload;
  if (published.contains(hash_of(event))) return false;
  if (!take_event_slot(workload.name.ns, event.warning, now.mono)) return false;
  if (published.size() >= max_published) published.clear();
  published.insert(hash_of(event));
  const WorkloadType& type = *workload.type;
  core::Announcement announcement{
      {type.kind, workload.name, workload.uid, workload.resource_version, type.api_version()}, event};
  std::string& message = announcement.event.message;
  // Progress and position are added after the hash, so that their changes cause no new Event.
  if (event.reason == core::waiting_reason) message += progress + position_clause(parts_.view, *known);
  message = kube::one_line(message);
  log_.push_back({event.warning, fmt::format("{} {}: {}", type.singular, to_string(workload.name), message)});
  const std::string component = fmt::format("konductor-{}", type.program());
  auto request = core::event_write(announcement, component, parts_.outbox.next_id(), now.server);
  parts_.outbox.send({key, "create events", /*handle=*/{}, Call::Lane::event}, std::move(request));
  return true;
}

void Reporter::publish_failure(const std::string& key, const PlanEvent& event, kube::Now now) {
  const auto* known = parts_.view.find(key);
  if (known == nullptr || !known->workload) return;
  const Workload& workload = *known->workload;
  if (!workload.type->is_batch_job() || !workload.manager.empty()) {
    publish(key, event, now);
  } else if (!workload.suspended) {
    publish(key, {event.warning, event.reason, fmt::format("the Job is being stopped: {}", event.message)}, now);
  } else if (workloads_[key].published.insert(hash_of(event)).second) {
    log_.push_back({event.warning, fmt::format("{} {}: {}", workload.type->singular, to_string(workload.name),
                                               kube::one_line(event.message))});
  }
}

bool Reporter::annotate(const Workload& workload, const std::optional<PlanEvent>& reason, kube::Now now) {
  if (workload.type->is_pod() && !workload.suspended) return false;  // the admission policy would refuse it
  const std::string text = workload.is_waiting() ? annotation_text(reason) : "";
  if (workload.is_over() || workload.is_cancelled || workload.annotation(waiting_annotation) == text) return false;
  const std::string key = workload.key();
  if (const auto not_before = parts_.outbox.retry(key, Call::Lane::annotation).not_before; now.mono < not_before) {
    parts_.due.add(key, not_before);
    return false;
  }
  // A second leader may not know of the refusal. The pause keeps the two from overwriting each other in a loop.
  const bool is_refusal = reason && reason->reason == start_refused;
  if (is_refusal && now.mono < workloads_[key].refusal_annotated + refusal_pause) return false;
  Call call = patch_call(parts_.view, workload, [this, is_refusal, key](kube::Now then) {
    if (is_refusal) workloads_[key].refusal_annotated = then.mono;
  });
  call.lane = Call::Lane::annotation;
  parts_.outbox.send(std::move(call), set_annotation(workload, waiting_annotation, text));
  return true;
}

}  // namespace konductor::jobs

#include "jobs/controller/pending_check.hpp"

#include "jobs/claims/reasons.hpp"
#include "jobs/controller/pod_lists.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "jobs/workloads/trimming.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <utility>

// A list of Pods takes several calls of check(). Each call requests one page, on_pods() handles the response, and the
// response queues the workload again.
namespace konductor::jobs {
namespace {

/// If a container starts after the list of Pods, but before the write that fails its Job, the container is killed. So
/// a list can fail a Job only while it is fresh by both of these limits. All pages of a list show the Pods as they were
/// at the first page, which is why the time since the first request counts too.
constexpr kube::Duration max_time_since_last_page = std::chrono::seconds{2};
constexpr kube::Duration max_time_since_first_request = std::chrono::seconds{30};
/// During an outage of the API server, no kubelet can report that a container has started. They get this long after it.
constexpr kube::Duration time_to_report = std::chrono::minutes{1};

}  // namespace

void PendingCheck::forget(const std::string& key) {
  workloads_.erase(key);
  started_in_contact_.erase(key);
}

void PendingCheck::lose_contact() {
  contact_since_.reset();
  started_in_contact_.clear();
}

std::optional<core::PlanEvent> PendingCheck::check(const Workload& workload, const Claims& claims, kube::Now now) {
  if (workload.suspended || workload.is_over()) return std::nullopt;
  const std::string key = workload.key();
  PerWorkload& state = workloads_[key];
  if (std::string run = fingerprint(workload.annotation(started_annotation)); run != state.run)
    state = {.run = std::move(run)};
  state.has_started = state.has_started || workload.has_progress;
  warn_of_ignored_timeout(workload, claims, now);

  const auto started = pending_since(workload, claims);
  if (!started || state.has_started) {
    state.warning.reset();
    return std::nullopt;
  }
  std::optional<core::PlanEvent> failure;
  if (workload.type->is_pod()) {
    check_pod(workload, claims, *started, now);
  } else {
    failure = check_job(workload, claims, *started, now);
  }
  if (state.warning && !failure) reporter_.publish(key, state.warning->event, now);
  return failure;
}

void PendingCheck::check_pod(const Workload& pod, const Claims& claims, kube::WallTime started, kube::Now now) {
  PerWorkload& state = workloads_.at(pod.key());
  note_gates(state, !pod.scheduling_gates.empty(), now.server);
  if (state.is_gated) return;  // the watch shows when the other controller removes its gate
  const kube::WallTime since = std::max(started, state.gates_open_at);
  const kube::WallTime warn_at = since + pending_warning_after;
  if (now.server < warn_at) return parts_.due.add(pod.key(), now.mono + (warn_at - now.server));
  PodSurvey survey;
  survey.cause = pod.pending;
  warn(pod, claims, survey, since);
}

std::optional<core::PlanEvent> PendingCheck::check_job(const Workload& job, const Claims& claims,
                                                       kube::WallTime started, kube::Now now) {
  PerWorkload& state = workloads_.at(job.key());
  const kube::WallTime since = std::max(started, state.gates_open_at);
  const PodSurvey pods = state.complete ? state.complete->pods : PodSurvey{};
  const kube::WallTime listed_at = state.complete ? state.complete->began : kube::WallTime::min();

  // The Pods are listed when the Warning is due. After the Warning they are listed again at the same interval, because
  // the Job's status does not show an init container that has started meanwhile.
  kube::WallTime list_at = pending_deadline(since, pending_warning_after, pods.first_created);
  if (listed_at >= list_at) {
    warn(job, claims, pods, since);
    list_at = listed_at + pending_warning_after;
  } else {
    state.warning.reset();
  }

  // If even the first Pod was created after the deadline, it may replace a Pod that has worked. A controller that has
  // restarted cannot know that, so the Job gets only the Warning. A Job without a Pod passes this test, because an
  // empty optional is less than any time. Without a complete list, `listed_at` is less than any deadline.
  if (const auto timeout = timeout_of(job); timeout && pods.first_created <= since + *timeout) {
    const kube::WallTime fail_at = std::max(since + *timeout, earliest_failure(job.key(), now.server));
    // Only a fresh list that began after the deadline can fail the Job, and each list can do so only once.
    if (listed_at >= fail_at && now.mono <= state.complete->is_fresh_until) {
      state.complete->is_fresh_until = kube::MonoTime::min();
      return pending_timeout_event(*timeout, pods);
    }
    list_at = std::min(list_at, fail_at);
  }

  if (now.server >= list_at) {
    list_pods(job, *held_grant(claims), now);
  } else {
    state.in_progress.reset();
    parts_.due.add(job.key(), now.mono + (list_at - now.server));
  }
  return std::nullopt;
}

/// Returns nothing if the Job must not be failed.
std::optional<kube::Duration> PendingCheck::timeout_of(const Workload& job) const {
  const kube::Duration timeout = wait_options_of(job).options.pending_timeout.value_or(parts_.settings.pending_timeout);
  if (timeout == no_pending_timeout || exemption_from_timeout(job, workloads_.at(job.key()).had_gated_pod))
    return std::nullopt;
  return timeout;
}

/// A controller that has just started or taken over cannot know whether there was an outage. So only a Job that was
/// started during the current contact can fail earlier than a minute into that contact.
kube::WallTime PendingCheck::earliest_failure(const std::string& key, kube::WallTime now) const {
  kube::WallTime reachable_since = workloads_.at(key).reached_again_at;
  if (!contact_since_ || !started_in_contact_.contains(key))
    reachable_since = std::max(reachable_since, contact_since_.value_or(now));
  return reachable_since + time_to_report;
}

void PendingCheck::warn_of_ignored_timeout(const Workload& workload, const Claims& claims, kube::Now now) {
  // A Pod needs no Warning here, because it got the same Warning while it waited.
  if (workload.type->is_pod() || !workload.has_annotation(pending_timeout_annotation)) return;
  if (wait_options_of(workload).options.pending_timeout == no_pending_timeout) return;
  auto why = exemption_from_timeout(workload, workloads_.at(workload.key()).had_gated_pod);
  // Until the claims of all kinds are listed, the Job may hold a claim that the view does not show.
  if (!why && held_grant(claims) == nullptr && parts_.view.synced())
    why = "the Job holds nothing. Use activeDeadlineSeconds";
  if (!why) return;
  const std::string message = fmt::format("{} has no effect, because {}", pending_timeout_annotation, *why);
  reporter_.publish(workload.key(), {/*warning=*/true, annotation_ignored_reason, message}, now);
}

/// Keeps the first Warning for each kind of cause. The details change often, as from ErrImagePull to ImagePullBackOff.
void PendingCheck::warn(const Workload& workload, const Claims& claims, const PodSurvey& pods, kube::WallTime since) {
  std::optional<Warning>& warning = workloads_.at(workload.key()).warning;
  const auto cause = pods.cause ? std::optional(pods.cause->kind) : std::nullopt;
  if (warning && warning->cause == cause) return;
  warning = {not_started_event(workload, claims, pods), cause, {workload.name, since, pending_reason(pods.cause)}};
}

void PendingCheck::list_pods(const Workload& job, const ManagedClaim& claim, kube::Now now) {
  std::optional<Listing>& listing = workloads_.at(job.key()).in_progress;
  if (!listing) listing = Listing{.began = now.server, .is_fresh_until = now.mono + max_time_since_first_request};
  kube::ListOptions options;
  options.label_selector = selector_of_pods(claim);
  listing->pages.set_next_page(options);
  auto handle = [this, key = job.key()](const Result<nlohmann::json>& page, kube::Now then) {
    return on_pods(key, page, then);
  };
  parts_.outbox.send({job.key(), "list pods of " + job.name.name, std::move(handle)},
                     kube::list(pod_type().resource, job.name.ns, options));
}

// A list never counts as a success. Otherwise it would reset the back-off of the write that fails the Job.
Result<CallResult> PendingCheck::on_pods(const std::string& key, const Result<nlohmann::json>& page, kube::Now now) {
  const auto found = workloads_.find(key);
  if (found == workloads_.end() || !found->second.in_progress) return CallResult::undecided;
  PerWorkload& state = found->second;
  Listing& listing = *state.in_progress;
  if (!page && listing.pages.reduce_after(page.error())) return CallResult::undecided;
  if (!page) {
    // An outage that leaves the connections silent does not break the watch for minutes.
    const Errc code = page.error().code;
    state.is_unreachable = state.is_unreachable || code == Errc::unavailable || code == Errc::timeout;
    state.in_progress.reset();
    return std::unexpected(page.error());
  }
  if (state.is_unreachable) state.reached_again_at = now.server;
  state.is_unreachable = false;
  const bool is_looping = !listing.pages.take(*page);
  if (is_looping) {
    state.in_progress.reset();
    return std::unexpected(
        Error{Errc::protocol_violation, "the API server sent the same continue token twice in a list"});
  }
  listing.pods = with_pods(std::move(listing.pods), *page);
  state.has_started = state.has_started || listing.pods.has_started_pod;
  if (listing.pages.has_more() && !state.has_started) return CallResult::undecided;

  note_gates(state, listing.pods.has_gated_pod, now.server);
  if (const auto opened = listing.pods.last_opened) {
    state.had_gated_pod = true;
    state.gates_open_at = std::max(state.gates_open_at, *opened);
  }
  listing.is_fresh_until = std::min(listing.is_fresh_until, now.mono + max_time_since_last_page);
  state.complete = std::exchange(state.in_progress, std::nullopt);
  return CallResult::undecided;
}

/// Nothing records when another controller has removed its gate. So the wait begins at the first look without a gate.
void PendingCheck::note_gates(PerWorkload& state, bool is_gated, kube::WallTime now) {
  if (is_gated || state.is_gated) state.gates_open_at = now;
  state.is_gated = is_gated;
  state.had_gated_pod = state.had_gated_pod || is_gated;
}

std::vector<PendingHolder> PendingCheck::pending_holders() const {
  std::vector<PendingHolder> holders;
  for (const auto& [key, state] : workloads_)
    if (state.warning) holders.push_back(state.warning->holder);
  return holders;
}

}  // namespace konductor::jobs

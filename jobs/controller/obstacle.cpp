#include "jobs/controller/obstacle.hpp"

#include "jobs/controller/failure.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/trimming.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace konductor::jobs {
namespace {

kube::WallTime waiting_since(const Workload& job) {
  return job.suspended_since.value_or(kube::WallTime{kube::Duration{job.created}});
}

}  // namespace

std::optional<Obstacle> obstacle_of(const Workload& job, const Explanation& explanation,
                                    const std::vector<std::string>& cycle) {
  const std::string& ns = job.name.ns;
  if (!cycle.empty()) return Obstacle{Obstacle::deadlock, "Deadlock", job.type->kind, {ns, std::ranges::min(cycle)}};
  // The metrics show a missing object at once, so that an alert about the wait does not resolve when it is deleted.
  const bool is_missing = explanation.late_warning.reason == not_found_reason;
  const core::PlanEvent& event = is_missing ? explanation.late_warning : explanation.event;
  const Requirement* need = explanation.need;
  if (!event.warning) {
    if (need == nullptr || !need->is_own()) return std::nullopt;
    return Obstacle{.cause = Obstacle::closed, .object = {ns, {}}, .detail = fingerprint(joined(need->items))};
  }
  if (event.reason == core::order_unknown) return std::nullopt;  // the Job gets its turn all the same
  const auto cause = event.reason == dependency_failed ? Obstacle::failed : Obstacle::other;
  if (need == nullptr || need->is_own())
    return Obstacle{
        cause, event.reason, {}, {ns, {}}, fingerprint(need == nullptr ? event.message : explanation.cause)};
  return Obstacle{event.reason == not_found_reason ? Obstacle::not_found : cause,
                  event.reason,
                  need->kind->names.kind + (need->kind->yields_name ? "." + need->kind->group : ""),
                  {need->ns.empty() ? ns : need->ns, need->primitive}};
}

std::vector<BlockedJobs> by_root_cause(std::span<const WaitingJob> waiting) {
  std::set<std::pair<std::string_view, std::string_view>> awaitable;
  for (const auto& one : waiting)
    if (one.job->type->is_native()) awaitable.emplace(one.job->name.ns, one.job->name.name);
  std::map<Obstacle, std::vector<const WaitingJob*>> groups;
  for (const auto& one : waiting) {
    if (!one.obstacle) continue;
    const auto waits_too = [&](const std::string& name) { return awaitable.contains({one.job->name.ns, name}); };
    if (one.obstacle->cause != Obstacle::closed || std::ranges::none_of(one.awaited, waits_too))
      groups[*one.obstacle].push_back(&one);
  }
  std::multimap<std::size_t, BlockedJobs> ranked;
  std::map<std::pair<std::string_view, bool>, std::size_t> causes;  // by namespace, for each of the two metrics
  for (const auto& [obstacle, jobs] : groups) {
    const WaitingJob* longest = std::ranges::min(
        jobs, {}, [](const WaitingJob* one) { return std::tuple(waiting_since(*one->job), one->job->name.name); });
    const Workload& first = *longest->job;
    BlockedJobs blocked{obstacle, jobs.size(), waiting_since(first),
                        obstacle.reason == start_refused ? longest->refusal : ""};
    if (obstacle.kind.empty()) {
      blocked.obstacle.kind = first.type->kind;
      blocked.obstacle.object = first.name;
    }
    ranked.emplace(causes[{first.name.ns, obstacle.cause == Obstacle::closed}]++, std::move(blocked));
  }
  std::vector<BlockedJobs> all;
  all.reserve(ranked.size());
  for (auto& [rank, blocked] : ranked) all.push_back(std::move(blocked));
  return all;
}

}  // namespace konductor::jobs

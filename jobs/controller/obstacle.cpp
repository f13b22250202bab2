#include "jobs/controller/obstacle.hpp"

#include "core/model/reasons.hpp"
#include "jobs/controller/failure.hpp"
#include "jobs/workloads/trimming.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace konductor::jobs {
namespace {

kube::WallTime waiting_since(const Workload& workload) {
  return workload.suspended_since.value_or(kube::WallTime{kube::Duration{workload.created}});
}

std::map<Obstacle, std::vector<const WaitingWorkload*>> group_by_obstacle(std::span<const WaitingWorkload> waiting) {
  // Dependencies are known only for Jobs and Pods.
  std::set<std::pair<std::string_view, std::string_view>> waiting_names;
  for (const auto& entry : waiting)
    if (entry.workload->type->is_native()) waiting_names.emplace(entry.workload->name.ns, entry.workload->name.name);
  std::map<Obstacle, std::vector<const WaitingWorkload*>> groups;
  for (const auto& entry : waiting) {
    if (!entry.obstacle) continue;
    const auto waits = [&](const std::string& name) { return waiting_names.contains({entry.workload->name.ns, name}); };
    const bool only_follows = entry.obstacle->cause == Obstacle::closed && std::ranges::any_of(entry.awaited, waits);
    if (!only_follows) groups[*entry.obstacle].push_back(&entry);
  }
  return groups;
}

}  // namespace

std::optional<Obstacle> obstacle_of(const Workload& workload, const Explanation& explanation,
                                    const std::vector<std::string>& cycle) {
  const std::string& ns = workload.name.ns;
  // All workloads of a cycle name the same member, so that they have equal obstacles.
  if (!cycle.empty())
    return Obstacle{Obstacle::deadlock, core::deadlock_reason, workload.type->kind, {ns, std::ranges::min(cycle)}};
  // A missing primitive counts before its warning is due. Otherwise deleting it would resolve the alert for a while.
  const bool is_missing = explanation.late_warning && explanation.late_warning->reason == core::not_found_reason;
  const auto& event = is_missing ? explanation.late_warning : explanation.event;
  const bool is_warning = event && event->warning;
  const Requirement* unmet = explanation.requirement;
  // Each own primitive has another name. So such obstacles are compared by `detail`, and name no object.
  const bool is_own = unmet != nullptr && unmet->is_own();
  if (!is_warning && is_own) {
    return Obstacle{.cause = Obstacle::closed, .object = {ns, {}}, .detail = fingerprint(unmet->items_text())};
  }
  // order_unknown is a Warning, but says only that nobody knows which of two workloads is newer.
  if (!is_warning || event->reason == core::order_unknown) return std::nullopt;  // the workload starts by itself

  const std::string_view cause = event->reason == dependency_failed ? Obstacle::failed : Obstacle::other;
  Obstacle obstacle{.cause = cause, .reason = event->reason, .object = {ns, {}}};
  if (unmet == nullptr || is_own) {
    obstacle.detail = fingerprint(is_own ? explanation.cause : event->message);
    return obstacle;
  }
  if (event->reason == core::not_found_reason) obstacle.cause = Obstacle::not_found;
  obstacle.kind = unmet->kind->names.kind + (unmet->kind->yields_name ? "." + unmet->kind->group : "");
  obstacle.object = {unmet->namespace_for(workload), unmet->primitive};
  return obstacle;
}

std::vector<BlockedWorkloads> by_root_cause(std::span<const WaitingWorkload> waiting) {
  // The n-th cause of each namespace gets the rank n. Closed obstacles have a metric of their own, so they count apart.
  std::map<std::pair<std::string_view, bool>, std::size_t> next_rank;
  std::multimap<std::size_t, BlockedWorkloads> by_rank;
  for (const auto& [obstacle, group] : group_by_obstacle(waiting)) {
    const WaitingWorkload* oldest = std::ranges::min(group, {}, [](const WaitingWorkload* entry) {
      return std::tuple(waiting_since(*entry->workload), entry->workload->name.name);
    });
    const Workload& workload = *oldest->workload;
    BlockedWorkloads blocked{obstacle, group.size(), waiting_since(workload)};
    if (obstacle.reason == start_refused) blocked.refusal = oldest->refusal;
    if (obstacle.kind.empty()) {
      blocked.obstacle.kind = workload.type->kind;
      blocked.obstacle.object = workload.name;
    }
    std::size_t& rank = next_rank[{workload.name.ns, obstacle.cause == Obstacle::closed}];
    by_rank.emplace(rank, std::move(blocked));
    ++rank;
  }
  std::vector<BlockedWorkloads> all;
  all.reserve(by_rank.size());
  for (auto& [rank, blocked] : by_rank) all.push_back(std::move(blocked));
  return all;
}

}  // namespace konductor::jobs

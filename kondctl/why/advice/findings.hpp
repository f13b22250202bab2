#pragma once

#include "core/model/reasons.hpp"
#include "kondctl/why/graph/graph.hpp"
#include "kondctl/why/graph/reasons.hpp"

#include <vector>

namespace konductor::kondctl {

/// Returns whether the cause describes a normal wait or a remark.
[[nodiscard]] inline bool is_harmless(const Cause& cause) {
  return cause.reason == in_use_reason || cause.reason == in_progress_reason || cause.reason == not_followed_reason ||
         cause.reason == priority_class_reason || cause.reason == awaits_rollout_reason ||
         cause.reason == imposed_reason || cause.reason == deadline_reason || cause.reason == labelled_replica_reason ||
         cause.reason == holder_finished_reason || cause.reason == shared_unit_reason ||
         cause.reason == keeps_locks_reason || cause.reason == common_opening_reason ||
         cause.reason == unknown_opening_reason;
}

/// Returns the links with which the chains begin: the paths from the subject through all that it waits for.
[[nodiscard]] std::vector<LinkId> first_links(const Graph& graph, const Subject& subject);

/// Follows all chains from the subject, and returns the problems on them, the most urgent first. If there is no
/// problem, it returns what the subject ultimately waits for.
[[nodiscard]] std::vector<Finding> findings_for(const Graph& graph, const Subject& subject, kube::WallTime now);

/// Returns each root cause in the namespace Graph::home once, with the workers that it blocks. Programs that do not
/// respond come first, then the causes that block the most. The graph must be built with Workers::all.
[[nodiscard]] std::vector<Finding> root_causes_in(const Graph& graph, kube::WallTime now);

/// Returns what every view shows: programs without a leader, deadlocks, Pods whose claim has expired, pauses, and
/// holders that fail.
[[nodiscard]] std::vector<Finding> alerts_of(const Graph& graph, kube::WallTime now);
/// Returns an alert for a view that shows no fixes. A pause also gets the command that ends it.
[[nodiscard]] std::string line_of(const Finding& alert);

}  // namespace konductor::kondctl

#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <vector>

namespace konductor::kondctl {

inline constexpr const char* deadlock_reason = "Deadlock";

/// Returns whether the cause names nothing that is broken.
[[nodiscard]] inline bool is_harmless(const Cause& cause) {
  return cause.reason == "InUse" || cause.reason == "InProgress" || cause.reason == "NotFollowed" ||
         cause.reason == priority_class_reason || cause.reason == awaits_rollout_reason;
}

/// Returns the links that lead on from the subject.
[[nodiscard]] std::vector<LinkId> first_links(const Graph& graph, const Subject& subject);

/// Follows the chain from the subject to all of its ends. Returns what is wrong there, the most urgent first. If
/// nothing is, it returns what the subject is waiting for in the end.
[[nodiscard]] std::vector<Finding> findings_for(const Graph& graph, const Subject& subject, kube::WallTime now);

/// Returns each root cause of trouble in the graph's home once, with the workers behind it. Programs that do not answer
/// come first, then what stops most. The graph must have Workers::all.
[[nodiscard]] std::vector<Finding> trouble_in(const Graph& graph, kube::WallTime now);

/// Returns what every viewer should know: programs without a leader, deadlocks, and Pods whose claim has expired.
[[nodiscard]] std::vector<Finding> alerts_of(const Graph& graph, kube::WallTime now);

}  // namespace konductor::kondctl

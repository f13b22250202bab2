#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <optional>
#include <vector>

namespace konductor::kondctl {

/// What a question is about: a node, or only one claim of it.
struct Subject {
  NodeId node = 0;
  std::optional<LinkId> claim = {};
};

inline constexpr const char* deadlock_reason = "Deadlock";

/// Returns whether the cause says that nothing is broken.
[[nodiscard]] inline bool is_harmless(const Cause& cause) {
  return cause.reason == "InUse" || cause.reason == "InProgress" || cause.reason == "NotFollowed";
}

/// Returns the links that lead on from the subject.
[[nodiscard]] std::vector<LinkId> first_links(const Graph& graph, const Subject& subject);

/// Follows the chain from the subject to all of its ends. Returns what is wrong there, the most urgent first. If
/// nothing is, it returns what the subject is waiting for in the end.
[[nodiscard]] std::vector<Finding> findings_for(const Graph& graph, const Subject& subject, kube::WallTime now);

/// Returns what every viewer should know: programs without a leader, and deadlocks.
[[nodiscard]] std::vector<Finding> alerts_of(const Graph& graph, kube::WallTime now);

}  // namespace konductor::kondctl

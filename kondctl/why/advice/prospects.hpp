#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <optional>
#include <vector>

namespace konductor::kondctl {

/// Returns whether each worker at which these links end waits itself, or was seen to work.
[[nodiscard]] bool are_seen_working(const Graph& graph, const std::vector<LinkId>& links);

/// Returns what ends a link `waits` or `needs` in the normal way, if the chain ends there. Only with `is_sound` does it
/// say that nothing is broken.
[[nodiscard]] std::optional<Finding> prospect_of(const Graph& graph, LinkId id, bool is_sound, kube::WallTime now);

/// Returns whether a link waits only for holders that do not end by themselves.
[[nodiscard]] bool waits_for_replicas(const Graph& graph, const Link& link);

}  // namespace konductor::kondctl

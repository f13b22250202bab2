#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <optional>
#include <string>
#include <vector>

/// Explains waits that no single broken object causes: cycles, throttled holders, and normal waits for busy holders.
namespace konductor::kondctl {

/// Returns "a waits for widget x, which is held by b, which waits for ...".
[[nodiscard]] std::string describe_cycle(const Graph& graph, const std::vector<NodeId>& cycle);
/// Returns the least harmful way to break the deadlock.
[[nodiscard]] Fix fix_for_deadlock(const Graph& graph, const std::vector<NodeId>& deadlock);

/// Finds holders that block other workers while they wait long for a consumable grant, such as a unit of a rate. It
/// considers only the waits among `links`, and returns one finding for each primitive that they hold, if that delays
/// another claim.
[[nodiscard]] std::vector<Finding> throttled_holders(const Graph& graph, const std::vector<LinkId>& links,
                                                     kube::WallTime now);

/// Explains what will end a wait or dependency link. Returns nothing if the chain continues through it, because no
/// blocker is a working holder. Returns nothing for a paused primitive too.
[[nodiscard]] std::optional<Finding> explain_normal_wait(const Graph& graph, LinkId id, kube::WallTime now);

/// Returns whether only replicas block the link, and at least one of them does not wait itself.
[[nodiscard]] bool waits_for_replicas(const Graph& graph, const Link& link);

}  // namespace konductor::kondctl

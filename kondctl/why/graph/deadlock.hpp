#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <functional>
#include <vector>

namespace konductor::kondctl {

/// A dry run of a primitive's plugin, which sees only the claims of these hold and wait links. Returns the links whose
/// claims it would grant, refuse or revoke. Returns all links if the plugin cannot decide.
using WhatIf = std::function<std::vector<LinkId>(NodeId primitive, const std::vector<LinkId>& links)>;

/// Returns the groups of nodes that wait for each other, whatever others do. If in doubt, it assumes that a wait ends.
[[nodiscard]] std::vector<std::vector<NodeId>> find_deadlocks(const Graph& graph, const WhatIf& what_if);

/// Returns the strongly connected components with more than one node. It uses only links that `follows` accepts.
[[nodiscard]] std::vector<std::vector<NodeId>> find_cycles(const Graph& graph,
                                                           const std::function<bool(LinkId)>& follows);

}  // namespace konductor::kondctl

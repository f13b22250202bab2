#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <functional>
#include <vector>

namespace konductor::kondctl {

/// Takes the links `held_by` and `waits` of a primitive, and assumes that it had no other claims. Returns those that
/// would then be granted, refused or revoked. Returns all of them if it cannot tell.
using WhatIf = std::function<std::vector<LinkId>(NodeId primitive, const std::vector<LinkId>& links)>;

/// Returns the groups of nodes that wait for each other, whatever all others do. In doubt it assumes that a wait ends.
[[nodiscard]] std::vector<std::vector<NodeId>> find_deadlocks(const Graph& graph, const WhatIf& what_if);

/// Returns the largest groups of nodes in which each reaches each other one by the links that `follows` accepts. Nodes
/// outside of all circles are left out.
[[nodiscard]] std::vector<std::vector<NodeId>> find_circles(const Graph& graph,
                                                            const std::function<bool(LinkId)>& follows);

}  // namespace konductor::kondctl

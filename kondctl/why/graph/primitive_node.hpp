#pragma once

#include "kondctl/why/graph/snapshot.hpp"

/// The node of a primitive: how full it is, and what its status complains of.
namespace konductor::kondctl {

/// Returns the primitive's node, which is added if the graph lacks it. It shows the phase until with_facts().
NodeId add_primitive(Graph& graph, const Snapshot& cluster, const core::KindDeclaration& kind,
                     const kube::NamespacedName& name);

/// Returns the node of a primitive that exists, with the usage that its kind has stated.
[[nodiscard]] Node with_facts(const Snapshot& cluster, Node node, const Result<core::Facts>& facts);

/// Returns whether a primitive that grants nothing is open. `round` is 0 if none is named.
[[nodiscard]] bool lets_pass(const Snapshot& cluster, const Node& primitive, std::int64_t round);

}  // namespace konductor::kondctl

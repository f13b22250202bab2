#pragma once

#include "kondctl/why/graph/snapshot.hpp"

/// Why the graph cannot go on behind a node.
namespace konductor::kondctl {

/// `others` has the objects of its type, one of which may be meant.
[[nodiscard]] Cause why_missing(const Snapshot& cluster, const Node& node, const Inventory::Listing& others);
/// The viewer may not list `resource` in `ns`, or in all namespaces if that is empty.
[[nodiscard]] Cause why_hidden(const Snapshot& cluster, const Node& node, const kube::Resource& resource,
                               const std::string& ns);

/// Adds to the cause of each missing object the commands that correct its name, or create it.
void advise_on_missing(Graph& graph);

}  // namespace konductor::kondctl

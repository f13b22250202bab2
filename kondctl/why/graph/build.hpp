#pragma once

#include "kondctl/why/graph/graph.hpp"
#include "kondctl/why/graph/inventory.hpp"

namespace konductor::kondctl {

/// Which workers get a node.
enum class Workers {
  involved,  // only workers that hold, wait, or are waited for
  all        // every workload and Pod, so that the user can ask about any of them
};

/// Builds the wait-for graph. It refers to the inventory's catalogue, but not to the inventory's objects.
[[nodiscard]] Graph build_graph(const Inventory& inventory, Workers workers, kube::WallTime now);

}  // namespace konductor::kondctl

#pragma once

#include "kondctl/why/graph/graph.hpp"
#include "kondctl/why/graph/inventory.hpp"

namespace konductor::kondctl {

enum class Workers {
  involved,  // those that hold, wait, or are waited for
  all        // so that each can be looked up
};

/// The graph refers to the inventory's catalogue, but not to its objects.
[[nodiscard]] Graph build_graph(const Inventory& inventory, Workers workers, kube::WallTime now);

}  // namespace konductor::kondctl

#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <vector>

/// One cause stops much work. These functions tell the cause from its consequences.
namespace konductor::kondctl {

/// Follows links backwards. The graph must outlive it.
class Consequences {
 public:
  explicit Consequences(const Graph& graph);

  /// Returns all nodes that cannot go on before these do, the nearest first.
  [[nodiscard]] std::vector<NodeId> behind(const std::vector<NodeId>& causes) const;
  /// Returns the workers among behind().
  [[nodiscard]] std::vector<NodeId> workers_behind(const std::vector<NodeId>& causes) const;
  /// Returns the nodes that have failed because this one has, the nearest first.
  [[nodiscard]] std::vector<NodeId> failed_with(NodeId root) const;

 private:
  const Graph& graph_;
  std::vector<std::vector<LinkId>> incoming_;  // the unmet links that end at each node
};

/// Removes the failures that follow from another one. That one gets their cures, and names the workers that it stops.
void fold_failures(const Graph& graph, std::vector<Finding>& found);

/// A thousand holders of one primitive, or Pods of one owner, may have the same reason. This keeps the findings of the
/// first three. The third one gets the nodes of the others, and counts them.
void fold_alike(const Graph& graph, std::vector<Finding>& found);

}  // namespace konductor::kondctl

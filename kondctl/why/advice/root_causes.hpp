#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <vector>

/// One cause often blocks many workers. This separates the cause from its consequences.
namespace konductor::kondctl {

/// Follows links backwards, from a cause to the nodes that wait for it. The graph must outlive this object.
class Consequences {
 public:
  explicit Consequences(const Graph& graph);

  /// Returns all nodes that cannot continue before these nodes do, the nearest first.
  [[nodiscard]] std::vector<NodeId> behind(const std::vector<NodeId>& causes) const;
  [[nodiscard]] std::vector<NodeId> workers_behind(const std::vector<NodeId>& causes) const;
  /// Returns the nodes that have failed because `root` has failed, the nearest first.
  [[nodiscard]] std::vector<NodeId> failed_with(NodeId root) const;

 private:
  const Graph& graph_;
  std::vector<std::vector<LinkId>> incoming_;  // the unmet links that end at each node
};

/// Removes each failure that follows from another. The root failure gets their fixes, and lists the blocked workers.
void fold_failures(const Graph& graph, std::vector<Finding>& found);

/// A thousand holders of one primitive, or Pods of one owner, may have the same reason. This keeps the first three
/// findings of each such group. The third gets the nodes of the rest, and its message counts them.
void fold_similar(const Graph& graph, std::vector<Finding>& found);

}  // namespace konductor::kondctl

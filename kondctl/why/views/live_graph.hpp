#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <optional>
#include <string>

namespace konductor::kondctl {

/// The API server does not answer, so the graph may be out of date.
struct Staleness {
  kube::WallTime since;
  std::string message;
};

/// What a live view shows at one moment.
struct LiveGraph {
  const Graph& graph;
  const std::optional<Staleness>& stale;
  kube::WallTime now;

  /// Nothing is known of the time since the data became old. So the lack of an answer means nothing then.
  [[nodiscard]] kube::WallTime known_until() const { return stale ? stale->since : now; }
};

}  // namespace konductor::kondctl

#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <optional>
#include <string>

namespace konductor::kondctl {

/// The API server does not respond, so the graph may be out of date.
struct Staleness {
  kube::WallTime since;
  std::string message;
};

/// What `top` or the dashboard shows at one moment.
struct LiveGraph {
  const Graph& graph;
  const std::optional<Staleness>& stale;
  kube::WallTime now;

  /// Returns the time for evaluating causes. In stale data, a missing status does not mean that a program is down.
  [[nodiscard]] kube::WallTime known_until() const { return stale ? stale->since : now; }
};

}  // namespace konductor::kondctl

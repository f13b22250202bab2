#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <vector>

/// The answer of `status --waiting`.
namespace konductor::kondctl {

/// A worker and what it waits for. A Job whose labels are wrong waits for nothing.
struct Waiting {
  NodeId worker = 0;
  std::optional<LinkId> link;
};

/// Returns who waits in the graph's home, or for a primitive there, queue by queue. `primitives` may have a type, and
/// also a name and a namespace.
[[nodiscard]] std::vector<Waiting> find_waiting(const Graph& graph, const ObjectRef& primitives);

[[nodiscard]] std::string as_table(const std::vector<Waiting>& all, const Graph& graph, kube::WallTime now);
[[nodiscard]] nlohmann::json as_json(const std::vector<Waiting>& all, const Graph& graph);
/// Returns each worker once, as `why` takes it.
[[nodiscard]] std::string as_names(const std::vector<Waiting>& all, const Graph& graph);

}  // namespace konductor::kondctl

#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <vector>

/// The output of `status --waiting`.
namespace konductor::kondctl {

/// A worker and its WaitLink. It waits without a link if, say, its labels are wrong.
struct Waiting {
  NodeId worker = 0;
  std::optional<LinkId> link;
};

/// Returns the workers that wait in Graph::home, or for a primitive there, queue by queue. `primitives` is a filter: it
/// is empty, has only a type, or names one primitive.
[[nodiscard]] std::vector<Waiting> find_waiting(const Graph& graph, const ObjectRef& primitives);

[[nodiscard]] std::string as_table(const std::vector<Waiting>& all, const Graph& graph, kube::WallTime now);
[[nodiscard]] nlohmann::json as_json(const std::vector<Waiting>& all, const Graph& graph);
/// Returns one line for each worker, in the form that `why` accepts.
[[nodiscard]] std::string as_names(const std::vector<Waiting>& all, const Graph& graph);

}  // namespace konductor::kondctl

#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <optional>
#include <string>
#include <vector>

/// Fixes for a claim that waits in a healthy queue. A Forecast checks that each works.
namespace konductor::kondctl {

struct QueueAdvice {
  std::optional<LinkId> in_the_way;  // a claim ahead in the queue; without such claims this one would be granted now
  std::vector<Fix> fixes;            // a higher priority, a higher limit, and then fixes that end work
};

/// `id` is a wait or dependency link. `holders` are the HoldLinks that block it and whose workers do not wait.
[[nodiscard]] QueueAdvice advise_on_queue(const Graph& graph, LinkId id, const std::vector<LinkId>& holders,
                                          kube::WallTime now);

/// Returns how many units must be freed before the first claim of the queue is granted, or 0 if that is not known.
[[nodiscard]] std::int64_t missing_units(const Graph& graph, const Link& waits);

/// Returns how to free the units of a HoldLink without exceeding the limit.
[[nodiscard]] Fix how_to_free(const Graph& graph, const Link& held);

/// Returns the fix that releases the claim of a hold or wait link.
[[nodiscard]] Fix release_of(const Graph& graph, const Link& link, std::string text);

}  // namespace konductor::kondctl

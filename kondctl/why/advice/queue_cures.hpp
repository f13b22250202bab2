#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <optional>
#include <string>
#include <vector>

/// Cures for a claim in a queue in which nothing is broken. The kind's plugin is asked whether each cure works.
namespace konductor::kondctl {

struct QueueAdvice {
  std::optional<LinkId> in_the_way;  // a claim that waits before it; without such claims it would be served now
  std::vector<Cure> cures;           // a priority, a higher limit, and then what ends work
};

/// `id` is a link `waits` or `needs`. `holders` are the links `held_by` behind it whose workers do not wait.
[[nodiscard]] QueueAdvice advise_on_queue(const Graph& graph, LinkId id, const std::vector<LinkId>& holders,
                                          kube::WallTime now);

/// Returns how many units must be freed before the first claim of the queue is served, or 0 if that is not known.
[[nodiscard]] std::int64_t units_lacking(const Graph& graph, const Link& waits);

/// Returns how to free what a link `held_by` holds, without exceeding the limit.
[[nodiscard]] Cure how_to_free(const Graph& graph, const Link& held);

/// Returns the cure that releases the claim of a link `held_by` or `waits`.
[[nodiscard]] Cure release_of(const Graph& graph, const Link& link, std::string text);

}  // namespace konductor::kondctl

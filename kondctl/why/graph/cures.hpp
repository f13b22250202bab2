#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <optional>
#include <string>
#include <vector>

/// Sentences and advice about circles and holders.
namespace konductor::kondctl {

/// Returns "a waits for widget x, which is held by b, which waits for ...".
[[nodiscard]] std::string circle_in_words(const Graph& graph, const std::vector<NodeId>& circle);
[[nodiscard]] std::string way_out_of(const Graph& graph, const std::vector<NodeId>& deadlock);

/// Returns how to free what a link `held_by` holds, without exceeding the limit.
[[nodiscard]] std::string how_to_free(const Graph& graph, const Link& held);

/// Returns what ends a link `waits` or `needs` in the normal way, if the chain ends there.
[[nodiscard]] std::optional<Cause> prospect_of(const Graph& graph, const Link& link);

}  // namespace konductor::kondctl

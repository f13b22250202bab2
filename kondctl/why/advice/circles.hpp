#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <string>
#include <vector>

/// Sentences and advice about circles.
namespace konductor::kondctl {

/// Returns "a waits for widget x, which is held by b, which waits for ...".
[[nodiscard]] std::string circle_in_words(const Graph& graph, const std::vector<NodeId>& circle);
[[nodiscard]] Cure way_out_of(const Graph& graph, const std::vector<NodeId>& deadlock);

}  // namespace konductor::kondctl

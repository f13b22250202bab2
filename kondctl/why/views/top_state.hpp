#pragma once

#include "kondctl/why/graph/graph.hpp"
#include "kondctl/why/views/keys.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// What the user of `top` has chosen.
struct TopState {
  std::string filter;
  std::string selected;  // id of a primitive; if the list lacks it, the first one counts
  bool edits_filter = false;
  bool shows_why = false;
  bool quits = false;
};

/// Returns the primitives that pass the filter: those in trouble first, and then by the length of their queues.
[[nodiscard]] std::vector<NodeId> listed_primitives(const Graph& graph, const std::string& filter);

/// Returns the index of the chosen primitive in `listed`.
[[nodiscard]] std::size_t chosen_index(const TopState& state, const Graph& graph, const std::vector<NodeId>& listed);

/// `page` is the number of rows that Page Down moves by.
[[nodiscard]] TopState apply_key(TopState state, Key key, const Graph& graph, std::size_t page);

}  // namespace konductor::kondctl

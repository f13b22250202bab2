#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

/// One key press in `top`.
struct Key {
  enum class Kind { text, enter, escape, backspace, up, down, page_up, page_down, home, end };
  Kind kind = Kind::text;
  char byte = 0;  // for Kind::text; a UTF-8 character may arrive as several keys
  bool operator==(const Key&) const = default;
};

/// Parses the bytes of one read from the terminal, so a trailing escape byte is the Esc key. Drops unknown keys.
[[nodiscard]] std::vector<Key> parse_keys(std::string_view bytes);

/// What the user of `top` has chosen.
struct TopState {
  std::string filter;
  std::string selected;  // Node::id of a primitive; if the list lacks it, the first row is selected
  bool edits_filter = false;
  bool shows_why = false;
  bool quits = false;
};

/// Returns the primitives that match the filter: those with a problem first, and then those with the longest queues.
[[nodiscard]] std::vector<NodeId> listed_primitives(const Graph& graph, const std::string& filter);

[[nodiscard]] std::size_t selected_index(const TopState& state, const Graph& graph, const std::vector<NodeId>& listed);

/// Returns the state after a key press. `page` is the number of rows that Page Down moves by.
[[nodiscard]] TopState apply_key(TopState state, Key key, const Graph& graph, std::size_t page);

}  // namespace konductor::kondctl

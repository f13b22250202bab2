#pragma once

#include "kondctl/why/views/live_graph.hpp"
#include "kondctl/why/views/top_state.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

struct Window {
  std::size_t rows = 0;
  std::size_t columns = 0;
};

/// Returns the lines of `top`, which fill the window exactly. Without a window it lists all primitives and no help.
[[nodiscard]] std::vector<std::string> top_frame(const LiveGraph& live, const TopState& state,
                                                 const std::optional<Window>& window, bool colours);

/// Cuts a line to a width, and marks the cut. The line may contain the escape sequences of colourize().
[[nodiscard]] std::string clipped(std::string_view line, std::size_t columns);

}  // namespace konductor::kondctl

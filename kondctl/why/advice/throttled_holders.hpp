#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <vector>

namespace konductor::kondctl {

/// Finds holders that keep others waiting while their own turn for a consumed grant is far away. It looks only at the
/// waits among `links`, and returns one finding for each primitive that such holders keep.
[[nodiscard]] std::vector<Finding> throttled_holders(const Graph& graph, const std::vector<LinkId>& links,
                                                     kube::WallTime now);

}  // namespace konductor::kondctl

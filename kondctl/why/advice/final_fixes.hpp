#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <vector>

namespace konductor::kondctl {

/// Applies the rules that hold for the fixes of every cause, and sets Cause::advice:
/// - The log of a worker is offered before its end.
/// - No fix ends a worker in Graph::must_finish.
/// - A fix for the Job of a CronJob names the CronJob too, because its next Job would have the same problem.
[[nodiscard]] std::vector<Finding> with_final_fixes(const Graph& graph, std::vector<Finding> found);

}  // namespace konductor::kondctl

#pragma once

#include "gate/types.hpp"

#include <konductor/decide.hpp>

#include <cstddef>
#include <vector>

/// The next release may replace a Job by a new Job with the same name. A Gate with Spec::follows_jobs then judges the
/// new Job. These functions change nothing for any other Gate.
namespace konductor::gate {

/// Drops the results of replaced Jobs. The verdict goes too, and the timeout starts again, unless the Gate has opened
/// without these Jobs.
void forget_replaced_jobs(const Spec& spec, const plugin::Input& input, State& state);

/// Returns whether the host does not show yet which Job has the name in the condition at `index`. A remembered result
/// must not count until then, because its Job may have been replaced.
[[nodiscard]] bool is_current_job_unknown(const Spec& spec, std::size_t index, const plugin::Input& input,
                                          const State& state);

/// Updates State::judged_jobs, after the Gate has derived its verdict from `findings`.
void note_judged_jobs(const Spec& spec, const std::vector<Finding>& findings, const plugin::Input& input, State& state);

}  // namespace konductor::gate

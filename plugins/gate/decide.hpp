#pragma once

#include "gate/runs.hpp"
#include "gate/types.hpp"

#include <konductor/decide.hpp>

namespace konductor::gate {

/// The result of one evaluation of a Gate. It points into the Spec.
struct Decision {
  State state;
  Verdict verdict;                // for the status; `state.verdict` omits failures that may recover
  std::vector<Finding> findings;  // one for each condition; empty if the verdict was already final
  std::map<std::string, const Condition*> to_observe;  // whose objects the host must watch, by request id
  std::int64_t deadline = 0;                           // when to decide again; 0: never
  std::optional<OutdatedWarning> warning;              // about a remembered Job that may be from a previous run

  [[nodiscard]] bool warns_of_replaced_job() const { return warning && warning->reason == job_replaced; }
};

/// Evaluates each condition, and then the Gate. A condition that is not observed yet never opens, closes or fails it.
/// With spec.latch an open Gate stays open, and `State::reached` remembers the results of Jobs after their deletion.
/// replaced_jobs.hpp has the exception to both.
Decision decide(const Spec& spec, const State& before, const plugin::Input& input);

}  // namespace konductor::gate

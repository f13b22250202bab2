#pragma once

#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

namespace konductor::engine {

enum class WriteOutcome {
  stored,
  gone,      // the object does not exist
  conflict,  // not executed, and never will be: the object has changed, or was replaced by another one
  refused,   // invalid or forbidden; sending it again does not help
  failed     // perhaps executed; it is worth sending again
};

/// `response` is the stored object, or the Error of the request.
[[nodiscard]] WriteOutcome outcome_of(const Result<nlohmann::json>& response);

}  // namespace konductor::engine

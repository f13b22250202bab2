#pragma once

#include "kondctl/check/evidence.hpp"
#include "kondctl/check/report.hpp"

namespace konductor::kondctl {

/// Needs only `server`, `version` and `caller`. If this check fails, evaluate_checks() looks at nothing else.
[[nodiscard]] CheckLine check_server(const Evidence& seen);

/// Returns all lines of `kondctl check`. It ends early if a failure would only cause more failures.
[[nodiscard]] CheckLines evaluate_checks(const Evidence& seen);

}  // namespace konductor::kondctl

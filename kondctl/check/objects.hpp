#pragma once

#include "kondctl/check/evidence.hpp"
#include "kondctl/check/report.hpp"

namespace konductor::kondctl {

/// A field selector for the claims whose status no operator has written.
inline constexpr const char* unanswered_claims = "status.phase=";

/// Fails if the operator makes no progress on a primitive. Warns if one is not ready otherwise. One line per reason.
[[nodiscard]] CheckLines check_objects(const Evidence& evidence);

}  // namespace konductor::kondctl

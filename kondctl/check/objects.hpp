#pragma once

#include "kondctl/check/evidence.hpp"
#include "kondctl/check/report.hpp"

namespace konductor::kondctl {

/// A field selector for the claims whose status no operator has written.
inline constexpr const char* unanswered_claims = "status.phase=";

/// Fails if a primitive is stalled, and warns if one is not ready for another reason. Each reason has one line.
[[nodiscard]] CheckLines check_objects(const Evidence& evidence);

}  // namespace konductor::kondctl

#pragma once

#include <chrono>

namespace konductor::core {

/// A primitive is stalled if claims wait, and the leader has been unable to reconcile it for this long.
inline constexpr auto stall_timeout = std::chrono::seconds{30};

// Reasons of the condition Ready of a stalled primitive. The message has the cause.
inline constexpr const char* decision_stalled = "DecisionStalled";
inline constexpr const char* grant_not_published = "GrantNotPublished";

}  // namespace konductor::core

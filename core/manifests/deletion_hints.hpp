#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <vector>

/// The warnings for a user who deletes a primitive that others wait for, or a claim that running work holds.
namespace konductor::core {

/// An integer in a primitive's status: how many claims wait. A kind need not have it.
inline constexpr const char* waiting_field = "waiting";

/// Returns whether the kind grants claims, and its status has the waiting_field.
[[nodiscard]] bool counts_waiting(const KindDeclaration& kind);

/// Returns the warning that says what happens to work that waits for a deleted primitive. The caller appends the
/// namespace, which completes the command at its end. `kondctl KIND delete` prints it too.
[[nodiscard]] std::string fate_of_waiters(const KindDeclaration& kind);

/// Returns a policy and its binding that warn about two deletions: of a primitive whose status shows that work may wait
/// for it, and of a claim that a workload or another Pod holds. Empty if neither applies to these kinds.
std::vector<nlohmann::json> deletion_hints(std::span<const KindDeclaration> kinds);

}  // namespace konductor::core

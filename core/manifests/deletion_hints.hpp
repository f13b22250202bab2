#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <vector>

/// The warning for a user who deletes a primitive that others wait for. `kondctl KIND delete` uses the same words.
namespace konductor::core {

/// An integer in a primitive's status: how many claims wait. A kind need not have it.
inline constexpr const char* waiting_field = "waiting";

/// Returns whether the kind grants claims, and its status has the waiting_field.
[[nodiscard]] bool counts_waiting(const KindDeclaration& kind);

/// Returns sentences for people: what happens to those who wait for a deleted primitive of this kind, and what to do.
/// They end with a command that lacks the namespace as its last word.
[[nodiscard]] std::string fate_of_waiters(const KindDeclaration& kind);

/// Returns a policy and its binding, which warn if somebody deletes a primitive that others may wait for. A policy sees
/// no claims, so it judges by the primitive's status. Empty if the status of none of these kinds tells.
std::vector<nlohmann::json> deletion_hints(std::span<const KindDeclaration> kinds);

}  // namespace konductor::core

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

/// Returns sentences for people: what happens to those who wait for a deleted primitive of this kind, and what to do.
/// They end with a command that lacks the namespace as its last word. `kondctl KIND delete` uses them too.
[[nodiscard]] std::string fate_of_waiters(const KindDeclaration& kind);

/// Returns a policy and its binding, which warn if somebody deletes a primitive that others may wait for. A policy sees
/// no claims, so it judges by the primitive's status. It also warns if somebody deletes the held claim of a workload
/// or of another Pod. Empty if none of these kinds has such a status or such claims.
std::vector<nlohmann::json> deletion_hints(std::span<const KindDeclaration> kinds);

}  // namespace konductor::core

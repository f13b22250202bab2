#pragma once

#include "core/model/kind.hpp"

#include <string>

/// The facts that `kondctl KIND delete` and the policy for `kubectl delete` share, to warn of those who still wait.
namespace konductor::core {

/// An integer in a primitive's status: how many claims wait. A kind need not have it.
inline constexpr const char* waiting_field = "waiting";

/// Returns whether the kind grants claims, and its status has the waiting_field.
[[nodiscard]] bool counts_waiting(const KindDeclaration& kind);

/// Returns sentences for people: what happens to those who wait for a deleted primitive of this kind, and what to do.
/// They end with a command that lacks the namespace as its last word.
[[nodiscard]] std::string fate_of_waiters(const KindDeclaration& kind);

}  // namespace konductor::core

#pragma once

#include "core/model/claim.hpp"

#include <cstddef>
#include <string>
#include <vector>

/// A Pod can run longer than the TTL of its claim. The limit then no longer counts its work (decision 0048).
namespace konductor::core {

/// Condition of a primitive: such a Pod is running. The primitive still serves, so this is none of problem_conditions.
inline constexpr const char* holder_expired = "HolderExpired";
inline constexpr std::size_t max_named_expired_holders = 5;

/// Returns whether a Pod held this claim until its TTL ended it, although nobody chose that lifetime. Clients that
/// renew their claim and stop the work in time say `lifetime: TTL`.
[[nodiscard]] bool has_expired_by_default(const Claim& claim, const KindDeclaration& kind, ClaimLifetime of_primitive);

/// Returns whether `held` takes the place of `expired`, which the same Pod had on the same primitive. A claim that the
/// Pod asked for within the TTL of `expired` is for other work.
[[nodiscard]] bool is_acquired_again(const Claim& expired, const Claim& held, const KindDeclaration& kind);

/// Returns the message of the condition. `first` has the first of `all` Pods, as "namespace/name".
[[nodiscard]] std::string about_expired_holders(const KindDeclaration& kind, const std::vector<std::string>& first,
                                                std::size_t all);

}  // namespace konductor::core

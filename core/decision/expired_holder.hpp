#pragma once

#include "core/model/claim.hpp"
#include "core/model/reasons.hpp"

#include <cstddef>
#include <string>
#include <vector>

/// Detects Pods that still run after their claim's TTL has expired. The limit no longer counts them.
namespace konductor::core {

inline constexpr std::size_t max_named_expired_holders = 5;

/// Returns whether a Pod's claim has expired by TTL, although neither it nor its primitive asked for `lifetime: TTL`.
/// Clients that renew their claim and stop their work in time set that lifetime explicitly.
[[nodiscard]] bool has_expired_by_default(const Claim& claim, const KindDeclaration& kind, ClaimLifetime of_primitive);

/// Both claims are of one Pod on one primitive. Returns whether `held` replaces `expired`. That needs a request at
/// least one TTL after the grant of `expired`: an earlier request is for other work.
[[nodiscard]] bool is_acquired_again(const Claim& expired, const Claim& held, const KindDeclaration& kind);

/// Returns the message of the condition. `all` is the number of Pods; `first` names some of them as "namespace/name".
[[nodiscard]] std::string about_expired_holders(const KindDeclaration& kind, const std::vector<std::string>& first,
                                                std::size_t all);

}  // namespace konductor::core

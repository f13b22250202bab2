#pragma once

#include "core/model/claim_lifetime.hpp"
#include "core/model/kind.hpp"
#include "kondctl/protocol/acquire/claim_machine.hpp"
#include "kube/client/clock.hpp"

#include <string>

namespace konductor::kondctl {

/// Returns the warning for `acquire` in a Pod: nothing renews the claim, so it ends at `ends` (API server time) even if
/// the Pod still works. The warning names the alternatives. It is empty if the claim lasts until its Pod has ended.
[[nodiscard]] std::string expiry_warning(const core::KindDeclaration& kind, const std::string& primitive,
                                         const ClaimOutcome::Grant& grant, core::ClaimLifetime requested,
                                         kube::WallTime ends);

}  // namespace konductor::kondctl

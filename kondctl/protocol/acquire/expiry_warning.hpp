#pragma once

#include "core/model/claim_lifetime.hpp"
#include "core/model/kind.hpp"
#include "kondctl/protocol/acquire/claim_machine.hpp"
#include "kube/client/clock.hpp"

#include <string>

namespace konductor::kondctl {

/// Returns what the user of `acquire` in a Pod must know. The claim ends at `ends` (by the API server's clock), even if
/// the Pod still works then. The text also says what to use instead. It is empty if the claim lasts until its Pod has
/// ended.
[[nodiscard]] std::string expiry_warning(const core::KindDeclaration& kind, const std::string& primitive,
                                         const ClaimOutcome::Grant& grant, core::ClaimLifetime asked,
                                         kube::WallTime ends);

}  // namespace konductor::kondctl

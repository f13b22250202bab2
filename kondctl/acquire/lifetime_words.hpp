#pragma once

#include "client/clock.hpp"
#include "kondctl/acquire/claim_machine.hpp"
#include "model/claim_lifetime.hpp"
#include "model/kind.hpp"

#include <string>

namespace konductor::kondctl {

/// Returns what the user of `acquire` in a Pod must know. The claim ends at `ends` (by the API server's clock), even if
/// the Pod still works then. The text also says what to use instead. It is empty if the claim lasts until its Pod has
/// ended.
[[nodiscard]] std::string about_end(const runtime::KindDeclaration& kind, const std::string& primitive,
                                    const ClaimOutcome::Grant& grant, runtime::ClaimLifetime asked,
                                    runtime::WallTime ends);

}  // namespace konductor::kondctl

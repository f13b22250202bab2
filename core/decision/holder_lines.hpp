#pragma once

#include "core/decision/claim_index.hpp"
#include "core/model/ledger.hpp"
#include "core/model/primitive_status.hpp"

#include <cstddef>
#include <vector>

namespace konductor::core {

inline constexpr std::size_t max_holder_lines = 10;

/// Returns the short list of holders that people see. It has the holders with the lowest tokens, because they have held
/// for the longest. So a later holder does not change a full list, and a holder keeps its place in the list when its
/// grant is published.
[[nodiscard]] std::vector<HolderLine> first_holders(const KindDeclaration& kind, const ClaimIndex::Holders& holders,
                                                    const Ledger& ledger, const LedgerView& view);

}  // namespace konductor::core

#pragma once

#include "core/decision/claim_index.hpp"
#include "core/model/ledger.hpp"
#include "core/model/primitive_status.hpp"

#include <cstddef>
#include <vector>

namespace konductor::core {

inline constexpr std::size_t max_holder_lines = 10;

/// Returns the entries of status.holders: the holders with the lowest tokens, including pending grants. With this
/// order, neither a later holder nor the publication of a grant changes a full list.
[[nodiscard]] std::vector<HolderLine> first_holders(const KindDeclaration& kind, const ClaimIndex::Holders& holders,
                                                    const Ledger& ledger, const LedgerView& view);

}  // namespace konductor::core

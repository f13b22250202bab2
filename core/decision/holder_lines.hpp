#pragma once

#include "core/decision/claim_index.hpp"
#include "core/model/ledger.hpp"
#include "core/model/primitive_status.hpp"

#include <cstddef>
#include <vector>

namespace konductor::core {

inline constexpr std::size_t max_holder_lines = 10;

/// Returns status.holders: the oldest grants (lowest tokens), including those that only status.ledger has so far. So a
/// full list needs no write when a later claim is granted, or when a grant is published on its claim.
[[nodiscard]] std::vector<HolderLine> first_holders(const KindDeclaration& kind, const ClaimIndex::Holders& holders,
                                                    const Ledger& ledger, const LedgerView& view);

}  // namespace konductor::core

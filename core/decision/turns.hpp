#pragma once

#include "core/decision/claim_index.hpp"
#include "core/model/ledger.hpp"

#include <cstdint>
#include <map>
#include <string>

/// Implements `spec.fairness: Namespace`. Within a priority, namespaces are served round-robin, so that a namespace
/// with many waiting claims cannot starve the others. `served` is Ledger::served: the newest token of each namespace.
namespace konductor::core {

/// Returns the newest token of this namespace, or 0 if the namespace was not served recently.
[[nodiscard]] std::int64_t last_token_of(const std::string& ns, const std::map<std::string, std::int64_t>& served);

/// Reorders `claims`, which are sorted by priority and age, round-robin. The namespace served last comes last.
[[nodiscard]] ClaimIndex::Ordered in_turn(const ClaimIndex::Ordered& claims,
                                          const std::map<std::string, std::int64_t>& served);

/// Records the grants newer than `last_token` in `ledger.served`. Only the 100 most recently served namespaces stay.
void note_turns(Ledger& ledger, std::int64_t last_token);

}  // namespace konductor::core

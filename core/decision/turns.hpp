#pragma once

#include "core/decision/claim_index.hpp"
#include "core/model/ledger.hpp"

#include <cstdint>
#include <map>
#include <string>

/// spec.fairness: Namespace. Within a priority the namespaces take turns, so that one with many waiting claims cannot
/// hold up another's first.
namespace konductor::core {

/// Returns the newest token of this namespace. 0: it is not one of those that were served last.
[[nodiscard]] std::int64_t last_token_of(const std::string& ns, const std::map<std::string, std::int64_t>& served);

/// Returns the claims in the order in which they are served. The namespace that was served last comes last.
/// `served`: the newest token of each namespace. `claims` are ordered by priority and age.
[[nodiscard]] ClaimIndex::Ordered in_turn(const ClaimIndex::Ordered& claims,
                                          const std::map<std::string, std::int64_t>& served);

/// Notes in `ledger.served` the grants that are newer than `last_token`. It keeps the namespaces that were served last:
/// all others count as not served yet.
void note_turns(Ledger& ledger, std::int64_t last_token);

}  // namespace konductor::core

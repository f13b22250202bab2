#pragma once

#include "core/decision/claim_index.hpp"
#include "core/model/kind.hpp"
#include "core/model/ledger.hpp"
#include "kube/values/time.hpp"

#include <cstdint>
#include <map>
#include <string>

/// Implements `spec.fairness: Namespace`. Within a priority, the namespace that holds the fewest units is next, so that
/// a namespace with many claims or with long work cannot take the share of the others. `served` is Ledger::served: the
/// newest token of each namespace.
namespace konductor::core {

/// Returns the newest token of this namespace, or 0 if the namespace was not served recently.
[[nodiscard]] std::int64_t last_token_of(const std::string& ns, const std::map<std::string, std::int64_t>& served);

/// Reorders `claims`, which are sorted by priority and age. Of the namespaces that hold the fewest units, the one that
/// was served least recently is next. The ledger's pending grants and the claims ahead in the result count as held,
/// unless the kind consumes its grants. A namespace counts as holding nothing if its next claim and all its holders
/// are five minutes old, so that it is served even if its holders never leave.
[[nodiscard]] ClaimIndex::Ordered in_turn(const ClaimIndex::Ordered& claims, const KindDeclaration& kind,
                                          const Ledger& ledger, kube::WallTime now);

/// Records the grants newer than `last_token` in `ledger.served`. Only the 100 most recently served namespaces stay.
void note_turns(Ledger& ledger, std::int64_t last_token);

}  // namespace konductor::core

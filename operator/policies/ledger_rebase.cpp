#include "operator/policies/ledger_rebase.hpp"

#include "kube/values/resource_version.hpp"
#include "operator/claims/reasons.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <string>

// A *store* is the database of an API server, such as etcd. A version of 0 means that the resourceVersion is not a
// number.
namespace konductor::engine {
namespace {

std::uint64_t newest_version(const core::Ledger& ledger) {
  auto newest = kube::parse_resource_version(ledger.seen).value_or(0);
  for (const auto& grant : ledger.pending)
    newest = std::max(newest, kube::parse_resource_version(grant.rv).value_or(0));
  return newest;
}

}  // namespace

bool is_ledger_ahead(const core::Primitive& primitive, std::uint64_t claims_rv) {
  return primitive.ledger && primitive.rv != 0 && newest_version(*primitive.ledger) > std::max(primitive.rv, claims_rv);
}

/// Within one store, the versions in a ledger are older than the write that stored the ledger. So a version that is
/// above both the primitive's version and that of a later list must come from another store.
///
/// Invariants that the rebase keeps:
/// 1. A cache that has reached `seen` shows each grant that has left `pending`. The list was requested after the
///    primitive was read, and is at least as new as the primitive, so `list_rv` is such a version.
/// 2. No pending grant is forgotten. Each entry gets `list_rv` as its version, so that a cache of this store can prove
///    the deletion of the entry's claim.
/// 3. Fencing tokens never decrease, because `last_token` is not changed.
///
/// Example: a restored primitive has version 100. Its ledger has `seen` 5000, and a pending grant with version 4000.
/// After a list at version 120, both become 120. A list at version 99 changes nothing, because that list is stale. A
/// list at version 5000 changes nothing either, because the store has then reached the ledger's versions.
std::optional<core::Ledger> rebased_ledger(const core::Primitive& primitive, std::uint64_t list_rv) {
  // kine (etcd's API on SQL) can return a stale list, which may lack a grant that has already left the ledger.
  if (list_rv < primitive.rv || !is_ledger_ahead(primitive, list_rv)) return std::nullopt;
  core::Ledger ledger = *primitive.ledger;
  ledger.seen = std::to_string(list_rv);
  for (auto& grant : ledger.pending) grant.rv = ledger.seen;
  return ledger;
}

core::PlanEvent rebase_event(const core::Ledger& stored, const core::Ledger& rebased) {
  return {/*warning=*/true, ledger_rebased_reason,
          fmt::format("this object was copied from another store, so the operator lowered the resourceVersion in "
                      "status.ledger from {} to {}. Fencing tokens continue above {}. A copy from a backup has "
                      "forgotten holders and later tokens, and needs --withhold-grants: see docs/backup.md",
                      newest_version(stored), rebased.seen, rebased.last_token)};
}

}  // namespace konductor::engine

#pragma once

#include "core/model/claim.hpp"
#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace konductor::core {

/// A grant that is recorded on the primitive. Its claim may not show it yet.
struct PendingGrant {
  std::string claim;  // "namespace/name"
  std::string uid;
  std::int64_t units = 0;  // the claim will hold so many; 0 for a consumed grant
  std::int64_t token = 0;
  std::string rv;              // the claim's resourceVersion when the grant was decided
  std::string given = {};      // the value that the grant carries
  std::string at = {};         // when a grant that can become void was decided, RFC 3339
  std::int64_t remainder = 0;  // reported units that were not counted
  bool operator==(const PendingGrant&) const = default;
};

/// The small part of a primitive's status that makes grants safe (docs/grant-protocol.md).
struct Ledger {
  std::int64_t last_token = 0;
  std::string seen;  // a view of the claims that is at least this new shows each grant that left `pending`
  std::vector<PendingGrant> pending;
  /// A claim of another namespace has had a grant. Only a list of the claims in all namespaces is complete then.
  bool across_namespaces = false;
  /// The units that Pods of other namespaces held when the ledger was written, by namespace.
  std::map<std::string, std::int64_t> held_elsewhere = {};
  std::map<std::string, std::int64_t> served = {};  // newest tokens by namespace; only if namespaces take turns
  bool operator==(const Ledger&) const = default;
};

/// Reads status.ledger, which is nullopt if absent. A malformed ledger is an Error, and then nothing is granted.
Result<std::optional<Ledger>> parse_ledger(const nlohmann::json& object);
nlohmann::json to_json(const Ledger& ledger);

/// The operator's view of the claims, as far as the rules of the ledger need it.
struct LedgerView {
  std::uint64_t rv = 0;  // the view is complete up to it; 0: unknown, so a claim that it lacks may still exist
  std::function<const Claim*(const std::string& key)> find;
};

/// Returns the ledger without the entries that are over. An entry is over if its claim shows the grant or has ended. It
/// is also over if a view that is new enough shows that the claim is gone or replaced. `seen` rises to the version of
/// the newest claim that shows a dropped grant.
Ledger resolved(const Ledger& ledger, const LedgerView& view);

/// The view rule: returns whether an operator may decide with a view that is complete up to `view_rv`. `own` is the
/// ledger that this process itself committed last, if any. Its view already has those grants.
[[nodiscard]] bool covers(std::uint64_t view_rv, const Ledger& ledger, const std::optional<Ledger>& own);

/// Returns how many more grants have room, if `batch` may be pending.
[[nodiscard]] std::size_t free_slots_in(const Ledger& ledger, std::size_t batch) noexcept;

}  // namespace konductor::core

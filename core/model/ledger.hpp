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

/// A *pending* grant is recorded on the primitive, but may not be published on its claim yet.
struct PendingGrant {
  std::string claim;  // "namespace/name"
  std::string uid;
  std::int64_t units = 0;  // the units that the claim will hold; 0 for a consumed grant
  std::int64_t token = 0;
  std::string rv;              // the claim's resourceVersion when the grant was decided
  std::string given = {};      // the value that the grant carries
  std::string at = {};         // only for a consumed grant: when it was decided, RFC 3339
  std::int64_t remainder = 0;  // reported units that were not counted
  std::optional<Schedule> schedule = {};
  bool operator==(const PendingGrant&) const = default;
};

/// A claim whose failure is counted in status.failures, and that a cache may still show as a holder.
struct CountedFailure {
  std::string claim;  // "namespace/name"
  std::string uid;
  bool operator==(const CountedFailure&) const = default;
};

/// status.ledger of a primitive: a write-ahead log of grants (docs/internals/grant-protocol.md).
struct Ledger {
  std::int64_t last_token = 0;
  std::string seen;  // a resourceVersion; a cache of claims this new shows each grant that has left `pending`
  std::vector<PendingGrant> pending;
  /// A claim of another namespace was granted once. From then on, claims must be listed in all namespaces.
  bool across_namespaces = false;
  /// The units that Pods of other namespaces held when the ledger was written, by namespace.
  std::map<std::string, std::int64_t> held_elsewhere = {};
  std::map<std::string, std::int64_t> served = {};  // newest token by namespace; only with spec.fairness
  std::vector<CountedFailure> counted = {};
  bool operator==(const Ledger&) const = default;
};

/// Reads status.ledger, which is nullopt if absent. A malformed ledger is an Error, and then nothing is granted.
Result<std::optional<Ledger>> parse_ledger(const nlohmann::json& object);
nlohmann::json to_json(const Ledger& ledger);

/// Access to the operator's cache of claims, for resolved().
struct LedgerView {
  std::uint64_t rv = 0;  // the cache is complete up to this resourceVersion; 0: unknown
  std::function<const Claim*(const std::string& key)> find;
  /// Returns whether the cache has dropped the claim with this UID because of a response, which `rv` does not include.
  std::function<bool(const std::string& uid)> has_tombstone = {};
};

/// Returns the ledger without the pending grants that are resolved: the claim shows the grant, has ended, or is
/// provably deleted or replaced. Raises `seen` to the newest resourceVersion of the claims that show such a grant. It
/// likewise drops the counted failures whose claims have ended or were deleted.
Ledger resolved(const Ledger& ledger, const LedgerView& view);

/// Raises `seen`, so that no decision is made with a cache that is older than this resourceVersion.
void require_version(Ledger& ledger, const std::string& resource_version);

/// Returns whether a cache of claims that is complete up to `view_rv` is new enough to decide with: it has reached
/// `seen`, or this process wrote the ledger and so has cached its grants. `own` is the ledger that it last wrote.
[[nodiscard]] bool covers(std::uint64_t view_rv, const Ledger& ledger, const std::optional<Ledger>& own);

/// Returns how many more grants may be recorded, if at most `batch` may be pending.
[[nodiscard]] std::size_t free_slots_in(const Ledger& ledger, std::size_t batch) noexcept;

}  // namespace konductor::core

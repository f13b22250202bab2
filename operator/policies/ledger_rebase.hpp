#pragma once

#include "core/model/ledger.hpp"
#include "core/model/plan.hpp"
#include "core/model/primitive.hpp"

#include <cstdint>
#include <optional>

/// A primitive's ledger has resourceVersions that the cache of claims must reach before a decision. If it is copied to
/// a cluster that counts from a lower number, they must be lowered. docs/internals/grant-protocol.md has the rules.
namespace konductor::engine {

/// Returns whether the stored ledger has a version above both the primitive's own and `claims_rv`.
[[nodiscard]] bool is_ledger_ahead(const core::Primitive& primitive, std::uint64_t claims_rv);

/// Returns the stored ledger with `list_rv` as each of its versions, if the list proves that they are of another store.
/// `list_rv` is the version of a consistent list of the claims that was sent after `primitive` was read, or 0.
[[nodiscard]] std::optional<core::Ledger> rebased_ledger(const core::Primitive& primitive, std::uint64_t list_rv);

/// Returns the Event that follows the write of `rebased`.
[[nodiscard]] core::PlanEvent rebase_event(const core::Ledger& stored, const core::Ledger& rebased);

}  // namespace konductor::engine

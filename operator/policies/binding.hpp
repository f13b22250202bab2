#pragma once

#include "core/model/claim.hpp"
#include "core/model/ledger.hpp"
#include "core/model/primitive.hpp"
#include "kube/client/clock.hpp"

#include <cstdint>
#include <string>

/// The rules for binding a waiting claim: writing the UID of its primitive into `status.primitiveUID`. The race:
/// 1. A leader records a grant in the primitive's ledger, and freezes before it writes the claim.
/// 2. The primitive is deleted and created again, with an empty ledger.
/// 3. The old leader wakes up and writes the grant on the claim. The new primitive has not counted this holder.
/// So older claims are bound to the new primitive before its first grant, and step 3 fails.
/// docs/internals/grant-protocol.md has all rules.
namespace konductor::engine {

/// Returns whether the primitive may grant this waiting claim: the claim is bound to it, or is unbound and newer.
[[nodiscard]] bool belongs_to(const core::Claim& claim, const std::string& primitive_uid,
                              std::int64_t primitive_created) noexcept;

/// Returns whether this waiting claim must be bound before the primitive grants anything. Clocks can differ or be set
/// back. So before the first grant, the resourceVersion must also show that the claim is newer than the primitive.
[[nodiscard]] bool needs_binding(const core::Claim& claim, const std::string& primitive_uid,
                                 std::int64_t primitive_created, const core::Ledger& ledger);

/// Returns whether a claim, created after resourceVersion `newer_than` (0: unknown), is newer than the primitive.
[[nodiscard]] bool is_certainly_newer(std::uint64_t newer_than, const core::Ledger& ledger);

/// Returns false if this claim needs no binding until it changes, whatever happens to the ledger.
[[nodiscard]] bool may_need_binding(const core::Claim& claim, const core::Primitive& primitive);

/// Returns whether the operator may write the claim's binding. If the claim has another UID, that may be of a newer
/// primitive which the cache lacks. So a GET of the primitive, sent after the claim was seen, must rule this out first.
[[nodiscard]] bool may_bind(const core::Claim& claim, std::uint64_t claims_rv_at_last_get) noexcept;

/// Returns until when decisions wait for unbound claims. Before the first grant: max(), because the limit is at stake.
/// Later only the order of the queue is, so they wait for a limited time after `since`. They do not wait (min()) if
/// `all_refused`: the API server refuses to bind each of these claims.
[[nodiscard]] kube::MonoTime binding_deadline(const core::Ledger& ledger, bool all_refused,
                                              kube::MonoTime since) noexcept;

}  // namespace konductor::engine

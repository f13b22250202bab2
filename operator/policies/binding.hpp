#pragma once

#include "core/model/claim.hpp"
#include "core/model/ledger.hpp"
#include "core/model/primitive.hpp"
#include "kube/client/clock.hpp"

#include <cstdint>
#include <string>

/// A waiting claim can be bound to the UID of its primitive, in `status.primitiveUID`. A suspended leader may still
/// have recorded grants of a deleted primitive of the same name. It publishes them only on claims that are bound to
/// that primitive's UID, or are newer than it. So older claims are bound to the new primitive before its first grant.
namespace konductor::engine {

/// Returns whether the primitive with this UID may grant this waiting claim: the claim is bound to it, or is newer and
/// not bound.
[[nodiscard]] bool belongs_to(const core::Claim& claim, const std::string& primitive_uid,
                              std::int64_t primitive_created) noexcept;

/// Returns whether this waiting claim must be bound before the primitive with this UID grants anything. Before the
/// first grant a newer creation time is not enough: the clocks of two API servers may differ, or a clock may have been
/// set back. The claim then needs no binding only if its resourceVersion shows that it is newer than the primitive.
[[nodiscard]] bool needs_binding(const core::Claim& claim, const std::string& primitive_uid,
                                 std::int64_t primitive_created, const core::Ledger& ledger);

/// Returns whether the claim was created after its primitive, whatever clocks and later writes say. A deleted primitive
/// of the same name then has no grant for it. `newer_than` is that of the claim's notes, and `ledger` the primitive's.
[[nodiscard]] bool is_certainly_newer(std::uint64_t newer_than, const core::Ledger& ledger);

/// Returns false if this claim needs no binding until it changes, whatever happens to the ledger.
[[nodiscard]] bool may_need_binding(const core::Claim& claim, const core::Primitive& primitive);

/// Returns whether the operator may bind a claim that may already be bound to another UID. That UID may belong to a
/// former primitive, or to the next one, which this operator has not seen yet. Replacing the latter would let a leader
/// publish grants that the former primitive had recorded. Only a GET that was sent after the operator saw the claim
/// distinguishes them. `confirmed` is the resourceVersion of the newest claim that was known when such a GET was sent
/// and then found the operator's own primitive.
[[nodiscard]] bool may_bind(const core::Claim& claim, std::uint64_t confirmed) noexcept;

/// Returns until when decisions wait for claims that must still be bound. Before the first grant this is max():
/// decisions wait until all are bound. After the first grant, such a claim was created in the same second as the
/// primitive, or another leader has bound it and the view does not show that yet. Decisions then wait for a limited
/// time, so that no younger claim is served first. They do not wait if the API server refuses to bind these claims.
[[nodiscard]] kube::MonoTime wait_for_bindings(const core::Ledger& ledger, bool all_refused,
                                               kube::MonoTime since) noexcept;

}  // namespace konductor::engine

#pragma once

#include "core/model/claim.hpp"
#include "core/model/ledger.hpp"
#include "core/model/primitive.hpp"
#include "kube/client/clock.hpp"

#include <cstdint>
#include <string>

/// The rules for binding a waiting claim: writing the UID of its primitive into `status.primitiveUID`. A primitive can
/// be deleted and created again while a suspended leader still has recorded grants of the deleted one. A leader
/// publishes a grant only on a claim that is bound to its primitive, or is unbound and newer than that primitive. So
/// older claims are bound to the new primitive before its first grant (docs/grant-protocol.md).
namespace konductor::engine {

/// Returns whether the primitive may grant this waiting claim: the claim is bound to it, or is unbound and newer.
[[nodiscard]] bool belongs_to(const core::Claim& claim, const std::string& primitive_uid,
                              std::int64_t primitive_created) noexcept;

/// Returns whether this waiting claim must be bound before the primitive with this UID grants anything. Before the
/// first grant a newer creation time is not enough: the clocks of two API servers may differ, or a clock may have been
/// set back. The claim then needs no binding only if its resourceVersion shows that it is newer than the primitive.
[[nodiscard]] bool needs_binding(const core::Claim& claim, const std::string& primitive_uid,
                                 std::int64_t primitive_created, const core::Ledger& ledger);

/// Returns whether resourceVersions prove that the claim is newer than the primitive of `ledger`. A deleted primitive
/// of the same name then has no grant for the claim. `newer_than` is ClaimNotes::newer_than.
[[nodiscard]] bool is_certainly_newer(std::uint64_t newer_than, const core::Ledger& ledger);

/// Returns false if this claim needs no binding until it changes, whatever happens to the ledger.
[[nodiscard]] bool may_need_binding(const core::Claim& claim, const core::Primitive& primitive);

/// Returns whether the operator may overwrite the claim's binding. Another UID there may belong to a previous
/// primitive, or to a successor that this operator has not seen yet. Overwriting a successor's UID would let a leader
/// publish grants of the previous primitive. Only a GET that was sent after the operator saw the claim tells the cases
/// apart. `confirmed` is ApiReader::confirmed(): claims up to this resourceVersion are covered by such a GET.
[[nodiscard]] bool may_bind(const core::Claim& claim, std::uint64_t confirmed) noexcept;

/// Returns until when decisions wait for unbound claims; max() before the first grant. After the first grant, an
/// unbound claim was created in the same second as the primitive, or the view lacks another leader's binding. Decisions
/// then wait for a limited time after `since`, so that no younger claim is served first. They do not wait if
/// `all_refused`: the API server refuses to bind each of these claims.
[[nodiscard]] kube::MonoTime binding_deadline(const core::Ledger& ledger, bool all_refused,
                                              kube::MonoTime since) noexcept;

}  // namespace konductor::engine

#pragma once

#include "core/model/claim.hpp"
#include "core/model/kind.hpp"
#include "core/model/ledger.hpp"
#include "core/model/participant.hpp"
#include "core/model/upkeep.hpp"
#include "core/model/wait_verdict.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/request.hpp"

#include <string>

/// Builds the API requests that change a claim. Each has the claim's UID and resourceVersion as preconditions, so it
/// fails if the claim has changed since the decision. Only bind_to_none() has no resourceVersion.
namespace konductor::core {

/// Writes phase Granted, with the token, the units, and how long the claim holds.
kube::Request publish_grant(const KindDeclaration& kind, const Claim& claim, const PendingGrant& grant,
                            const GrantTerm& term, const std::string& primitive_uid, kube::WallTime server_now);

/// Writes phase Pending with the reason. A non-empty `primitive_uid` binds the claim.
kube::Request acknowledge(const KindDeclaration& kind, const Claim& claim, const std::string& reason,
                          const std::string& message, const std::string& primitive_uid, kube::WallTime server_now);

/// Sets status.primitiveUID to no_primitive, even if the claim has changed. This is safe in every phase: it keeps
/// operators from publishing a grant, and takes no grant back.
kube::Request bind_to_none(const KindDeclaration& kind, const Claim& claim);

/// For kinds that count claims: stores on the claim the UID of its primitive in another namespace.
kube::Request record_primitive(const KindDeclaration& kind, const Claim& claim, const std::string& primitive_uid);

/// For kinds that count claims: sets the condition Served, which ends the wait. `verdict` is `served` or `failed`.
kube::Request publish_verdict(const KindDeclaration& kind, const Claim& claim, const WaitVerdict& verdict,
                              kube::WallTime server_now);

/// Asks a holder to release its claim.
struct Revocation {
  std::string reason;
  std::string message;
  kube::Duration grace{};  // how long the work may continue, but not beyond the claim's own deadline
};

/// Writes phase Revoking. The claim still holds.
kube::Request revoke(const KindDeclaration& kind, const Claim& claim, const Revocation& revocation,
                     kube::WallTime server_now);

kube::Request end_claim(const KindDeclaration& kind, const Claim& claim, const PhaseChange& ending,
                        kube::WallTime server_now);

/// Writes status.participant, which is final. Warns if a retried Pod would count again.
kube::Request resolve_participant(const KindDeclaration& kind, const Claim& claim, const Participant& participant,
                                  kube::WallTime server_now);

/// Writes the UID of the claim's Pod as status.participant, and sets the condition Participant to True.
kube::Request confirm_pod_as_participant(const KindDeclaration& kind, const Claim& claim, const std::string& reason,
                                         const std::string& message, kube::WallTime server_now);

/// Sets the condition Participant to Unknown: the claim is not counted until its participant is known.
kube::Request explain_unresolved(const KindDeclaration& kind, const Claim& claim, const std::string& reason,
                                 const std::string& message, kube::WallTime server_now);

/// Sent by the holder: sets spec.outcome. It also removes the owner references, so that the claim outlives its Pod
/// until the outcome is recorded. The resourceVersion keeps a late report from ending a restarted holder's work.
kube::Request report_outcome(const KindDeclaration& kind, const kube::NamespacedName& claim,
                             const kube::Preconditions& seen, const std::string& outcome);

kube::Request remove_claim(const KindDeclaration& kind, const Claim& claim);

}  // namespace konductor::core

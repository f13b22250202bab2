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

/// The operator's writes on claims. Each write has the resourceVersion and the UID of the claim that was decided on.
/// Only bind_to_none() has no resourceVersion.
namespace konductor::core {

/// Publishes a grant on its claim: phase, token, units, and how long the claim holds.
kube::Request publish_grant(const KindDeclaration& kind, const Claim& claim, const PendingGrant& grant,
                            const GrantTerm& term, const std::string& primitive_uid, kube::WallTime server_now);

/// Writes phase Pending with the reason, and binds the claim to the UID of its primitive. An empty UID leaves the
/// binding as it is.
kube::Request acknowledge(const KindDeclaration& kind, const Claim& claim, const std::string& reason,
                          const std::string& message, const std::string& primitive_uid, kube::WallTime server_now);

/// Binds the claim to no primitive, whatever has changed on it since. This is safe in every phase: it keeps operators
/// from publishing a grant, and takes none back.
kube::Request bind_to_none(const KindDeclaration& kind, const Claim& claim);

/// Records on a claim that is only counted the UID of its primitive in another namespace.
kube::Request record_primitive(const KindDeclaration& kind, const Claim& claim, const std::string& primitive_uid);

/// Says on a claim that is only counted how its primitive has decided. That is served or failed.
kube::Request publish_verdict(const KindDeclaration& kind, const Claim& claim, const WaitVerdict& verdict,
                              kube::WallTime server_now);

/// The request to a holder to give its place back.
struct Revocation {
  std::string reason;
  std::string message;
  kube::Duration grace{};  // its work may go on for so long, but not beyond its own deadline
};

/// Writes phase Revoking. The claim still holds.
kube::Request revoke(const KindDeclaration& kind, const Claim& claim, const Revocation& revocation,
                     kube::WallTime server_now);

/// Writes a terminal phase.
kube::Request end_claim(const KindDeclaration& kind, const Claim& claim, const PhaseChange& ending,
                        kube::WallTime server_now);

/// Stores whom a claim stands for, which is final. A condition says so if a retry would not be the same participant.
kube::Request resolve_participant(const KindDeclaration& kind, const Claim& claim, const Participant& who,
                                  kube::WallTime server_now);

/// Says on the claim why it is not counted: for now nobody can find out whom it stands for.
kube::Request explain_unresolved(const KindDeclaration& kind, const Claim& claim, const std::string& reason,
                                 const std::string& message, kube::WallTime server_now);

/// The holder's report of how its work has ended. It also removes the claim's owner, so that the claim outlasts its Pod
/// until the operator has recorded the outcome. Like the operator's writes it has the claim's resourceVersion: a report
/// that arrives late must not end the work of a restarted holder.
kube::Request report_outcome(const KindDeclaration& kind, const Claim& claim, const std::string& outcome);

/// Deletes the claim, unless it has changed.
kube::Request remove_claim(const KindDeclaration& kind, const Claim& claim);

}  // namespace konductor::core

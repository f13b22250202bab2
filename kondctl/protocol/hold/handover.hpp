#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kube/values/error.hpp"

#include <span>
#include <string>

/// Finds the two claims of a handover from the user's arguments: the holder, and the waiting claim that succeeds it.
/// The error is Errc::not_found if no such claim holds or waits. It is Errc::bad_config if an argument matches several
/// claims, or if the successor is the holder itself.
///
/// Names of claims and of holders can repeat across namespaces, so each argument can also be NAMESPACE/NAME.
namespace konductor::kondctl {

/// The holder as the command line names it. If both fields are empty, the only holder is meant.
struct NamedHolder {
  std::string claim;    // name of the holder's claim
  std::string holder;   // spec.holder; used in namespaces where no claim with the name `claim` holds
  std::string ns = {};  // namespace of the claim with the name `claim`; empty: it may be in any
};

/// Returns the holder's claim, as a pointer into `claims`. `subject` names the primitive in errors: "widget team/q".
[[nodiscard]] Result<const ClaimSnapshot*> find_holder(std::span<const ClaimSnapshot> claims, const NamedHolder& who,
                                                       const std::string& subject);

/// Returns the waiting claim with the name `to`, or else the only waiting claim of the holder `to`. It is in the
/// namespace of the holder's claim, because a claim names its successor without a namespace.
[[nodiscard]] Result<const ClaimSnapshot*> find_successor(std::span<const ClaimSnapshot> claims,
                                                          const ClaimSnapshot& holder, const std::string& to,
                                                          const std::string& subject);

}  // namespace konductor::kondctl

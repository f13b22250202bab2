#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kube/values/error.hpp"

#include <span>
#include <string>

/// Finds the two claims of a handover: the one that holds, and the one that gets its place. Errors say what to type
/// instead. Errc::not_found means that no such claim holds or waits. Errc::bad_config means that the words fit several
/// claims, or the holder itself.
///
/// Claims of several namespaces may have the same name, and so may holders. So each text can also be NAMESPACE/NAME. A
/// text that fits claims of several namespaces is refused.
namespace konductor::kondctl {

/// The holder as the command line names it. If both fields are empty, the only holder is meant.
struct NamedHolder {
  std::string claim;    // name of the holder's claim
  std::string holder;   // spec.holder, a text for people; used in namespaces where no claim with the name `claim` holds
  std::string ns = {};  // namespace of the claim with the name `claim`; empty: it may be in any
};

/// Returns the claim whose place is handed over. It points into `claims`. `subject` names the primitive for people,
/// such as "widget team/q".
[[nodiscard]] Result<const ClaimSnapshot*> find_holder(std::span<const ClaimSnapshot> claims, const NamedHolder& who,
                                                       const std::string& subject);

/// Returns the waiting claim with the name `to`, or else the only waiting claim of the holder `to`. It is in the
/// namespace of the holder's claim, because a claim names its successor without a namespace.
[[nodiscard]] Result<const ClaimSnapshot*> find_successor(std::span<const ClaimSnapshot> claims,
                                                          const ClaimSnapshot& holder, const std::string& to,
                                                          const std::string& subject);

}  // namespace konductor::kondctl

#pragma once

#include "core/model/claim.hpp"
#include "core/model/kind.hpp"
#include "core/model/upkeep.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/resource.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace konductor::kondctl {

/// A claim as the API server showed it at one moment, with some fields that only kondctl reads.
struct ClaimSnapshot {
  core::Claim claim;
  bool has_status = false;                       // an operator has written its status
  std::optional<kube::WallTime> condition_time;  // lastTransitionTime of Granted, in whole seconds
  std::string requested_at;                      // spec.requestedAt as text, only compared for equality
  std::string note;                              // note_of() the claim
  std::string script;                            // the value of script_annotation; empty: none
  bool is_acquired = false;                      // it has the acquired_annotation
  std::string message;  // message of the condition Granted if that is not True, or if the claim is Revoking
  std::string verdict;  // message of the condition Served: why the primitive opened or failed; empty: undecided

  /// Returns the claim's name, with its namespace if the primitive is in another one.
  [[nodiscard]] std::string shown_name() const {
    return claim.crosses_namespaces() ? kube::to_string(claim.metadata.name) : claim.metadata.name.name;
  }
  /// Returns why the claim is in its phase: `message`, or else the reason in its status.
  [[nodiscard]] const std::string& why() const { return message.empty() ? claim.status.reason : message; }
  /// Returns whether `message` says more than that the claim waits.
  [[nodiscard]] bool has_own_message() const { return !message.empty() && !claim.status.has_default_message; }
  /// Returns why() as the end of a sentence: ": WHY". Empty if there is no reason.
  [[nodiscard]] std::string because() const { return why().empty() ? std::string{} : ": " + why(); }
  /// Returns the reason in machine-readable form, for code that gives advice.
  [[nodiscard]] ErrorCause cause() const {
    const std::string& reason = claim.status.reason;
    if (reason == core::pod_ended) return {ErrorReason::pod_not_found};
    if (reason == core::not_available || (reason.ends_with(core::not_found_suffix) && !claim.crosses_namespaces()))
      return {ErrorReason::primitive_not_found, claim.metadata.name.ns};
    return {};
  }
  [[nodiscard]] bool is_granted(const std::string& uid, std::int64_t token) const {
    return claim.status.phase == core::Phase::granted && claim.metadata.uid == uid && claim.status.token == token;
  }
  /// Returns whether the operator may have accepted the claim without deciding on it yet. Without spec.wait this state
  /// is brief. With spec.wait, a claim far back in a long queue looks the same.
  [[nodiscard]] bool may_be_undecided() const {
    return has_status && claim.status.phase == core::Phase::pending && claim.status.reason == core::queued;
  }
  /// Returns whether the claim waits, and the operator has said that it cannot decide on it.
  [[nodiscard]] bool is_undecidable() const {
    const std::string& reason = claim.status.reason;
    return claim.status.phase == core::Phase::pending &&
           (reason == core::cannot_decide || reason == core::unknown_field);
  }
  [[nodiscard]] kube::Duration grace() const { return kube::Duration{claim.status.grace.value_or(0)}; }
};

}  // namespace konductor::kondctl

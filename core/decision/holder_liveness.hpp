#pragma once

#include "core/model/reasons.hpp"
#include "kube/client/clock.hpp"

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

/// Claims with `lifetime: Pod` or `UntilReleased` never expire. The containers on an unreachable node may still run, so
/// the operator must not free their claims; an administrator has to confirm that the node is lost. These functions
/// report such holders in conditions of the primitive.
namespace konductor::core {

struct KindDeclaration;
struct KnownClaim;
struct Primitive;
struct ShownStatus;

struct HolderLiveness {
  /// Call this when the process becomes the leader: the results of its previous term are stale.
  void forget_result();

  std::optional<kube::MonoTime> next_poll;  // when to read the holder's Pod or node again
  bool in_flight = false;                   // a GET of the Pod or its node is in flight
  bool known = false;                       // this leader has granted the claim, or has checked the holder once
  bool node_is_next = false;                // the Pod was read and is not overdue, so its node is read next
  std::optional<std::string> node;          // name of the Pod's node, once that is known
  // Why the Pod may be lost, or that its controller has stopped renewing, as a clause for messages.
  std::optional<std::string> problem;
};

/// Returns a clause for HolderLiveness::problem if the Pod's deletion is overdue by `ttl` or more.
[[nodiscard]] std::optional<std::string> find_overdue_deletion(const nlohmann::json& pod, kube::Duration ttl,
                                                               kube::WallTime now);
/// Returns whether the control plane has lost contact with the node, by the node's condition Ready and its taints.
[[nodiscard]] bool is_unreachable(const nlohmann::json& node);

/// A controller renews its claims with `lifetime: UntilReleased` as a heartbeat. After this time without a renewal, the
/// operator reports the controller as silent.
inline constexpr kube::Duration controller_silence = std::chrono::minutes{10};

/// Adds these conditions to `shown`, the status to write, if they are true now or were true in the stored status:
/// - HolderUnreachable: the Pod of a holder with `lifetime: Pod` may be lost.
/// - HolderAskedBack: such a holder is Revoking.
/// - ControllerSilent: the controller of a claim with `lifetime: UntilReleased` no longer renews the claim.
void show_holders(const KindDeclaration& kind, const Primitive& primitive, const std::vector<KnownClaim*>& claims,
                  ShownStatus& shown);

}  // namespace konductor::core

#pragma once

#include "kube/client/clock.hpp"

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

/// Claims with `lifetime: Pod` or `UntilReleased` have no TTL. If the node of a Pod is unreachable, its containers may
/// still run, so the operator must not free the claim: an administrator has to confirm first that the node is lost.
/// These functions find such claims, and show them in conditions of the primitive.
namespace konductor::core {

struct KindDeclaration;
struct KnownClaim;
struct Primitive;
struct ShownStatus;

/// The operator's memory of the holder of a claim without a TTL. It is part of ClaimNotes.
struct HolderLiveness {
  /// Call this when this process becomes the leader. The findings are from the last time it led.
  void forget_result();

  std::optional<kube::MonoTime> next_poll;  // when to read the holder's Pod or node again
  bool in_flight = false;                   // a GET of the Pod or its node is in flight
  bool known = false;         // this leader has granted the claim, or has finished its first look at the holder
  bool node_is_next = false;  // the Pod was read and is not overdue, so its node is read next
  std::string node;           // name of the Pod's node; empty: not known yet
  // Why the Pod may be lost, or that the claim's controller no longer renews it. A clause for messages, which follows
  // the holder's name. Empty: neither is known.
  std::string problem;
};

/// Returns why the Pod may be lost: it should have been gone for at least one `ttl`. Otherwise returns an empty text.
[[nodiscard]] std::string why_overdue(const nlohmann::json& pod, kube::Duration ttl, kube::WallTime now);
/// Returns whether the control plane has lost contact with the node, by the node's condition Ready and its taints.
[[nodiscard]] bool is_unreachable(const nlohmann::json& node);

/// Condition of a primitive: a Pod that holds a claim with `lifetime: Pod` may be lost. The message names the Pod, and
/// says what an administrator has to do.
inline constexpr const char* holder_unreachable = "HolderUnreachable";
/// Condition of a primitive: a Pod was asked to give back its claim with `lifetime: Pod`, and still holds it. No
/// timeout ends this, so the message names the Pod that the next holder waits for.
inline constexpr const char* holder_asked_back = "HolderAskedBack";
/// Condition of a primitive: a controller has not renewed a claim with `lifetime: UntilReleased` for
/// controller_silence. Controllers renew such claims every five minutes, to show that they are running. The claim stays
/// held.
inline constexpr const char* controller_silent = "ControllerSilent";
inline constexpr kube::Duration controller_silence = std::chrono::minutes{10};

/// Adds each of these three conditions to `shown` if it is true now, or if the primitive's stored status says that it
/// is true. If a former leader has stored HolderUnreachable, the condition does not change until this leader knows the
/// state of all holders.
void show_holders(const KindDeclaration& kind, const Primitive& primitive, const std::vector<KnownClaim*>& claims,
                  ShownStatus& shown);

}  // namespace konductor::core

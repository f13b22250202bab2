#pragma once

#include "core/model/claim.hpp"
#include "core/model/kind.hpp"
#include "kondctl/protocol/create/claim_snapshot.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"
#include "kube/values/object_meta.hpp"
#include "kube/values/resource.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// A random value for each `kondctl serve` process, whose one watch selects its claims by this label.
inline constexpr const char* process_label = "sync.konductor.io/process";
inline constexpr const char* container_annotation = "sync.konductor.io/container";
/// "true" on the claims of `acquire`.
inline constexpr const char* acquired_annotation = "sync.konductor.io/acquired";
/// "PID/START_TIME" of the claim's script, which is the process that has called `acquire` and works under the claim.
inline constexpr const char* script_annotation = "sync.konductor.io/script";

/// What a claim's script is to the process that finds the claim.
enum class ScriptState { exited, ancestor, unrelated };

/// Who looks after a claim once it is granted.
enum class Keeper {
  nobody,   // `acquire` exits at the grant
  process,  // `run` and `hold` renew the claim, and release it when the work has stopped
  sidecar   // `hold` as the first process of a container; the Pod's other containers can work on without it
};

inline constexpr const char* network_label = "sync.konductor.io/network";
inline constexpr const char* socket_label = "sync.konductor.io/socket";

/// The values of network_label and socket_label. The process that creates the claim keeps an abstract unix socket
/// bound. So another process that can bind the same socket knows that the creator is dead.
struct ProcessMark {
  std::string network;  // "BOOT_ID-INODE" of the network namespace
  std::string socket;   // the process binds @konductor/process/SOCKET there; empty: the claim has no mark
};

struct PodReference {
  std::string name;
  std::string uid;
};

/// The claim that the user wants.
/// Fixed after the first API request, except for `claim`, `user`, `intent`, `work`, and spec.truncate in `fields`.
struct ClaimRequest {
  const core::KindDeclaration* kind = nullptr;  // must outlive this request
  kube::NamespacedName primitive;
  kube::NamespacedName claim;
  std::optional<PodReference> pod;  // the Pod that the claim is for; absent outside of Pods
  std::string container;            // only this container of the Pod may use the claim; empty: any may
  std::string holder;               // spec.holder, only for display
  std::string note;                 // the value of note_annotation; empty: none
  std::string user;                 // outside of Pods: the API server's name for the user; empty: unknown
  std::string host;                 // outside of Pods: the value of host_annotation
  std::string process;              // the value of process_label; empty: the claim has no label
  std::string script;               // the value of script_annotation; empty: none
  Keeper keeper = Keeper::nobody;
  bool own_only = false;  // never use a claim of another Pod or user
  // The fallback name if another owner's claim has the name `claim`. It ends with the Pod's UID, so that an admission
  // policy can reserve it for this Pod. Empty: there is no fallback.
  std::string reserved_name;
  std::optional<kube::Duration> ttl;
  core::ClaimLifetime lifetime = core::ClaimLifetime::unspecified;
  bool is_default_lifetime = false;  // the user has not asked for `lifetime`, so an existing claim need not have it
  std::optional<std::int64_t> priority;
  bool wait = false;
  bool is_after_opening = false;   // see core::after_opening_annotation
  bool tries_once = false;         // --wait --timeout 0: `wait` is false, and "not now" counts as a timeout
  bool confirms_grant = false;     // promise to confirm a late grant: see core::confirms_annotation
  bool reports_outcome = false;    // see core::reports_outcome_annotation
  bool starts_work = true;         // false: no work follows the grant, so even an old grant is good
  bool counts_once = false;        // reports spent units: a second claim could count them twice
  bool keeps_denied_claim = true;  // without `wait`: keep a denied claim, so that `status` can show why
  bool may_truncate = false;       // if denied for too long a duration, retry with spec.truncate, and still fail
  // Further fields of the claim, from the command's flags and fixed values. Paths start at the claim's root.
  std::vector<core::FixedValue> fields;
  std::vector<std::string> enclosing;               // UIDs of the claims that stay held while this claim waits
  std::vector<std::string> callers;                 // names of the claims that the callers of this process hold
  core::Intent intent = core::Intent::acquire;      // request the grant now, or only reserve or announce it
  core::WorkAge work;                               // when the work was created; 0: together with this claim
  ProcessMark mark = {};                            // only for a Pod's claim that no other process can adopt
  std::optional<kube::WallTime> work_created = {};  // from the command line; overrides `work`

  /// If true, the user may lack permissions in the primitive's namespace, so kondctl does not read the primitive.
  [[nodiscard]] bool crosses_namespaces() const { return primitive.ns != claim.ns; }
};

/// Returns a new claim for a kind that grants claims.
[[nodiscard]] nlohmann::json compose_claim(const ClaimRequest& request, kube::WallTime requested_at);
/// Returns a new counted claim: it is never granted, and only tells its primitive that a participant has arrived. Its
/// ownerReference is its Pod if the kind says so. Otherwise it is its primitive, unless that is in another namespace.
[[nodiscard]] nlohmann::json compose_counted_claim(const ClaimRequest& request, const std::string& primitive_uid,
                                                   kube::WallTime requested_at);
[[nodiscard]] Result<ClaimSnapshot> parse_claim_snapshot(const nlohmann::json& object,
                                                         const core::KindDeclaration& kind);
/// Returns whether a counted claim belongs to this primitive, and not to an earlier primitive with the same name. A
/// claim without an owner was created by hand. It belongs to the primitive unless it is older.
[[nodiscard]] bool belongs_to_primitive(const core::Claim& claim, const kube::ObjectMeta& primitive);
/// If the operator cannot tell whom a counted claim stands for, returns the message of its condition Participant. A
/// condition without a message counts as no problem.
[[nodiscard]] std::optional<std::string> find_participant_problem(const nlohmann::json& claim);
/// Returns the reason and message of the primitive's Ready condition, if that condition is False and has either.
[[nodiscard]] std::optional<std::string> find_readiness_problem(const nlohmann::json& primitive);
[[nodiscard]] std::string annotation_of(const nlohmann::json& object, const char* name);
/// Returns the container that owns the claim. Returns "" if that is `container`, or if either container is unknown.
[[nodiscard]] std::string other_container(const nlohmann::json& object, const std::string& container);
/// Returns the path of the first field in which an existing claim differs from the request, or "" if it matches.
[[nodiscard]] std::string difference(const nlohmann::json& object, const ClaimRequest& request);
/// Like difference(), but a claim matches even if it names another Pod.
[[nodiscard]] std::string difference_ignoring_pod(const nlohmann::json& object, const ClaimRequest& request);
/// Returns the patch that renews a claim. It has the UID, so that it cannot renew a new claim with the same name.
[[nodiscard]] nlohmann::json compose_renewal(const std::string& uid, kube::WallTime now);
/// Returns the patch that hands a grant over to the claim named `successor`, or with "*" to the next waiting claim.
[[nodiscard]] nlohmann::json compose_succession(const std::string& uid, const std::string& successor);
/// Returns the next spec.renewTime: `now`, or slightly later. The operator ignores a repeated value, so the result
/// differs from `stored`, the claim's value, and from `last`, the value sent last.
[[nodiscard]] kube::WallTime renewal_time(const std::string& stored, kube::WallTime last, kube::WallTime now);

}  // namespace konductor::kondctl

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

/// One watch selects all claims of a `kondctl serve` by this label. Its value is random.
inline constexpr const char* process_label = "sync.konductor.io/process";
inline constexpr const char* container_annotation = "sync.konductor.io/container";

inline constexpr const char* network_label = "sync.konductor.io/network";
inline constexpr const char* socket_label = "sync.konductor.io/socket";

/// The values of these two labels. They let another process prove that the claim's process has ended.
struct ProcessMark {
  std::string network;  // "BOOT_ID-INODE" of the network namespace
  std::string socket;   // the process keeps @konductor/process/SOCKET bound there; empty: the claim has no mark
};

struct PodReference {
  std::string name;
  std::string uid;
};

/// The claim that the user wants. After the first request is sent, only its name, user, intent and work can change,
/// and spec.truncate can join its fields.
struct ClaimRequest {
  const core::KindDeclaration* kind = nullptr;  // must outlive the wish
  kube::NamespacedName primitive;
  kube::NamespacedName claim;
  std::optional<PodReference> pod;  // the Pod that the claim is for; absent outside of Pods
  std::string container;            // container in that Pod; no other one may use the claim; empty: any may
  std::string holder;               // spec.holder, a text for people
  std::string user;                 // who asks outside of a Pod, as the API server knows them; empty: not known
  std::string host;                 // where it is asked outside of a Pod: see host_annotation
  std::string process;              // the value of process_label; empty: the claim has no label
  bool is_exclusive = false;        // this process works under the claim, so it takes over none from another host
  bool own_only = false;            // claims of other Pods and users do not count
  // The claim takes this name if another's claim has the name `claim`. It ends with the UID of the Pod, so that an
  // admission policy can keep it for this Pod. Empty: there is none.
  std::string reserved_name;
  std::optional<kube::Duration> ttl;
  core::ClaimLifetime lifetime = core::ClaimLifetime::unspecified;
  std::optional<std::int64_t> priority;
  bool wait = false;
  bool starts_work = true;         // false: the grant itself is all that the user wants, so it cannot come too late
  bool counts_once = false;        // it reports spent units, so no second claim may follow one that was perhaps granted
  bool keeps_denied_claim = true;  // a claim that does not wait stays after its denial, so that `status` can show why
  bool may_truncate = false;       // after a denial for a time that is too long, it asks again with spec.truncate
  // From flags and fixed values of the command; paths start at the claim's root.
  std::vector<core::FixedValue> fields;
  std::vector<std::string> enclosing;  // UIDs of the claims that stay held while this one waits
  std::vector<std::string> callers;    // the names in the callers_variable
  core::Intent intent = core::Intent::acquire;
  core::WorkAge work;                               // created at 0: the work is as old as this claim
  ProcessMark mark = {};                            // only for a Pod's claim that no other process can adopt
  std::optional<kube::WallTime> work_created = {};  // as the user says; it replaces `work`

  /// Returns whether the primitive is in another namespace than the claim. This user may have no right there, so
  /// kondctl does not read the primitive.
  [[nodiscard]] bool crosses_namespaces() const { return primitive.ns != claim.ns; }
};

/// Returns a new claim for a kind that grants claims.
[[nodiscard]] nlohmann::json compose_claim(const ClaimRequest& request, kube::WallTime requested_at);
/// Returns a new claim for a kind that only counts claims. Its owner is its Pod if the kind ends claims with their
/// Pods, and otherwise its primitive. A primitive in another namespace cannot be an owner: the garbage collector would
/// delete the claim.
[[nodiscard]] nlohmann::json compose_joining(const ClaimRequest& request, const std::string& primitive_uid,
                                             kube::WallTime requested_at);
[[nodiscard]] Result<ClaimSnapshot> parse_claim_snapshot(const nlohmann::json& object,
                                                         const core::KindDeclaration& kind);
/// Returns whether a claim that is only counted belongs to this primitive, and not to an earlier one with the same
/// name. If the claim has no owner, somebody created it by hand. Then it belongs to this primitive unless it is older.
[[nodiscard]] bool belongs_to_primitive(const core::Claim& claim, const kube::ObjectMeta& primitive);
/// Returns why the participant of a claim is unresolved: the message of its condition Participant if that is not True.
/// Otherwise returns an empty text.
[[nodiscard]] std::string why_unresolved(const nlohmann::json& claim);
/// Returns why a primitive is not ready: reason and message of its condition Ready if that is False. Otherwise returns
/// an empty text.
[[nodiscard]] std::string why_not_ready(const nlohmann::json& primitive);
/// Returns the value of an annotation, or an empty text.
[[nodiscard]] std::string annotation_of(const nlohmann::json& object, const char* name);
/// Returns the container that an existing claim belongs to, if that is another one than `container`. Returns an empty
/// text if it is the same one, or if one of them is unknown.
[[nodiscard]] std::string other_container(const nlohmann::json& object, const std::string& container);
/// Returns the dotted path of a field by which an existing claim does not fit the wish. Returns an empty text if it
/// fits.
[[nodiscard]] std::string difference(const nlohmann::json& object, const ClaimRequest& request);
/// Like difference(), for a kind that only counts claims. There the claim fits even if it names another Pod.
[[nodiscard]] std::string difference_of_joining(const nlohmann::json& object, const ClaimRequest& request);
/// Returns the patch that renews a claim. It has the UID, so that it cannot renew a new claim with the same name.
[[nodiscard]] nlohmann::json compose_renewal(const std::string& uid, kube::WallTime now);
/// Returns the patch by which a holder gives up its place. `successor` is the name of the claim that gets it, or "*"
/// for the next one in line.
[[nodiscard]] nlohmann::json compose_succession(const std::string& uid, const std::string& successor);
/// Returns the renewTime for the next renewal: `now`, unless that could repeat `shown`, which the claim has, or `last`,
/// which was sent last. The operator overlooks a renewal with the value that it saw last. So this follows a clock that
/// was set back: two processes that counted on from `shown` would write the same values.
[[nodiscard]] kube::WallTime renewal_time(const std::string& shown, kube::WallTime last, kube::WallTime now);

}  // namespace konductor::kondctl

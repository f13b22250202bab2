#pragma once

#include "core/model/claim.hpp"
#include "core/model/kind.hpp"
#include "jobs/claims/requirements.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

/// The claims that this controller creates for workloads, and the requests that write them.
namespace konductor::jobs {

/// The label of a claim that `konductor jobs` created. Its value is the UID of the workload.
inline constexpr const char* job_uid_label = "sync.konductor.io/job-uid";
/// On such a claim: the name of the workload, which can be too long for a label.
inline constexpr const char* job_name_annotation = "sync.konductor.io/job-name";
/// On such a claim: the type of the workload, as KIND.GROUP. The default_types() have no group here, because previous
/// releases expect that. Without the annotation, the workload is a batch/v1 Job.
inline constexpr const char* job_kind_annotation = "sync.konductor.io/job-kind";

/// On such a claim: the spec fields that came from the workload's annotations, as JSON.
inline constexpr const char* job_fields_annotation = "sync.konductor.io/job-fields";

/// The label of a claim that `konductor pods` made. Its value is the UID in spec.pod.
inline constexpr const char* pod_uid_label = "sync.konductor.io/gated-pod";
/// On such a claim: Requirement::spec_version() at the time of the claim's creation.
inline constexpr const char* spec_version_annotation = "sync.konductor.io/spec-version";

[[nodiscard]] inline const char* uid_label_of(const WorkloadType& type) {
  return type.is_pod() ? pod_uid_label : job_uid_label;
}

/// A claim that this controller creates, renews and deletes on behalf of a workload.
struct ManagedClaim {
  const core::KindDeclaration* kind = nullptr;
  core::Claim claim;
  const WorkloadType* type = &default_types().front();  // of the workload
  std::string workload_uid;
  std::string workload_name = {};
  std::int64_t round = 0;                              // the round that it waits for; 0: none
  std::string message = {};                            // of its condition Granted: why it waits or ended
  std::optional<std::int64_t> workload_priority = {};  // copied from the workload
  StringMap workload_fields = {};                      // copied from the workload, as fingerprint()s
  std::uint64_t list = 0;                              // the number of the LIST in or after which it was last seen
  /// Its spec.requestedAt: when this controller created it, by the controller's estimate of the API server's time.
  std::optional<kube::WallTime> requested_at = {};
  std::string spec_version = {};           // its spec_version_annotation
  std::optional<Imposition> imposed = {};  // as in its Requirement. It outlasts the Pod's scheduling gates

  /// Returns the options that apply to this claim: those of its rules if it is imposed, else those of its workload.
  [[nodiscard]] WaitOptions options_in_force(const WaitOptions& of_workload) const;
  /// Returns whether this claim of a Pod was granted only for a TTL. Nobody would renew it while the Pod runs.
  [[nodiscard]] bool would_expire() const;
  /// Returns whether the claim has a consumed grant that is too old to start a workload with.
  [[nodiscard]] bool is_grant_expired(kube::WallTime now) const;
  [[nodiscard]] std::string workload_key() const { return claim.metadata.name.ns + "/" + workload_uid; }
  [[nodiscard]] bool holds() const { return core::holds(claim.status.phase); }
  /// Returns whether the claim's status allows the workload to start.
  [[nodiscard]] bool lets_pass() const {
    if (kind->mode != core::Mode::granted) return claim.status.served == "True";
    return claim.status.phase == core::Phase::granted && !would_expire();
  }
};

using Claims = std::vector<ManagedClaim>;

/// Returns nothing if this controller did not create the claim, or if `types` lacks the type of its workload.
[[nodiscard]] std::optional<ManagedClaim> parse_managed_claim(const nlohmann::json& object,
                                                              const core::KindDeclaration& kind,
                                                              std::span<const WorkloadType> types = default_types());

/// Returns the claim's job_kind_annotation if `types` lacks that type, else an empty string.
[[nodiscard]] std::string unserved_type_of(const nlohmann::json& claim, std::span<const WorkloadType> types);

/// Parses a claim of this controller that nobody would release: it never expires, and names no workload.
[[nodiscard]] std::optional<core::Claim> parse_stranded_claim(const nlohmann::json& object,
                                                              const core::KindDeclaration& kind);

/// Returns "KIND NAME" or "KIND NAMESPACE/NAME", for messages.
[[nodiscard]] std::string primitive_of(const ManagedClaim& claim);

/// Returns whether the claim matches the requirement in kind, primitive, units, round, fields and imposed terms.
[[nodiscard]] bool is_for(const ManagedClaim& claim, const Requirement& requirement);

[[nodiscard]] const ManagedClaim* claim_for(const Requirement& requirement, const Claims& claims);

/// One annotation sets the identity of all requirements. This removes it for a primitive that accepts none: one that is
/// in `identity_refusals`, or has a live claim without an identity. A held grant loses the identity only if another
/// requirement keeps it. A consumed grant always loses it, because release 0.3.0 started such workloads.
void drop_unexpected_identities(Requirements& requirements, const Claims& claims,
                                const std::set<std::string>& identity_refusals);

/// What decides the place of a new claim in its queue, besides its priority.
struct ClaimPlace {
  kube::WallTime requested_at{};                     // orders claims that are created in the same second
  std::optional<kube::WallTime> waiting_since = {};  // see core::waiting_since_annotation
  bool is_after_opening = false;                     // see core::after_opening_annotation
};

[[nodiscard]] kube::Request create_claim(const Workload& workload, const Requirement& requirement,
                                         const WaitOptions& options, const ClaimPlace& place,
                                         core::Intent intent = core::Intent::acquire);
/// Lets a claim that is announced or reserved ask for its grant.
[[nodiscard]] kube::Request confirm_claim(const ManagedClaim& claim);
/// Lets a claim that waits for a consumed grant only reserve it. The claim keeps its position in the queue.
[[nodiscard]] kube::Request defer_claim(const ManagedClaim& claim);
/// Records on a waiting claim that newer work has started.
[[nodiscard]] kube::Request mark_overtaken(const ManagedClaim& claim);
/// Gives a waiting claim the priority of its workload.
[[nodiscard]] kube::Request reorder_claim(const ManagedClaim& claim, const WaitOptions& options);
/// Sets spec.renewTime, which shows the operator that the claim is not abandoned.
[[nodiscard]] kube::Request renew_claim(const ManagedClaim& claim, kube::WallTime server_now);

}  // namespace konductor::jobs

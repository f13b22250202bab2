#pragma once

#include "core/model/claim.hpp"
#include "core/model/kind.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/workloads/workload.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

/// The claims that this program makes for Jobs, and its writes on them.
namespace konductor::jobs {

/// The label of a claim that this program made. Its value is the UID of the Job.
inline constexpr const char* job_uid_label = "sync.konductor.io/job-uid";
/// The annotation of such a claim that has the name of the Job, which can be too long for a label.
inline constexpr const char* job_name_annotation = "sync.konductor.io/job-name";
/// The annotation of such a claim that has the type of the Job, as KIND.GROUP. Types that are always on have no group
/// here, because former releases read it so. Without the annotation, this is a batch/v1 Job.
inline constexpr const char* job_kind_annotation = "sync.konductor.io/job-kind";

/// The annotation of such a claim that has the fields that it got from the Job's annotations, as JSON.
inline constexpr const char* job_fields_annotation = "sync.konductor.io/job-fields";

/// The label of a claim that `konductor pods` made. Its value is the UID in spec.pod.
inline constexpr const char* pod_uid_label = "sync.konductor.io/gated-pod";
/// The annotation of such a claim that has the Requirement::spec_version() of its creation.
inline constexpr const char* spec_version_annotation = "sync.konductor.io/spec-version";

/// Returns the label of the claims for workloads of this type.
[[nodiscard]] inline const char* uid_label_of(const WorkloadType& type) {
  return type.is_pod() ? pod_uid_label : job_uid_label;
}

/// A claim that this program keeps for a Job.
struct KeptClaim {
  const core::KindDeclaration* kind = nullptr;
  core::Claim claim;
  const WorkloadType* type = &default_types().front();  // of the Job
  std::string job_uid;
  std::string job_name;
  std::int64_t round = 0;                         // that it is for; 0: none is named
  std::string message;                            // of the condition Granted: why it waits, or why it ended
  std::optional<std::int64_t> job_priority = {};  // the priority that it got from its Job
  StringMap job_fields = {};                      // the fields that it got from its Job, each as its fingerprint()
  std::uint64_t list = 0;                         // number of the list or watch that showed the claim last
  /// Its spec.requestedAt: when this program asked, by its own idea of the API server's time.
  std::optional<kube::WallTime> requested_at = {};
  std::string spec_version = {};  // its spec_version_annotation

  /// Returns whether it is a Pod's, and was granted only for a TTL. Nobody would renew it while the Pod runs.
  [[nodiscard]] bool would_expire() const;
  /// Returns whether its grant is consumed, and too old to start a Job with.
  [[nodiscard]] bool is_void(kube::WallTime now) const;
  /// Returns Workload::key() of its Job.
  [[nodiscard]] std::string job_key() const { return claim.metadata.name.ns + "/" + job_uid; }
  [[nodiscard]] bool holds() const { return core::holds(claim.status.phase); }
  /// Returns whether the operator has answered on this claim that the Job may go on.
  [[nodiscard]] bool lets_pass() const {
    return kind->mode == core::Mode::granted ? claim.status.phase == core::Phase::granted && !would_expire()
                                             : claim.status.served == "True";
  }
};

/// Returns nothing if the object is not a claim that this program made, or if `types` lacks the type of its Job.
[[nodiscard]] std::optional<KeptClaim> parse_kept_claim(const nlohmann::json& object, const core::KindDeclaration& kind,
                                                        std::span<const WorkloadType> types = default_types());

/// Returns the claim's job_kind_annotation if `types` lacks that type, else an empty text.
[[nodiscard]] std::string unserved_type_of(const nlohmann::json& claim, std::span<const WorkloadType> types);

/// Takes a claim with the job_uid_label. Returns it if it never expires and does not name its Job: nobody would release
/// it.
[[nodiscard]] std::optional<core::Claim> parse_stranded_claim(const nlohmann::json& object,
                                                              const core::KindDeclaration& kind);

/// Returns "KIND NAME" or "KIND NAMESPACE/NAME" of the claim's primitive, for messages.
[[nodiscard]] std::string primitive_of(const KeptClaim& claim);

/// Returns whether this claim asks exactly for that.
[[nodiscard]] bool is_for(const KeptClaim& claim, const Requirement& need);

/// Returns the claim that asks exactly for that, or null.
[[nodiscard]] const KeptClaim* claim_for(const Requirement& need, const std::vector<KeptClaim>& claims);

/// Takes the shared identity from each need whose primitive takes none, as long as another need keeps it. `refusing`
/// has primitive_of() the claims that were denied for their identity. A claim that lives without one shows the same.
/// A kind that consumes loses it in any case, and the annotation is then idle: release 0.3.0 started such Jobs.
void drop_unexpected_identities(Requirements& needs, const std::vector<KeptClaim>& claims,
                                const std::set<std::string>& refusing);

/// Creates the claim for a need of the Job. `asked_at` orders claims that are created in the same second.
[[nodiscard]] kube::Request create_claim(const Workload& job, const Requirement& need, const WaitOptions& options,
                                         kube::WallTime asked_at, core::Intent intent = core::Intent::acquire);
/// Lets a claim that is announced or reserved ask for its grant.
[[nodiscard]] kube::Request confirm_claim(const KeptClaim& claim);
/// Lets a claim that waits for a consumed grant only reserve it. The claim keeps its position in the queue.
[[nodiscard]] kube::Request defer_claim(const KeptClaim& claim);
/// Says on a waiting claim that newer work has started.
[[nodiscard]] kube::Request mark_overtaken(const KeptClaim& claim);
/// Gives a waiting claim the priority of its Job.
[[nodiscard]] kube::Request reorder_claim(const KeptClaim& claim, const WaitOptions& options);
/// Shows the operator that somebody still takes care of the claim.
[[nodiscard]] kube::Request renew_claim(const KeptClaim& claim, kube::WallTime server_now);

}  // namespace konductor::jobs

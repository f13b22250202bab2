#pragma once

#include "core/model/primitive.hpp"
#include "jobs/claims/requirements.hpp"
#include "kondctl/protocol/create/claim_snapshot.hpp"
#include "kondctl/why/graph/graph.hpp"
#include "kondctl/why/graph/source.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

/// Objects of the API server, reduced to what the graph of `kondctl why` needs. Each is parsed once for each change.
namespace konductor::kondctl {

/// An object, with the UID that tells it from earlier and later objects of the same name.
struct Incarnation {
  ObjectRef ref;
  std::optional<std::string> uid;  // absent: whichever object has the name now
  bool operator==(const Incarnation&) const = default;
};

struct PrimitiveFacts {
  core::Primitive primitive;
  std::vector<core::DependencyStatus> dependencies;
};

struct ClaimRecord {
  ClaimSnapshot view;
  std::optional<Incarnation> workload;  // set, with its UID, if `konductor jobs` manages the claim for a workload
  std::vector<std::string> inside;      // UIDs of the claims held by each `kondctl run` that started its process
  bool is_of_gate = false;              // `konductor pods` created it for a scheduling gate
  std::optional<jobs::Imposition> imposed = {};  // the rules that impose it, and their terms
};

/// The annotation "REASON: MESSAGE", in which `konductor jobs` or `konductor pods` says why a workload waits.
struct WaitingNote {
  std::string text;  // the whole annotation; empty: there is none
  std::string reason;
  std::string message;
  bool quotes_default_message = false;          // the message ends with core::default_wait_message
  std::optional<std::size_t> requirement = {};  // index in WorkloadFacts::needs of the primitive in the message
};

/// A Job or another workload that Konductor can suspend. A gated Pod is read as a workload too.
struct WorkloadFacts {
  jobs::Workload job;
  jobs::Requirements needs;  // the primitives that its labels, annotations or scheduling gates ask for
  WaitingNote note;
  std::string failure;  // why it has failed, or is about to fail; else empty
  std::optional<Incarnation> owner;
  bool is_superseded = false;                          // it has failed because newer work has replaced it
  std::optional<kube::WallTime> lacks_pod_since = {};  // start time of a batch/v1 Job that has never had a Pod
  bool has_ready_pod = false;                          // only for a running batch/v1 Job
  bool is_paused = false;                    // a running batch/v1 Job with parallelism: 0, but not completions: 0
  std::string service_account = {};          // only for a running batch/v1 Job
  std::vector<std::string> containers = {};  // names in the Pod template of a running batch/v1 Job
  std::string priority_class = {};           // of its Pods; only read while it waits
  std::optional<kube::Duration> active_deadline = {};  // spec.activeDeadlineSeconds of a batch/v1 Job
  /// The Pod template of a batch/v1 Job has a scheduling gate of Konductor, or the label that becomes one.
  bool gates_its_pods = false;
  bool is_indexed = false;  // the names of its Pods contain their index
  std::optional<kube::WallTime> failed_at = {};
  /// The failed Pods of a running batch/v1 Job that has no other Pod and needs one; otherwise 0.
  std::int64_t failures_before_retry = 0;
  std::optional<std::int64_t> backoff_limit = {};  // only with `failures_before_retry`

  [[nodiscard]] bool has_exceeded_deadline() const { return job.finished && job.end_reason == "DeadlineExceeded"; }
};

/// An Event about a workload or a Pod. Most say why a request has failed: to create a Pod, or to start a workload.
struct RefusalFacts {
  std::string uid;  // of the workload
  std::string message;
  std::optional<kube::WallTime> time;
  std::string resource_version;  // of the workload at that time
  ObjectRef workload;            // its type is the kind in lower case
  std::string reason;
};

struct DeploymentFacts {
  bool is_rolling = false;   // it replaces Pods by a rolling update, and is not paused
  bool is_changing = false;  // its controller has not seen the newest spec, or is recreating all Pods
  std::int64_t replicas = 0;
  std::int64_t surge = 0;                  // how many Pods it has beyond `replicas`
  std::int64_t max_unavailable = 0;        // in Pods
  std::optional<std::string> pod_refusal;  // why the API server refuses its Pods
};

struct CronJobFacts {
  std::string schedule;
  bool is_suspended = false;
};

/// Returns ObjectRef::type for a Kubernetes kind, such as "job". It appends the group if the name alone is ambiguous.
[[nodiscard]] std::string type_name_of(const std::string& kind, const std::string& group, const Catalogue& catalogue);

/// Returns the controller of a Pod or a workload. For the Pod of a Deployment that is the Deployment.
[[nodiscard]] std::optional<Incarnation> controller_of(const nlohmann::json& object, const Catalogue& catalogue);

/// Returns the workloads that may have created a Pod, according to its labels, which survive orphaning. Each result is
/// a UID, or id_of() the workload if its type labels Pods only with a name.
[[nodiscard]] std::vector<std::string> creators_of(const nlohmann::json& pod, const Catalogue& catalogue);

[[nodiscard]] std::vector<std::string> rules_in_gates(const jobs::Workload& pod);

[[nodiscard]] DeploymentFacts read_deployment(const nlohmann::json& object);
[[nodiscard]] CronJobFacts read_cronjob(const nlohmann::json& object);
[[nodiscard]] RefusalFacts read_refusal(const nlohmann::json& event);

// These return nothing for an object that cannot be parsed.
[[nodiscard]] std::optional<PrimitiveFacts> read_primitive(std::shared_ptr<const nlohmann::json> object,
                                                           const core::KindDeclaration& kind);
[[nodiscard]] std::optional<ClaimRecord> read_claim(const nlohmann::json& object, const core::KindDeclaration& kind,
                                                    const Catalogue& catalogue);
[[nodiscard]] std::optional<WorkloadFacts> read_workload(const nlohmann::json& object, const jobs::WorkloadType& type,
                                                         const Catalogue& catalogue);

}  // namespace konductor::kondctl

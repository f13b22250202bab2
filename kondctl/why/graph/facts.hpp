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

/// Objects of the API server, reduced to what the graph needs. Each is read once, when it changes.
namespace konductor::kondctl {

/// An object, with the UID that tells it from others of its name.
struct Incarnation {
  ObjectRef ref;
  std::string uid;  // empty: any
  bool operator==(const Incarnation&) const = default;
};

struct PrimitiveFacts {
  core::Primitive primitive;
  std::vector<core::DependencyStatus> dependencies;
};

struct ClaimRecord {
  ClaimSnapshot view;
  std::optional<Incarnation> workload;  // that `konductor jobs` keeps it for
  std::vector<std::string> inside;      // UIDs of the claims that its process runs under
  bool is_of_gate = false;              // `konductor pods` has made it
};

/// The annotation "REASON: MESSAGE" in which `konductor jobs` or `konductor pods` says why a workload waits. It is the
/// only channel from these programs to kondctl, and may come from another release.
struct WaitingNote {
  std::string text;  // the whole annotation; empty: there is none
  std::string reason;
  std::string message;
  std::optional<std::size_t> requirement = {};  // index of the shared primitive that the message is about
};

struct WorkloadFacts {
  jobs::Workload job;
  jobs::Requirements needs;
  WaitingNote note;
  std::string failure;  // the message of its failure
  std::optional<Incarnation> owner;
  bool is_superseded = false;                          // it has failed because newer work has displaced it
  std::optional<kube::WallTime> lacks_pod_since = {};  // the start of a batch/v1 Job that has never had a Pod
  // Only a batch/v1 Job that runs has these.
  bool has_ready_pod = false;
  bool is_paused = false;  // by parallelism: 0. With completions: 0 a Job runs no Pod either, but it completes
  std::string service_account = {};
  std::vector<std::string> containers = {};  // the names in its template
  std::string priority_class = {};           // of its Pods; only read while it waits
};

/// An Event that says why the API server has refused a Pod of a workload, or its start.
struct RefusalFacts {
  std::string uid;  // of the workload
  std::string message;
  std::optional<kube::WallTime> time;
  std::string resource_version;  // of the workload at that time
  ObjectRef workload;            // its type is the kind in lower case
};

struct DeploymentFacts {
  bool is_rolling = false;   // it replaces Pods by a rolling update, and is not paused
  bool is_changing = false;  // its controller has not seen its spec, or recreates its Pods
  std::int64_t replicas = 0;
  std::int64_t max_unavailable = 0;  // in Pods
  std::string pod_refusal;           // why the API server refuses its Pods; empty: it does not
};

/// Returns the word for a type of Kubernetes: "job". It has the group if the kind alone means another type.
[[nodiscard]] std::string type_word(const std::string& kind, const std::string& group, const Catalogue& catalogue);

/// Returns the controller of a Pod or a workload. For the Pod of a Deployment that is the Deployment.
[[nodiscard]] std::optional<Incarnation> controller_of(const nlohmann::json& object, const Catalogue& catalogue);

/// Returns the workloads that may have created a Pod, by the Pod's labels. They stay if its owner is removed.
/// Each is a UID, or the result of id_of if its type labels Pods only with a name.
[[nodiscard]] std::vector<std::string> creators_of(const nlohmann::json& pod, const Catalogue& catalogue);

[[nodiscard]] DeploymentFacts read_deployment(const nlohmann::json& object);
[[nodiscard]] RefusalFacts read_refusal(const nlohmann::json& event);

// These return nothing for an object that cannot be read.
[[nodiscard]] std::optional<PrimitiveFacts> read_primitive(std::shared_ptr<const nlohmann::json> object,
                                                           const core::KindDeclaration& kind);
[[nodiscard]] std::optional<ClaimRecord> read_claim(const nlohmann::json& object, const core::KindDeclaration& kind,
                                                    const Catalogue& catalogue);
[[nodiscard]] std::optional<WorkloadFacts> read_workload(const nlohmann::json& object, const jobs::WorkloadType& type,
                                                         const Catalogue& catalogue);

}  // namespace konductor::kondctl

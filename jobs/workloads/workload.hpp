#pragma once

#include "jobs/workloads/workload_table.hpp"
#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace konductor::jobs {

using StringMap = std::map<std::string, std::string, std::less<>>;

/// The condition of a Job that is going to fail.
inline constexpr const char* failing_condition = "FailureTarget";

/// A Job, or an object of another type of workloads, reduced to what decides whether it may run.
struct Workload {
  const WorkloadType* type = &default_types().front();
  kube::NamespacedName name;
  std::string uid;
  std::string resource_version;
  std::uint64_t rv = 0;        // resource_version as a number; 0 if it is not one
  std::int64_t created = 0;    // whole seconds, in microseconds
  kube::WallTime scheduled{};  // the time for which a CronJob has made it, else its creation
  /// Its last suspension, else its creation. Absent until the Job controller has seen that it was suspended again.
  std::optional<kube::WallTime> suspended_since;
  bool is_held = false;         // its field has the value of WorkloadType::Hold
  bool is_running = false;      // it has the running_annotation, and keeps its claims while it is held
  bool suspended = false;       // it is held, and needs new claims to go on
  bool is_cancelled = false;    // its controller will end it, and runs at most its cleanup
  bool is_failing = false;      // it has the failing_condition
  bool finished = false;        // it is complete or has failed, or is suspended and going to fail
  bool succeeded = false;       // it is complete
  bool deleting = false;        // the Job controller creates no more Pods for it
  bool was_started = false;     // Kubernetes then refuses changes of the Pod template
  std::int64_t pods = 1;        // how many it runs at once, by its spec
  bool wants_pods = true;       // neither parallelism nor completions is 0
  bool own_selector = false;    // its Pods lack the label with the UID of the Job
  const Sign* unmet = nullptr;  // the first of WorkloadType::required that it lacks
  StringMap labels;
  StringMap annotations;  // only those that trim() keeps
  std::string too_large;  // which limit of trim() it exceeds, for people; empty: none
  // Only a batch/v1 Job has these.
  std::string end_reason;        // of the condition that has ended it
  std::string manager;           // its spec.managedBy; empty for Kubernetes' own Job controller
  bool has_remote_pods = false;  // that manager reports Pods, which may run in another cluster
  // Only Pods have these. A Pod is `suspended` while it has a scheduling gate of Konductor.
  std::vector<std::string> scheduling_gates;  // also those of other controllers
  std::string pod_group;                      // a scheduler may start its members only together; read while it is gated
  bool is_ready = false;
  bool is_of_job = false;  // its template may have the token and the values of its Job's grants

  /// Returns "NAMESPACE/UID". In another namespace anybody can create claims that name this UID.
  [[nodiscard]] std::string key() const { return name.ns + "/" + uid; }
  /// Returns whether no more Pods are created for this Job. Some may still run.
  [[nodiscard]] bool is_over() const { return finished || deleting; }
  /// Returns whether Kueue suspends and resumes the Job.
  [[nodiscard]] bool is_managed_by_kueue() const;
  /// Returns whether Kueue must wait for this program before it admits the Job.
  [[nodiscard]] bool blocks_kueue_admission() const;
  /// Returns whether the Job is a part of another workload, which has the claims.
  [[nodiscard]] bool is_child() const;
  /// Returns whether the Job waits until this program starts it.
  [[nodiscard]] bool is_waiting() const {
    return suspended && !is_over() && (!is_managed_by_kueue() || blocks_kueue_admission());
  }
  /// Returns whether the Job's run is over, but people could let it go on without a start by this program.
  [[nodiscard]] bool must_be_held_again() const;
  [[nodiscard]] bool has_annotation(std::string_view key) const { return annotations.contains(key); }
  /// Returns an empty text if the Job lacks the annotation.
  [[nodiscard]] std::string_view annotation(std::string_view key) const {
    const auto found = annotations.find(key);
    return found == annotations.end() ? std::string_view{} : found->second;
  }
};

/// The error is Errc::protocol_violation if the metadata cannot be read.
[[nodiscard]] Result<Workload> parse_workload(const nlohmann::json& object,
                                              const WorkloadType& type = default_types().front());

/// Returns the annotations of an object that are strings.
[[nodiscard]] StringMap annotations_of(const nlohmann::json& object);

}  // namespace konductor::jobs

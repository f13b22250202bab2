#pragma once

#include "jobs/workloads/pod_start.hpp"
#include "jobs/workloads/workload_table.hpp"
#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <ranges>
#include <string>
#include <vector>

namespace konductor::jobs {

using StringMap = std::map<std::string, std::string, std::less<>>;

/// The condition of a batch/v1 Job that is going to fail.
inline constexpr const char* failing_condition = "FailureTarget";

/// A Job, a Pod or an object of another WorkloadType, reduced to the fields that decide whether it may run.
struct Workload {
  const WorkloadType* type = &default_types().front();
  kube::NamespacedName name;
  std::string uid;
  std::string resource_version;
  std::uint64_t rv = 0;           // resource_version as a number; 0 if it is not one
  std::int64_t created = 0;       // microseconds since the epoch; a whole second
  std::int64_t spec_changes = 0;  // how often its spec has changed; 0 unless WorkloadType::new_spec_is_new_run
  kube::WallTime scheduled{};     // when a CronJob scheduled it, else its creation time
  /// When it was last suspended, else its creation time. Absent until the Job controller has seen a new suspension.
  std::optional<kube::WallTime> suspended_since;
  bool has_suspend_value = false;  // its spec.suspend, or the like, stops it
  bool is_running = false;         // it was started, and keeps its claims even if has_suspend_value pauses it
  bool suspended = false;          // has_suspend_value and not is_running: it needs new claims to continue
  bool is_cancelled = false;       // its controller will end it, and runs at most its cleanup
  bool is_failing = false;         // it has the failing_condition
  bool finished = false;           // it is complete, has failed, or is suspended and is_failing
  bool succeeded = false;
  bool may_be_submitting = false;    // it has not finished, and matches no rule of WorkloadType::Pods::not_submitting
  bool deleting = false;             // it is being deleted, and gets no more Pods
  bool was_started = false;          // it has a status.startTime, so its Pod template is immutable
  std::int64_t pods = 1;             // how many Pods it runs at once, according to its spec
  bool wants_pods = true;            // neither parallelism nor completions is 0
  bool has_manual_selector = false;  // spec.manualSelector: its Pods lack the label with its UID
  const MatchRule* unmet = nullptr;  // the first rule of WorkloadType::required that it does not match
  StringMap labels;
  StringMap annotations;                 // only those that trim() keeps
  std::optional<std::string> too_large;  // a message about the limit of trim() that it exceeds
  // Only a batch/v1 Job has these fields.
  std::string end_reason;             // the reason of the condition that ended it
  std::string manager;                // its spec.managedBy; empty for Kubernetes' own Job controller
  bool has_remote_pods = false;       // that manager reports Pods, which may run in another cluster
  bool has_progress = false;          // its status counts a Pod that is ready, has succeeded or has failed
  bool has_gated_template = false;    // its Pods get a scheduling gate from their template
  bool replaces_terminating = false;  // its podReplacementPolicy lets a Pod start beside one that still terminates
  /// When the Job controller last saw the Job start. Absent while that controller takes the Job for suspended.
  std::optional<kube::WallTime> running_since;
  // Only Pods have these fields. A Pod is `suspended` while it has a scheduling gate of Konductor.
  std::vector<std::string> scheduling_gates;  // also those of other controllers
  std::string pod_group;                      // its gang-scheduling group; set only while it is gated
  std::string replica_of;  // "KIND NAME" of its controller, if it is meant to run for ever; only while it is gated
  std::optional<PendingCause> pending;  // set if Konductor has opened its gates, and no container has started
  bool is_ready = false;
  bool is_of_job = false;  // a Job owns it, so it may inherit the annotations about the Job's grants

  /// Returns "NAMESPACE/UID". The UID alone is not enough, because anybody can put it on a claim in another namespace.
  [[nodiscard]] std::string key() const { return name.ns + "/" + uid; }
  /// Returns whether the workload gets no more Pods. Some Pods may still run.
  [[nodiscard]] bool is_over() const { return finished || deleting; }
  [[nodiscard]] bool is_managed_by_kueue() const;
  /// Returns whether Kueue must wait for this controller before it admits the workload.
  [[nodiscard]] bool blocks_kueue_admission() const;
  /// Returns whether the workload is part of a parent workload, which has the claims.
  [[nodiscard]] bool is_child() const;
  /// Returns whether the workload waits until this controller starts it.
  [[nodiscard]] bool is_waiting() const {
    return suspended && !is_over() && (!is_managed_by_kueue() || blocks_kueue_admission());
  }
  /// Returns whether the run is over, but a user could restart or resume the workload without waiting for new claims.
  [[nodiscard]] bool must_suspend_again() const;
  /// Returns whether the workload is a running Job that has the on_close_annotation, whether valid or not.
  [[nodiscard]] bool runs_until_closing() const;
  /// Returns whether the workload has a stop_annotation that Konductor has set, and has yet to remove.
  [[nodiscard]] bool has_stop_of_closing() const;
  [[nodiscard]] bool has_annotation(std::string_view key) const { return annotations.contains(key); }
  [[nodiscard]] std::string_view annotation(std::string_view key) const {
    const auto found = annotations.find(key);
    return found == annotations.end() ? std::string_view{} : found->second;
  }
};

[[nodiscard]] inline std::string namespace_in(const std::string& key) {  // of a Workload::key()
  return key.substr(0, key.find('/'));
}

/// Returns the elements of one namespace in a map or a set that is ordered by Workload::key().
template <class ByKey>
[[nodiscard]] auto of_namespace(ByKey& all, const std::string& ns) {
  return std::ranges::subrange(all.lower_bound(ns + '/'), all.lower_bound(ns + '0'));  // '0' follows '/'
}

/// Fails with Errc::protocol_violation if the metadata cannot be read.
[[nodiscard]] Result<Workload> parse_workload(const nlohmann::json& object,
                                              const WorkloadType& type = default_types().front());

[[nodiscard]] StringMap annotations_of(const nlohmann::json& object);

}  // namespace konductor::jobs

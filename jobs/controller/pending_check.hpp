#pragma once

#include "jobs/claims/pending_holder.hpp"
#include "jobs/controller/machine_parts.hpp"
#include "jobs/controller/reporter.hpp"
#include "kube/client/paged_list.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace konductor::jobs {

/// A holder that has got the Warning holder_not_started, for the metrics.
struct PendingHolder {
  kube::NamespacedName name;
  kube::WallTime since;
  std::string reason;  // see pending_reason()
};

/// Finds holders of which no container starts. Such a holder gets a Warning, and a Job can also be failed. The watch of
/// `konductor pods` shows a Pod's containers. `konductor jobs` watches no Pods, so it lists those of a Job, but only
/// when the Warning or the timeout is due. A Job that starts in time therefore costs no request.
class PendingCheck {
 public:
  PendingCheck(const MachineParts& parts, Reporter& reporter) : parts_(parts), reporter_(reporter) {}

  /// Call this for a workload that needs no other write. It may send a list of Pods, or schedule one. Returns the
  /// reason if the caller must now fail the Job. Each such result rests on a list of its own.
  [[nodiscard]] std::optional<core::PlanEvent> check(const Workload& workload, const Claims& claims, kube::Now now);
  /// Call this when the workload is suspended again, is over or is gone.
  void forget(const std::string& key);
  /// Call this when the write that starts the workload is sent.
  void note_start(const std::string& key) { started_in_contact_.insert(key); }
  /// The controller is *in contact* while it leads and its watch of Jobs works. Call gain_contact() in each round of
  /// such a time.
  void gain_contact(kube::WallTime now) { contact_since_ = contact_since_.value_or(now); }
  void lose_contact();

  [[nodiscard]] std::vector<PendingHolder> pending_holders() const;

 private:
  struct Warning {
    core::PlanEvent event;
    std::optional<PendingCause::Kind> cause;  // absent: the Job has no Pod
    PendingHolder holder;
  };
  struct Listing {
    kube::WallTime began;
    PodSurvey pods = {};
    kube::PagedList pages{/*page_size=*/100};
    kube::MonoTime is_fresh_until = kube::MonoTime::min();  // until then, the complete list can fail the Job once
  };
  /// All fields are about one run of the workload.
  struct PerWorkload {
    std::string run;                 // a fingerprint of the started_annotation, which changes at each start
    bool has_started = false;        // a container was seen to start, so nothing is checked any more
    bool is_gated = false;           // at the last look, a Pod had a scheduling gate
    bool had_gated_pod = false;      // at any look, a Pod had a scheduling gate or had been let through one
    kube::WallTime gates_open_at{};  // the time behind scheduling gates does not count, so the wait begins no earlier
    bool is_unreachable = false;     // the API server has not answered the last list
    kube::WallTime reached_again_at{};
    std::optional<Listing> in_progress = {};
    std::optional<Listing> complete = {};
    std::optional<Warning> warning = {};
  };

  void check_pod(const Workload& pod, const Claims& claims, kube::WallTime started, kube::Now now);
  std::optional<core::PlanEvent> check_job(const Workload& job, const Claims& claims, kube::WallTime started,
                                           kube::Now now);
  [[nodiscard]] std::optional<kube::Duration> timeout_of(const Workload& job) const;
  [[nodiscard]] kube::WallTime earliest_failure(const std::string& key, kube::WallTime now) const;
  void warn_of_ignored_timeout(const Workload& workload, const Claims& claims, kube::Now now);
  void warn(const Workload& workload, const Claims& claims, const PodSurvey& pods, kube::WallTime since);
  void list_pods(const Workload& job, const ManagedClaim& claim, kube::Now now);
  Result<CallResult> on_pods(const std::string& key, const Result<nlohmann::json>& page, kube::Now now);
  static void note_gates(PerWorkload& state, bool is_gated, kube::WallTime now);

  MachineParts parts_;
  Reporter& reporter_;
  std::map<std::string, PerWorkload> workloads_;  // by workload key; only for workloads that run
  std::optional<kube::WallTime> contact_since_;
  std::set<std::string> started_in_contact_;  // keys of the workloads that were started since then
};

}  // namespace konductor::jobs

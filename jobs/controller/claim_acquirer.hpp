#pragma once

#include "jobs/claims/claim_step.hpp"
#include "jobs/controller/machine_parts.hpp"
#include "jobs/controller/queue_places.hpp"
#include "jobs/controller/state_timer.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace konductor::jobs {

/// Creates, renews and deletes the claims of workloads; WorkloadWriter writes the workloads.
class ClaimAcquirer {
 public:
  explicit ClaimAcquirer(const MachineParts& parts) : parts_(parts), places_(parts) {}

  /// Updates the workload's timers and QueuePlaces, schedules its next reconcile, and returns the input of next_step().
  StepContext update(const std::string& key, const KnownWorkload& known, const Requirements& requirements,
                     kube::Now now);
  void stand_aside(const std::string& key) { places_.stand_aside(key); }
  /// Call this when the workload asks for nothing any more.
  void leave_queue(const std::string& key, const KnownWorkload& known);

  /// Executes a step that writes a claim or a primitive, except `remove`.
  void take_step(const Step& step, const Workload& workload, const WaitOptions& options, kube::Now now);

  /// Returns whether the claim is known to have existed after this state of the workload. Otherwise sends a GET for it,
  /// because a stale view may show a claim that another replica has deleted.
  bool verify(const Workload& workload, const ManagedClaim& claim);
  /// Renews the first claim that is due, or else schedules a reconcile for the next renewal.
  void renew(const KnownWorkload& known, kube::Now now);
  /// Reports the outcome on the claim, or deletes the claim if `outcome` is null. No Pod may still use it.
  void release(const ManagedClaim& claim, const char* outcome);

  void forget(const std::string& key);

 private:
  enum class Verb { get, patch, remove };
  struct PerWorkload {
    kube::MonoTime primitive_lags_until{};  // until then the watch may lag behind our write
    StateTimer awaited;                     // keyed by the UID and intent of the awaited_claim()
    StateTimer idle;                        // since when the held_grant() has idled for a consumed grant
    StateTimer blocked;                     // keyed by the workload's time_to_give_up()
    std::string verified_for;               // the workload's resourceVersion that `verified` applies to
    std::set<std::string> verified;         // UIDs of the claims that a GET has shown since then
    int yields = 0;                         // how many reservations it has given up
  };

  void write_primitive(const Workload& workload, const Requirement& requirement, kube::Now now);
  void create(const Workload& workload, const Step& step, const WaitOptions& options, kube::Now now);
  [[nodiscard]] bool counts_predecessor(const Workload& workload, const Requirement& requirement) const;
  bool time_blockage(const std::string& key, std::optional<kube::Duration> limit, kube::Now now);
  void send(const ManagedClaim& claim, Verb verb, kube::Request request);

  MachineParts parts_;
  std::map<std::string, PerWorkload> workloads_;  // by workload key
  QueuePlaces places_;
  std::set<std::string> leaving_;  // keys of workloads that may be over, but still have a counted claim
};

[[nodiscard]] Error claim_names_no_workload(const std::string& operation);

}  // namespace konductor::jobs

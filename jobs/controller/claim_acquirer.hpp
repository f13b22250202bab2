#pragma once

#include "jobs/claims/claim_step.hpp"
#include "jobs/claims/wait_queues.hpp"
#include "jobs/controller/machine_parts.hpp"
#include "jobs/controller/state_timer.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace konductor::jobs {

/// Gets the claims of a Job, keeps them alive and ends them. It writes claims and primitives, and never a workload: it
/// does not know how one is held back or started.
class ClaimAcquirer {
 public:
  explicit ClaimAcquirer(const MachineParts& parts) : use_(parts) {}

  /// Puts the Job into its queue, and returns what next_step() needs to know. The Job is due again when it has waited
  /// for long enough to give a claim back.
  Situation update(const std::string& key, const KnownJob& known, const Requirements& needs, kube::Now now);
  /// Lets the Jobs behind this one ask, until its next update().
  void stand_aside(const std::string& key);
  /// Call this when the Job asks for nothing any more.
  void leave_queue(const std::string& key, const KnownJob& known);

  /// Takes one of the steps make, ask, confirm, defer, overtake, yield and reorder.
  void take_step(const Step& step, const Workload& job, const WaitOptions& options, kube::Now now);

  /// Returns whether the claim still existed when this state of the Job was known. Otherwise asks the API server. The
  /// view of the claims may be old, and show a claim that another replica has deleted.
  bool verify(const Workload& job, const KeptClaim& claim);
  /// Renews the claim that needs it first. Otherwise the Job is due again when one does.
  void renew(const KnownJob& known, kube::Now now);
  /// Reports the outcome on the claim, or deletes the claim if `outcome` is null. No Pod may still use it.
  void release(const KeptClaim& claim, const char* outcome);

  void forget(const std::string& key);

 private:
  enum class Verb { get, patch, remove };
  struct PerJob {
    kube::MonoTime primitive_lags_until{};  // until then the watch may lack the primitive that was written
    StateTimer awaited;                     // of the UID and the intent of the awaited_claim()
    StateTimer idle;                        // of the UID of the held_grant(), from its first wait for a turn
    std::string verified_for;               // resourceVersion of the Job when `verified` was begun
    std::set<std::string> verified;         // UIDs of claims that the API server has shown since then
    int yields = 0;                         // of the Situation, like the next one
    bool may_announce = true;
  };

  void write_primitive(const Workload& job, const Requirement& need, kube::Now now);
  void create(const Workload& job, const Step& step, const WaitOptions& options, kube::Now now);
  [[nodiscard]] bool counts_a_former_job(const Workload& job, const Requirement& need) const;
  void join_queues(const std::string& key, const KnownJob& known, const Requirements& needs, kube::Duration for_turn,
                   Situation& situation);
  void set_demand(WaitQueues& queues, const std::string& key, std::optional<Demand> demand);
  void send(const KeptClaim& claim, Verb verb, kube::Request request);

  MachineParts use_;
  std::map<std::string, PerJob> jobs_;  // by their keys
  WaitQueues queues_;
  WaitQueues throttled_;             // a Job stays here until it starts
  WaitQueues far_turns_;             // those of them that have waited long, and still lack their turn
  std::set<std::string> leaving_;    // keys of Jobs that may be over, and still have a claim that is counted
  kube::WallTime last_requested_{};  // spec.requestedAt of the last claim
};

/// Returns the error for a stored claim that lacks the label or the annotation of its Job.
[[nodiscard]] Error claim_names_no_job(const std::string& doing);

}  // namespace konductor::jobs

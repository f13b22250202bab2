#pragma once

#include "jobs/controller/claim_acquirer.hpp"
#include "jobs/controller/closing_check.hpp"
#include "jobs/controller/next_step.hpp"
#include "jobs/controller/pending_check.hpp"
#include "jobs/controller/reporter.hpp"
#include "jobs/controller/start_check.hpp"
#include "jobs/controller/termination_check.hpp"
#include "jobs/controller/workload_writer.hpp"
#include "kube/client/view_event.hpp"
#include "kube/values/response.hpp"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace konductor::jobs {

/// The logic of `konductor jobs`, and with pod_types() of `konductor pods`. It creates the claims that a suspended
/// workload requires, starts the workload when they are granted, and deletes them when none of its Pods runs any more.
/// next_step() decides, and a member object sends the request. Another replica can take over without the state of these
/// members.
class WorkloadMachine {
 public:
  /// `types` must outlive the machine, and be pod_types() or begin with default_types().
  explicit WorkloadMachine(std::vector<core::KindDeclaration> kinds, const MachineSettings& settings = {},
                           std::span<const WorkloadType> types = default_types());

  // Events of the watches. `kind` is an index of view().kinds(), and `type` one of view().types().
  void on_workload(const kube::ViewEvent& event, std::size_t type = 0);
  void on_claim(std::size_t kind, const kube::ViewEvent& event);
  void on_primitive(std::size_t kind, const kube::ViewEvent& event) { wake(view_.on_primitive(kind, event)); }
  void on_namespace(const kube::ViewEvent& event) { wake(view_.on_namespace(event)); }
  void on_response(std::uint64_t id, const Result<kube::Response>& response, kube::Now now);

  /// The machine sends requests only while it leads. Two leaders are safe, but do the work twice.
  void lead(bool leading);
  /// Reconciles at most `max_workloads`, and returns the requests to send. If more are due, wake_at() is in the past.
  std::vector<Outgoing> work(kube::Now now, std::size_t max_workloads = std::numeric_limits<std::size_t>::max());
  /// Returns when to call work() again if nothing else happens.
  [[nodiscard]] std::optional<kube::MonoTime> wake_at() const;

  [[nodiscard]] const WorkloadView& view() const { return view_; }
  /// Returns the root causes that keep workloads waiting. Empty unless this replica leads.
  [[nodiscard]] std::vector<BlockedWorkloads> blocked_workloads() const;
  /// Returns the holders of which no container has started for a long time. Empty unless this replica leads.
  [[nodiscard]] std::vector<PendingHolder> pending_holders() const;
  std::vector<LogLine> take_log() { return reporter_.take_log(); }  // returns lines for the log, and forgets them

 private:
  /// Why the last step of a workload failed, if users must be told. StartCheck tracks refused starts separately.
  struct StepError {
    core::PlanEvent reason;
    std::string user_settings;  // a hash of its labels and annotations; if they change, it retries at once
  };

  void wake(const std::vector<std::string>& keys);
  void forget_idle();
  void reconcile(const std::string& key, kube::Now now);
  bool apply_back_off(const std::string& key, const KnownWorkload& known, kube::Now now);
  void take_step(const std::string& key, const KnownWorkload& known, const Requirements& requirements, kube::Now now);
  std::optional<core::PlanEvent> report(const KnownWorkload& known, const Requirements& requirements,
                                        const StepContext& context, kube::Now now);
  void on_failure(const Call& call, const Error& error, kube::Now now);
  void forget(const std::string& key);

  const MachineSettings settings_;
  WorkloadView view_;
  Outbox outbox_{settings_.parallel};
  ReconcileQueue due_{view_, outbox_};
  Reporter reporter_{{settings_, view_, outbox_, due_}};
  ClaimAcquirer claims_{{settings_, view_, outbox_, due_}};
  TerminationCheck termination_{{settings_, view_, outbox_, due_}};
  StartCheck starts_{{settings_, view_, outbox_, due_}};
  PendingCheck pending_{{settings_, view_, outbox_, due_}, reporter_};
  ClosingCheck closing_{{settings_, view_, outbox_, due_}, reporter_};
  WorkloadWriter writer_{{view_, outbox_, claims_, termination_, reporter_, starts_}};
  std::map<std::string, StepError> step_errors_;  // by workload key
  bool leading_ = false;
  bool watch_fails_ = false;  // the watch of the first type, which every cluster has
};

}  // namespace konductor::jobs

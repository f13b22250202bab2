#pragma once

#include "jobs/controller/claim_acquirer.hpp"
#include "jobs/controller/next_step.hpp"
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

/// Starts suspended Jobs when they have what their labels ask for: it creates claims for them, starts the Jobs
/// when these are granted, and deletes them when no Pod of the Job runs any more. It does no I/O: events and answers
/// come in as values, and requests go out as values. With pod_types() it does the same for Pods behind scheduling
/// gates.
///
/// next_step() decides, and one of the parts sends the request. The parts remember nothing that another process needs
/// in order to continue.
class WorkloadMachine {
 public:
  /// `types` must outlive the machine, and be pod_types() or begin with default_types().
  explicit WorkloadMachine(std::vector<core::KindDeclaration> kinds, const JobSettings& settings = {},
                           std::span<const WorkloadType> types = default_types());

  // Events of the watches. `kind` is an index of view().kinds(), and `type` one of view().types().
  void on_workload(const kube::ViewEvent& event, std::size_t type = 0) { wake(view_.on_workload(event, type)); }
  void on_claim(std::size_t kind, const kube::ViewEvent& event);
  void on_primitive(std::size_t kind, const kube::ViewEvent& event) { wake(view_.on_primitive(kind, event)); }
  void on_namespace(const kube::ViewEvent& event) { wake(view_.on_namespace(event)); }
  void on_response(std::uint64_t id, const Result<kube::Response>& answer, kube::Now now);

  /// Sends requests only while this process leads. Two leaders are safe, but do the work twice.
  void lead(bool leading);
  /// Returns the requests that are due. If more than `max_jobs` are due, wake_at() has passed afterwards.
  std::vector<Outgoing> work(kube::Now now, std::size_t max_jobs = std::numeric_limits<std::size_t>::max());
  /// Returns when to call work() again if nothing else happens.
  [[nodiscard]] std::optional<kube::MonoTime> wake_at() const;

  [[nodiscard]] const JobView& view() const { return view_; }
  /// Returns what keeps Jobs waiting, each cause once. Only the leader knows that.
  [[nodiscard]] std::vector<BlockedJobs> blocked_jobs() const;
  /// Returns lines for the log, and forgets them.
  std::vector<LogLine> take_log() { return reporter_.take_log(); }

 private:
  /// Why the last step of a Job failed, if people must know.
  struct Refusal {
    core::PlanEvent reason;
    std::string user_settings;  // fingerprint() of the labels and annotations that people had set then
  };

  void wake(const std::vector<std::string>& keys);
  void forget_idle();
  void reconcile(const std::string& key, kube::Now now);
  bool backs_off(const std::string& key, const KnownJob& known, kube::Now now);
  void take_step(const std::string& key, const KnownJob& known, const Requirements& needs, kube::Now now);
  core::PlanEvent report(const KnownJob& known, const Requirements& needs, const Situation& situation, kube::Now now);
  void on_failure(const Call& call, const Error& error, kube::Now now);
  void forget(const std::string& key);

  const JobSettings settings_;
  JobView view_;
  Outbox outbox_{settings_.parallel};
  DueJobs due_{view_, outbox_};
  Reporter reporter_{{settings_, view_, outbox_, due_}};
  ClaimAcquirer claims_{{settings_, view_, outbox_, due_}};
  TerminationCheck termination_{{settings_, view_, outbox_, due_}};
  StartCheck starts_{{settings_, view_, outbox_, due_}};
  WorkloadWriter workloads_{{view_, outbox_, claims_, termination_, reporter_, starts_}};
  std::map<std::string, Refusal> refusals_;  // by the keys of the Jobs
  bool leading_ = false;
};

}  // namespace konductor::jobs

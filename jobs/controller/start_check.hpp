#pragma once

#include "core/model/plan.hpp"
#include "jobs/claims/claim_step.hpp"
#include "jobs/controller/machine_parts.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace konductor::jobs {

/// Keeps a workload from taking grants if admission would refuse its start. Before the workload asks for a claim, this
/// sends a dry run of the start, which has one of three results:
/// - It passes. The workload continues.
/// - It is refused, or admission undoes it. After several refusals the workload "withdraws": it drops its claims and
/// leaves the queues.
/// - It gets no verdict (an "outage"). The workload keeps its position for outage_grace, but does not start.
class StartCheck {
 public:
  explicit StartCheck(const MachineParts& parts) : parts_(parts) {}

  /// Returns `step` if the workload may take it, or else a substitute. Returns nothing if it has sent a dry run.
  std::optional<Step> admit(const std::string& key, const KnownWorkload& known, const Requirements& requirements,
                            const Step& step, kube::Now now);
  /// Call this when a real start has failed with an error that is_refused_write().
  void on_refused_start(const std::string& key, std::string message, kube::MonoTime now);
  /// Call this when the response to a real start shows an undone_part_of_start().
  void on_undone_start(const std::string& key, std::string message, kube::MonoTime now);
  void forget(const std::string& key) { workloads_.erase(key); }

  /// Returns the Warning for a workload whose start has been refused for some seconds.
  [[nodiscard]] std::optional<core::PlanEvent> refusal(const std::string& key) const;
  /// Returns the Warning for a workload that keeps its position although its dry runs have failed for some seconds.
  [[nodiscard]] std::optional<core::PlanEvent> outage(const std::string& key) const;
  /// Returns whether a refused workload asks for nothing now, so that no other workload must wait behind it.
  [[nodiscard]] bool has_withdrawn(const std::string& key) const;

 private:
  struct Refusals {
    kube::Retry retry;       // counts refused dry runs and refused real starts
    int refused_starts = 0;  // real starts refused since the last refused dry run
    kube::MonoTime first{};
    kube::MonoTime ask_at{};       // when to ask again if dry runs do not show the refusal
    bool is_final = false;         // never ask again, because each attempt would use up a grant
    std::string last_message;      // the API server's latest message
    std::string reported_message;  // the message that users see
  };
  /// Dry runs fail without a verdict: a webhook is unreachable, or the API server does not respond.
  struct Outage {
    kube::MonoTime end;  // the workload keeps its position until then
    std::string first_message;
    kube::MonoTime last{};  // when the last dry run failed
    kube::Retry retry = {};
  };
  struct PerWorkload {
    /// How many claims the workload had lost when a dry run passed. Absent: none has passed since the last refusal.
    std::optional<std::size_t> passed;  // losing another claim requires a new dry run
    std::uint64_t request = 0;          // the id of the last dry run
    std::set<std::string> claims;       // UIDs of its claims at that dry run; only these are withdrawn
    Refusals refusals;
    bool is_half_started = false;  // its last start was undone, and may have left the running_annotation behind
    std::optional<Outage> outage;  // until a dry run gets a verdict
  };
  /// A dry run in flight. Later workloads that need one of its primitives wait for it.
  struct DryRun {
    kube::MonoTime until;  // the end of their wait
    std::set<PrimitiveKey> primitives;
    std::set<std::string> behind = {};  // keys of the workloads that wait
  };

  std::optional<Step> admit_in_outage(const KnownWorkload& known, const Requirements& requirements, Step step,
                                      kube::Now now);
  bool note_outage(PerWorkload& state, const Error& error, kube::MonoTime now) const;
  void send_dry_run(const KnownWorkload& known, const Requirements& requirements, bool has_all_grants, kube::Now now);
  Result<CallResult> on_dry_run(const Workload& workload, const Result<nlohmann::json>& response,
                                std::optional<std::size_t> passed, kube::MonoTime now);
  void note_refusal(PerWorkload& state, std::string message, kube::MonoTime now) const;
  bool wait_for_older(const Workload& workload, const Requirements& requirements, kube::MonoTime now);
  void finish(std::uint64_t request);

  MachineParts parts_;
  std::map<std::string, PerWorkload> workloads_;  // by workload key
  std::map<std::uint64_t, DryRun> in_flight_;     // by request id
};

/// Returns whether admission or validation has refused a write. That includes a webhook that cannot be reached.
[[nodiscard]] bool is_refused_write(const Error& error);

}  // namespace konductor::jobs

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

/// Keeps a Job that the API server would not start from taking grants. It finds that out by dry runs of the start.
/// docs/decisions/0043 has the reasons.
class StartCheck {
 public:
  explicit StartCheck(const MachineParts& parts) : use_(parts) {}

  /// Returns `step` if the Job may take it, or else the step to take in its place. Returns nothing if it has sent a dry
  /// run.
  std::optional<Step> admit(const std::string& key, const KnownJob& known, const Requirements& needs, const Step& step,
                            kube::Now now);
  /// Takes an error of the real start that is_refused_write().
  void on_refused_start(const std::string& key, const Error& error, kube::MonoTime now);
  void forget(const std::string& key) { jobs_.erase(key); }

  /// Returns the Warning for a Job whose start has been refused for some seconds.
  [[nodiscard]] std::optional<core::PlanEvent> refusal(const std::string& key) const;
  /// Returns the Warning for a Job that keeps its position although its dry runs have failed for some seconds.
  [[nodiscard]] std::optional<core::PlanEvent> outage(const std::string& key) const;
  /// Returns whether a refused Job asks for nothing now, so that no other Job must wait behind it.
  [[nodiscard]] bool has_withdrawn(const std::string& key) const;

 private:
  struct Refusals {
    kube::Retry retry;        // counts those of dry runs and of real starts
    int unforeseen = 0;       // of real starts, since a dry run was last refused
    kube::MonoTime first{};   // the time of the first one
    kube::MonoTime ask_at{};  // if dry runs do not show the refusal, the Job asks again then
    bool is_final = false;    // it does not, because each attempt would use up a grant
    std::string last_words;   // of the API server
    std::string quoted_words;
  };
  /// Dry runs fail without a verdict: a webhook is unreachable, or the API server does not answer.
  struct Outage {
    kube::MonoTime end;  // the Job keeps its position until then
    std::string first_words;
    kube::MonoTime last{};  // when the last dry run failed
    kube::Retry retry = {};
  };
  struct PerJob {
    /// The size of KnownJob::lost when a dry run passed. A Job that has lost another claim needs a new dry run.
    std::optional<std::size_t> passed;
    std::uint64_t request = 0;     // the id of the last dry run
    std::set<std::string> claims;  // their UIDs at that time. A second leader may have made newer ones with good reason
    Refusals refusals;
    std::optional<Outage> outage;  // until a dry run gets a verdict
  };
  /// A dry run in flight. Later Jobs that need one of its primitives wait for it.
  struct DryRun {
    kube::MonoTime until;  // they wait no longer
    std::set<PrimitiveKey> primitives;
    std::set<std::string> behind = {};  // their keys
  };

  std::optional<Step> admit_in_outage(const KnownJob& known, const Requirements& needs, Step step, kube::Now now);
  bool note_outage(PerJob& state, const Error& error, kube::MonoTime now) const;
  void send_dry_run(const KnownJob& known, const Requirements& needs, bool has_all_grants, kube::Now now);
  void note_refusal(PerJob& state, std::string words, kube::MonoTime now) const;
  bool wait_for_older(const Workload& job, const Requirements& needs, kube::MonoTime now);
  void finish(std::uint64_t request);

  MachineParts use_;
  std::map<std::string, PerJob> jobs_;         // by their keys
  std::map<std::uint64_t, DryRun> in_flight_;  // by the ids of the requests
};

/// Returns whether admission or validation has refused a write. That includes a webhook that cannot be reached.
[[nodiscard]] bool is_refused_write(const Error& error);

}  // namespace konductor::jobs

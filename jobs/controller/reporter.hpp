#pragma once

#include "jobs/controller/explanation.hpp"
#include "jobs/controller/machine_parts.hpp"
#include "jobs/controller/obstacle.hpp"
#include "jobs/controller/state_timer.hpp"
#include "kube/client/pacer.hpp"

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace konductor::jobs {

struct LogLine {
  bool is_warning = false;
  std::string text;
};

/// Tells users about a workload: in Events, in the log, and in an annotation that says why it waits.
class Reporter {
 public:
  explicit Reporter(const MachineParts& parts) : parts_(parts) {}

  /// Publishes the Events about this state of the workload. Returns the reason why it waits.
  std::optional<core::PlanEvent> report(const Workload& workload, const Requirements& requirements,
                                        Explanation explanation, kube::Now now);
  /// Replaces report() for a workload whose start the API server refuses.
  void report_refusal(const Workload& workload, const core::PlanEvent& refusal, kube::Now now);
  /// Publishes an Event, unless it was published before or exceeds a rate limit. Returns whether it did.
  bool publish(const std::string& key, const core::PlanEvent& event, kube::Now now, const std::string& progress = {});
  /// Like publish(), for the reason with which the workload is failed. Kubernetes' Job controller publishes that reason
  /// and message itself once the Job has no Pods. So a suspended Job gets only the line in the log, and a running Job
  /// gets an Event that announces the failure.
  void publish_failure(const std::string& key, const core::PlanEvent& event, kube::Now now);
  /// Writes the reason into the waiting_annotation, or removes that without a reason. Returns whether it sent a patch.
  bool annotate(const Workload& workload, const std::optional<core::PlanEvent>& reason, kube::Now now);

  void log_warning(std::string text) { log_.push_back({.is_warning = true, .text = std::move(text)}); }
  std::vector<LogLine> take_log() { return std::exchange(log_, {}); }
  void forget(const std::string& key);
  /// Returns what kept the workload waiting at its last report().
  [[nodiscard]] std::optional<Obstacle> obstacle(const std::string& key) const;

 private:
  struct PerWorkload {
    StateTimer late_warning;           // since when Explanation::late_warning has been the same
    StateTimer outdated;               // since when the waiting_annotation has been out of date
    std::set<std::size_t> published;   // hashes of the reasons and messages of Events
    bool is_reported = false;          // this process has called report() for it
    std::optional<Obstacle> obstacle;  // why it is blocked, for the metrics
    std::string refused_state;         // resourceVersion and message at the last Event about a refused start
    kube::MonoTime refusal_published = kube::MonoTime::min();
    kube::MonoTime refusal_annotated = kube::MonoTime::min();
    kube::MonoTime repeat_at = kube::MonoTime::min();  // for publish_repeatedly()
  };
  struct EventRates {  // Events over these limits are dropped
    kube::Pacer normal;
    kube::Pacer warnings;  // separate, so that many waiting workloads displace no Warning
  };

  void publish_repeatedly(const std::string& key, const core::PlanEvent& event, kube::Now now);
  void remember_annotated_event(const Workload& workload);
  bool is_passing(const Workload& workload, const Requirements& requirements, const core::PlanEvent& event,
                  kube::MonoTime now);
  void promote_late_warning(const Workload& workload, Explanation& explanation, kube::MonoTime now);
  void update_cycle(const std::string& key, const std::vector<std::string>& cycle);
  bool take_event_slot(const std::string& ns, bool is_warning, kube::MonoTime now);

  MachineParts parts_;
  std::map<std::string, PerWorkload> workloads_;       // by workload key
  std::map<std::string, std::string> cycles_;          // by workload key: fingerprint() of its cycle
  EventRates rates_{{40, 400}, {40, 400}};             // per second, and burst
  std::map<std::string, EventRates> namespace_rates_;  // half of rates_ each; only for known namespaces
  std::vector<LogLine> log_;
};

}  // namespace konductor::jobs

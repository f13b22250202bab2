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

/// Tells people about a Job: by Events, by an annotation that stays when they have expired, and in the log.
class Reporter {
 public:
  explicit Reporter(const MachineParts& parts) : use_(parts) {}

  /// Publishes the Events about this state of the Job. Returns the reason why it waits.
  core::PlanEvent report(const Workload& job, const Requirements& needs, Explanation explanation, kube::Now now);
  /// Takes the place of report() for a Job whose start is refused.
  void report_refusal(const Workload& job, const core::PlanEvent& refusal, kube::Now now);
  /// Publishes an Event, unless it was published before. Returns whether it did.
  bool publish(const std::string& key, const core::PlanEvent& event, kube::Now now, const std::string& progress = {});
  /// Writes the reason into the waiting_annotation, or removes that. Returns whether it has sent a request.
  bool annotate(const Workload& job, const core::PlanEvent& reason, kube::Now now);

  void log_warning(std::string text) { log_.push_back({.is_warning = true, .text = std::move(text)}); }
  std::vector<LogLine> take_log() { return std::exchange(log_, {}); }
  void forget(const std::string& key);
  /// Returns what kept the Job waiting at its last report().
  [[nodiscard]] std::optional<Obstacle> obstacle(const std::string& key) const;

 private:
  struct PerJob {
    StateTimer late_warning;          // of Explanation::late_warning
    std::set<std::size_t> published;  // hashes of the reasons and messages of Events
    std::optional<Obstacle> obstacle;
    std::string refused_state;  // the Job's resourceVersion and the message, at the last Event about a refused start
    kube::MonoTime refusal_published = kube::MonoTime::min();
    kube::MonoTime refusal_annotated = kube::MonoTime::min();
  };
  /// Events are only for people, so some are dropped if there are too many.
  struct EventRates {
    kube::Pacer normal;
    kube::Pacer warnings;  // so a crowd that waits displaces no Warning
  };

  void note_cycle(const std::string& key, const std::vector<std::string>& cycle);
  bool take_event_slot(const std::string& ns, bool is_warning, kube::MonoTime now);

  MachineParts use_;
  std::map<std::string, PerJob> jobs_;  // by their keys
  std::map<std::string, std::string>
      cycles_;  // by the keys of Jobs that wait for themselves: fingerprint() of the cycle
  EventRates rates_{{40, 400}, {40, 400}};
  std::map<std::string, EventRates> namespace_rates_;  // each is half of rates_; only for namespaces in jobs_
  std::vector<LogLine> log_;
};

}  // namespace konductor::jobs

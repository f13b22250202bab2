#include "jobs/program/workload_metrics.hpp"

#include "core/drivers/exposition.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <map>
#include <string_view>

namespace konductor::jobs {
namespace {

// Manual on konductor_jobs_*: Only the leader exports the metrics that name an object, and each of these metrics names
// at most as many objects as `--metrics-objects` allows.

constexpr std::size_t max_quote_bytes = 300;  // of the API server's message in a label

/// `series` maps the labels of each series to its value.
void append_gauge(std::string& out, const std::string& name, std::string_view help,
                  const std::map<std::string, std::int64_t>& series) {
  core::append_metric_header(out, name, "gauge", help);
  for (const auto& [labels, value] : series) out += fmt::format("{}{{{}}} {}\n", name, labels, value);
}

void append_blocked(std::string& out, const WorkloadType& type, const WorkloadMetrics& numbers) {
  std::map<std::string, std::int64_t> blocked;  // by labels: how many workloads an error blocks
  std::map<std::string, std::int64_t> closed;   // by labels: the longest normal wait for dependencies, in seconds
  for (const auto& [obstacle, count, since, refusal] : numbers.blocked) {
    const bool is_closed = obstacle.cause == Obstacle::closed;
    const bool has_capacity = (is_closed ? closed : blocked).size() < numbers.max_named;
    const auto label_value = [has_capacity](const std::string& text) {
      return has_capacity ? core::escaped(text) : std::string{};
    };
    const auto labels = fmt::format(R"(kind="{}",namespace="{}",name="{}")", label_value(obstacle.kind),
                                    label_value(obstacle.object.ns), label_value(obstacle.object.name));
    if (is_closed) {
      const std::int64_t waited = std::chrono::duration_cast<std::chrono::seconds>(numbers.now - since).count();
      closed[labels] = std::max(closed[labels], waited);
    } else {
      auto series = fmt::format(R"({},cause="{}",reason="{}")", labels, obstacle.cause, core::escaped(obstacle.reason));
      if (!refusal.empty())
        series += fmt::format(R"(,message="{}")", label_value(kube::one_line(refusal, max_quote_bytes)));
      blocked[series] += static_cast<std::int64_t>(count);
    }
  }
  // Manual on konductor_jobs_blocked: The label `cause` is `NotFound`, `Failed`, `Deadlock` or `Other`. The label
  // `reason` has the Job's reason, and with `StartRefused`, the label `message` quotes the API server.
  append_gauge(out, fmt::format("konductor_{}_blocked", type.program()),
               fmt::format("{}s that wait until somebody corrects the named object", type.noun()), blocked);
  append_gauge(
      out, fmt::format("konductor_{}_dependency_wait_seconds", type.program()),
      fmt::format("How long the named {} has waited for its dependencies, unless one of them waits too", type.noun()),
      closed);
}

void append_pending(std::string& out, const WorkloadType& type, const WorkloadMetrics& numbers) {
  std::map<std::string, std::int64_t> seconds;  // by labels
  for (const auto& [holder, since, reason] : numbers.pending) {
    std::string labels = R"(namespace="",name="",reason="")";  // the series for all holders beyond max_named
    if (seconds.size() < numbers.max_named)
      labels = fmt::format(R"(namespace="{}",name="{}",reason="{}")", core::escaped(holder.ns),
                           core::escaped(holder.name), core::escaped(reason));
    const std::int64_t waited = std::chrono::duration_cast<std::chrono::seconds>(numbers.now - since).count();
    seconds[labels] = std::max(seconds[labels], waited);
  }
  // Manual on konductor_jobs_not_started_seconds: The label `reason` has a reason such as `ImagePullBackOff`.
  append_gauge(out, fmt::format("konductor_{}_not_started_seconds", type.program()),
               fmt::format("How long the named {} has held a claim without a started container, from {} on",
                           type.noun(), kube::to_string(pending_warning_after)),
               seconds);
}

}  // namespace

WorkloadMetrics collect_metrics(const WorkloadMachine& machine, kube::WallTime now) {
  WorkloadMetrics numbers{.blocked = machine.blocked_workloads(), .pending = machine.pending_holders(), .now = now};
  for (const auto& [uid, known] : machine.view().workloads()) {
    if (std::ranges::any_of(known.claims, &ManagedClaim::holds)) ++numbers.holding;
    if (known.workload && known.workload->is_waiting()) ++numbers.waiting;
  }
  return numbers;
}

std::string render(const WorkloadType& type, const WorkloadMetrics& numbers, bool leading, bool synced) {
  std::string out;
  const auto add = [&](std::string_view suffix, std::string_view help, std::size_t value) {
    const auto name = fmt::format("konductor_{}_{}", type.program(), suffix);
    core::append_metric_header(out, name, "gauge", help);
    out.append(name).append(" ").append(std::to_string(value)).append("\n");
  };
  add("waiting",
      type.is_pod() ? "Pods that wait behind a scheduling gate" : "Suspended Jobs that wait for their claims",
      numbers.waiting);
  add("holding", fmt::format("{}s that hold a claim", type.noun()), numbers.holding);
  add("leading", "1 if this replica is the leader", leading ? 1 : 0);
  add("synced", "1 if /readyz returns ok", synced ? 1 : 0);
  append_blocked(out, type, numbers);
  append_pending(out, type, numbers);
  return out;
}

}  // namespace konductor::jobs

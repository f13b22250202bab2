#include "operator/program/metrics.hpp"

#include "core/drivers/exposition.hpp"
#include "operator/program/object_metrics.hpp"

#include <map>
#include <string_view>
#include <utility>

namespace konductor::engine {
namespace {

using Counters = KindMachine::Counters;

/// A metric that has one value for each kind.
struct Series {
  std::string_view name;
  std::string_view type;
  std::string_view help;
  std::uint64_t (*value)(const Counters&);
};

constexpr Series series[] = {
    {"konductor_decisions_total", "counter", "Calls of a plugin's decide",
     [](const Counters& c) { return c.decisions; }},
    {"konductor_records_total", "counter", "Writes that recorded grants", [](const Counters& c) { return c.records; }},
    {"konductor_grants_total", "counter", "Claims granted", [](const Counters& c) { return c.grants; }},
    {"konductor_denials_total", "counter", "Claims denied", [](const Counters& c) { return c.denials; }},
    {"konductor_expiries_total", "counter", "Claims ended by their TTL or by the end of their pod",
     [](const Counters& c) { return c.expiries; }},
    {"konductor_conflicts_total", "counter", "Writes that failed with a resourceVersion conflict",
     [](const Counters& c) { return c.conflicts; }},
    // Manual on konductor_failed_writes_total: Consider an alert if its rate stays above 0 for ten minutes.
    {"konductor_failed_writes_total", "counter", "Requests, including reads, that failed for another reason",
     [](const Counters& c) { return c.failed_writes; }},
    {"konductor_failed_events_total", "counter", "Events that the API server did not accept",
     [](const Counters& c) { return c.failed_events; }},
    {"konductor_claims", "gauge", "Claims known", [](const Counters& c) { return c.claims; }},
    {"konductor_primitives", "gauge", "Primitives known", [](const Counters& c) { return c.primitives; }},
    {"konductor_holding", "gauge", "Claims that are held; 0 if another replica leads",
     [](const Counters& c) { return c.holding; }},
    {"konductor_waiting", "gauge", "Claims that wait; 0 if another replica leads",
     [](const Counters& c) { return c.waiting; }},
    {"konductor_unattended_claims", "gauge",
     "Claims with lifetime UntilReleased that their controller no longer renews",
     [](const Counters& c) { return c.unattended; }},
    {"konductor_requests_in_flight", "gauge", "Requests without an answer yet",
     [](const Counters& c) { return c.in_flight; }},
    // Manual on konductor_quarantined: Consider an alert.
    {"konductor_quarantined", "gauge",
     "1 if the plugin is no longer called for some primitives, after a crash, hang or breach of its contract",
     [](const Counters& c) { return std::uint64_t{c.quarantined ? 1U : 0U}; }},
    {"konductor_unwritable_namespaces", "gauge", "Namespaces where the operator lacks the permission to write a status",
     [](const Counters& c) { return c.unwritable_namespaces; }},
    // Manual on konductor_grants_withheld: Consider an alert, so that you remove the flag after a restore.
    {"konductor_grants_withheld", "gauge", "1 while --withhold-grants holds grants back",
     [](const Counters& c) { return std::uint64_t{c.withholds_grants ? 1U : 0U}; }},
};

std::string_view label_of(core::Mode mode) {
  if (mode == core::Mode::granted) return "granted";
  return mode == core::Mode::counted ? "counted" : "observed";
}

}  // namespace

KindMetrics metrics_of(const KindMachine& machine, std::string label, kube::Now now, std::uint64_t scraped) {
  const auto& kind = machine.kind();
  const auto& statistics = machine.statistics();
  KindMetrics metrics{.kind = std::move(label),
                      .plugin = kind.plugin_name,
                      .version = kind.plugin_version,
                      .counters = machine.counters(),
                      .has_limit = kind.scales(),
                      .objects = statistics.object_metrics(now.server, scraped),
                      .mode = kind.mode,
                      .is_held = kind.mode == core::Mode::granted && !kind.consumes()};
  // Until the watches have listed all objects, each primitive seems to be missing.
  if (machine.synced()) metrics.blocked = statistics.blocked(now.server, machine.unwritable(now.mono));
  return metrics;
}

std::string render(const Metrics& metrics) {
  std::string out;
  for (const auto& line : series) {
    core::append_metric_header(out, line.name, line.type, line.help);
    for (const auto& kind : metrics.kinds) {
      out.append(line.name).append("{kind=\"").append(core::escaped(kind.kind)).append("\"} ");
      out.append(std::to_string(line.value(kind.counters))).append("\n");
    }
  }
  std::map<std::string, std::uint64_t> throttled;
  for (const auto& kind : metrics.kinds) throttled[kind.kind] = kind.counters.throttled;
  core::append_throttled(out, metrics.throttled, throttled);
  append_object_metrics(out, metrics.kinds);
  core::append_metric_header(out, "konductor_plugin_info", "gauge", "Plugins that are loaded");
  for (const auto& kind : metrics.kinds) {
    out.append("konductor_plugin_info{plugin=\"").append(core::escaped(kind.plugin)).append("\",version=\"");
    out.append(core::escaped(kind.version)).append("\",kind=\"").append(core::escaped(kind.kind)).append("\"} 1\n");
  }
  // Manual on konductor_kind_info: The label `mode` is `granted`, `counted` or `observed`.
  core::append_metric_header(
      out, "konductor_kind_info", "gauge",
      "Kinds that are served. Their claims are granted or counted, or they have none and only observe");
  for (const auto& kind : metrics.kinds) {
    out.append("konductor_kind_info{kind=\"").append(core::escaped(kind.kind)).append("\",mode=\"");
    out.append(label_of(kind.mode)).append("\"} 1\n");
  }
  // Manual on konductor_plugin_refused: The label `file` names the plugin. Consider an alert.
  core::append_metric_header(out, "konductor_plugin_refused", "gauge",
                             "Plugin files that were refused; the log says why");
  for (const auto& file : metrics.refused_plugins)
    out.append("konductor_plugin_refused{file=\"").append(core::escaped(file)).append("\"} 1\n");
  // Manual on konductor_failed_history_writes_total: The log says why. Consider an alert.
  core::append_metric_header(out, "konductor_failed_history_writes_total", "counter",
                             "Failed attempts to store the history in the cluster");
  out.append("konductor_failed_history_writes_total ")
      .append(std::to_string(metrics.failed_history_writes))
      .append("\n");
  core::append_metric_header(out, "konductor_leading", "gauge", "1 if this replica is the leader");
  out.append("konductor_leading ").append(metrics.leading ? "1" : "0").append("\n");
  core::append_metric_header(out, "konductor_synced", "gauge", "1 if /readyz returns ok");
  out.append("konductor_synced ").append(metrics.synced ? "1" : "0").append("\n");
  return out;
}

}  // namespace konductor::engine

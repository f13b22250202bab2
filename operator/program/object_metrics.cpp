#include "operator/program/object_metrics.hpp"

#include "core/drivers/exposition.hpp"

#include <array>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <fmt/format.h>
#include <string_view>
#include <vector>

// An object has two pairs of numbers. `limit` and `in_use` are the units that the operator itself counts. `usage.limit`
// and `usage.used` are what the plugin reports, and the metrics call them "capacity" and "used".
namespace konductor::engine {
namespace {

struct Row {
  std::string labels;  // begins with "{", and has no "}" yet
  const ObjectMetrics* values;
  const KindMetrics* kind;
};

struct IntegerMetric {
  std::string_view name;
  std::string_view type;
  std::string_view help;
  std::int64_t (*value)(const ObjectMetrics&);
};

struct HistogramMetric {
  std::string_view name;
  std::string_view help;
  Histogram ClaimTotals::* value;
};

constexpr std::string_view limit_name = "konductor_object_limit";
constexpr std::string_view capacity_name = "konductor_object_capacity";
constexpr std::string_view used_name = "konductor_object_used";
constexpr std::string_view holder_expired_name = "konductor_object_holder_expired";

constexpr IntegerMetric integers[] = {
    // Manual on konductor_object_capacity: `kondctl top` shows the same number.
    {capacity_name, "gauge", "How much the object has, as its kind counts it",
     [](const ObjectMetrics& object) { return object.usage.limit; }},
    {used_name, "gauge", "How much of the capacity is held or spent",
     [](const ObjectMetrics& object) { return object.usage.used; }},
    {limit_name, "gauge", "Units that may be held at once, of kinds that kubectl can scale",
     [](const ObjectMetrics& object) { return object.limit; }},
    {"konductor_object_in_use", "gauge", "Units that are held",
     [](const ObjectMetrics& object) { return object.in_use; }},
    {"konductor_object_grants_total", "counter", "Claims granted",
     [](const ObjectMetrics& object) { return static_cast<std::int64_t>(object.totals->grants); }},
    {"konductor_object_denials_total", "counter", "Claims denied",
     [](const ObjectMetrics& object) { return static_cast<std::int64_t>(object.totals->denials); }},
    {"konductor_object_expiries_total", "counter", "Claims ended by their TTL or by the end of their Pod",
     [](const ObjectMetrics& object) { return static_cast<std::int64_t>(object.totals->expiries); }},
    {"konductor_object_unrenewed_total", "counter", "Holders whose TTL expired although their Pod was running",
     [](const ObjectMetrics& object) { return static_cast<std::int64_t>(object.totals->unrenewed); }},
    {holder_expired_name, "gauge", "1 while a Pod runs whose claim has expired; absent otherwise",
     [](const ObjectMetrics& object) { return object.holder_expired; }},
};

constexpr HistogramMetric histograms[] = {
    {"konductor_object_wait_seconds", "How long claims had waited for their grant, or for the object to open",
     &ClaimTotals::waited},
    {"konductor_object_hold_seconds", "How long ended claims were held", &ClaimTotals::held},
};

/// Ends the line of a series, after the value of its last label.
template <typename Number>
void append_value(std::string& out, Number value) {
  // The text is "} VALUE\n". The number begins after the first two characters, and leaves room for the newline.
  std::array<char, 40> text{'}', ' '};
  char* end = std::to_chars(text.data() + 2, text.data() + text.size() - 1, value).ptr;
  *end++ = '\n';
  out.append(text.data(), static_cast<std::size_t>(end - text.data()));
}

template <typename Number>
void append_series(std::string& out, std::string_view name, const std::string& labels, Number value) {
  out.append(name).append(labels);
  append_value(out, value);
}

double seconds(kube::Duration time) {
  return std::chrono::duration<double>(time).count();
}

std::string labels_of(const KindMetrics& kind, const kube::NamespacedName& name) {
  return "{kind=\"" + core::escaped(kind.kind) + "\",namespace=\"" + core::escaped(name.ns) + "\",name=\"" +
         core::escaped(name.name) + "\"";
}

std::vector<Row> rows_of(std::span<const KindMetrics> kinds) {
  const kube::NamespacedName all_others;
  std::vector<Row> rows;
  for (const auto& kind : kinds)
    for (const auto& object : kind.objects)
      rows.push_back({labels_of(kind, object.name == nullptr ? all_others : *object.name), &object, &kind});
  return rows;
}

/// An object without a limit is full as soon as it is held: claims can only wait for its holders.
double utilization_of(const ObjectMetrics& object) {
  const core::Usage& usage = object.usage;
  if (usage.limit > 0) return static_cast<double>(usage.used) / static_cast<double>(usage.limit);
  const std::int64_t used = usage.is_stated ? usage.used : object.in_use;
  return used > 0 ? 1 : 0;
}

std::vector<std::string> bucket_labels() {
  std::vector<std::string> labels;
  labels.reserve(Histogram::bounds.size() + 1);
  for (const double bound : Histogram::bounds) labels.push_back(fmt::format(",le=\"{}\"", bound));
  labels.emplace_back(",le=\"+Inf\"");
  return labels;
}

void append_histogram(std::string& out, const HistogramMetric& metric, const Row& row) {
  static const auto buckets = bucket_labels();
  const Histogram& times = row.values->totals->*metric.value;
  const std::string start = std::string(metric.name).append("_bucket").append(row.labels);
  std::uint64_t count = 0;  // a bucket in this format also counts all smaller times
  for (std::size_t i = 0; i < buckets.size(); ++i) {
    count += times.counts.at(i);
    out.append(start).append(buckets[i]);
    append_value(out, count);
  }
  out.append(metric.name).append("_sum").append(row.labels);
  append_value(out, seconds(times.sum));
  out.append(metric.name).append("_count").append(row.labels);
  append_value(out, count);
}

/// Includes missing objects that claims wait for, so that an alert about a wait survives the object's deletion.
void append_waits(std::string& out, std::span<const Row> rows, std::span<const KindMetrics> kinds) {
  const auto append = [&](std::string_view name, std::string_view help, const auto& value) {
    core::append_metric_header(out, name, "gauge", help);
    for (const auto& row : rows) append_series(out, name, row.labels, value(*row.values));
    for (const auto& kind : kinds)
      for (const auto& object : kind.blocked)
        if (object.is_missing) append_series(out, name, labels_of(kind, object.name), value(object));
  };
  append("konductor_object_waiting", "Claims that wait; 1 while an object without claims is closed",
         [](const auto& object) { return object.waiting; });
  // Manual on konductor_object_oldest_wait_seconds: If the object opens on a schedule, a wait counts from the time at
  // which the object opened.
  append("konductor_object_oldest_wait_seconds", "Age of the longest of these waits; 0 if none waits",
         [](const auto& object) { return seconds(object.oldest_wait); });
}

void append_blocked(std::string& out, std::span<const KindMetrics> kinds) {
  constexpr std::string_view name = "konductor_object_blocked";
  // Manual on konductor_object_blocked: The label `cause` is `CannotWrite`, `NotFound`, `NotReady`,
  // `HolderUnreachable`, `ControllerSilent`, `Paused`, `HoldersFailing`, or `Dependency` if the object waits for
  // another closed object of its kind. The label `reason` has the reason of the condition.
  core::append_metric_header(out, name, "gauge", "1 while this cause keeps the object from serving; absent otherwise");
  for (const auto& kind : kinds) {
    for (const auto& object : kind.blocked) {
      const auto labels = fmt::format(R"({},cause="{}",reason="{}")", labels_of(kind, object.name),
                                      object.blockage.cause, core::escaped(object.blockage.reason));
      append_series(out, name, labels, object.objects);
    }
  }
}

bool has_series(const IntegerMetric& metric, const Row& row) {
  if (metric.name == limit_name) return row.kind->has_limit;
  if (metric.name == holder_expired_name) return row.values->holder_expired > 0;
  if (metric.name == capacity_name) return row.values->usage.has_limit();
  return metric.name != used_name || row.values->usage.is_stated;
}

/// Returns about how many bytes the series have. Without this, a growing text of megabytes is copied several times.
std::size_t size_of(std::span<const Row> rows) {
  constexpr std::size_t other_gauges = 3;                                // utilization, waiting, oldest wait
  constexpr std::size_t histogram_lines = Histogram::bounds.size() + 3;  // with +Inf, _sum and _count
  constexpr std::size_t lines = std::size(integers) + other_gauges + (std::size(histograms) * histogram_lines);
  constexpr std::size_t name_and_value = 56;  // bytes, on average
  std::size_t size = 0;
  for (const auto& row : rows) size += lines * (row.labels.size() + name_and_value);
  return size;
}

}  // namespace

// Manual on konductor_object_*: Only the active operator exports these metrics, with the labels `kind`, `namespace` and
// `name`. If you delete an object, its series disappear. The object that Konductor creates for the annotation `after`
// has no series.
//
// Manual on konductor_object_*: Once you [turn on monitoring](docs/operate.md#monitoring), 1000 objects of each kind
// get their own series, at most 51 for each object. The flag `--metrics-objects` changes that number, and each
// namespace is entitled to a fiftieth of it. The other objects are added up in series whose `namespace` and `name` are
// empty. `konductor_object_blocked` has a separate allowance.
//
// Manual on konductor_object_*: A new counter or histogram shows 0 at its first scrape, so that `increase` misses
// nothing. If several Prometheus servers scrape the operator, only the first server gets that zero.
void append_object_metrics(std::string& out, std::span<const KindMetrics> kinds) {
  const auto rows = rows_of(kinds);
  out.reserve(out.size() + size_of(rows));
  for (const auto& metric : integers) {
    core::append_metric_header(out, metric.name, metric.type, metric.help);
    for (const auto& row : rows)
      if (has_series(metric, row)) append_series(out, metric.name, row.labels, metric.value(*row.values));
  }
  constexpr std::string_view utilization = "konductor_object_utilization";
  core::append_metric_header(out, utilization, "gauge",
                             "The used part of the capacity; without a capacity 1 while it is held");
  for (const auto& row : rows)
    if (row.values->name != nullptr) append_series(out, utilization, row.labels, utilization_of(*row.values));
  append_waits(out, rows, kinds);
  append_blocked(out, kinds);
  for (const auto& metric : histograms) {
    core::append_metric_header(out, metric.name, "histogram", metric.help);
    for (const auto& row : rows) {
      // A kind whose claims are only counted or consumed has no hold times, unless some were recorded nevertheless.
      const bool is_never_held = metric.value == &ClaimTotals::held && !row.kind->is_held;
      if (!is_never_held || row.values->totals->held.sum.count() > 0) append_histogram(out, metric, row);
    }
  }
}

}  // namespace konductor::engine

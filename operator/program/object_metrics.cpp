#include "operator/program/object_metrics.hpp"

#include "core/drivers/exposition.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace konductor::engine {
namespace {

struct Row {
  std::string labels;  // begins with "{", and has no "}" yet
  const ObjectNumbers* numbers;
  bool has_limit;
};

struct IntegerMetric {
  std::string_view name;
  std::string_view type;
  std::string_view help;
  std::int64_t (*value)(const ObjectNumbers&);
};

struct HistogramMetric {
  std::string_view name;
  std::string_view help;
  Histogram ClaimTotals::* value;
};

constexpr std::string_view limit_name = "konductor_object_limit";
constexpr std::string_view capacity_name = "konductor_object_capacity";
constexpr std::string_view used_name = "konductor_object_used";

constexpr IntegerMetric integers[] = {
    {capacity_name, "gauge", "How much the object has, as its kind counts it",
     [](const ObjectNumbers& one) { return one.usage.limit; }},
    {used_name, "gauge", "How much of the capacity is held or spent",
     [](const ObjectNumbers& one) { return one.usage.used; }},
    {limit_name, "gauge", "Units that may be held at once, of kinds that kubectl can scale",
     [](const ObjectNumbers& one) { return one.limit; }},
    {"konductor_object_in_use", "gauge", "Units that are held", [](const ObjectNumbers& one) { return one.in_use; }},
    {"konductor_object_waiting", "gauge", "Claims that wait",
     [](const ObjectNumbers& one) { return static_cast<std::int64_t>(one.waiting); }},
    {"konductor_object_grants_total", "counter", "Claims granted",
     [](const ObjectNumbers& one) { return static_cast<std::int64_t>(one.totals->grants); }},
    {"konductor_object_denials_total", "counter", "Claims denied",
     [](const ObjectNumbers& one) { return static_cast<std::int64_t>(one.totals->denials); }},
    {"konductor_object_expiries_total", "counter", "Claims ended by their TTL or by the end of their Pod",
     [](const ObjectNumbers& one) { return static_cast<std::int64_t>(one.totals->expiries); }},
    {"konductor_object_unrenewed_total", "counter", "Holders whose TTL expired although their Pod was running",
     [](const ObjectNumbers& one) { return static_cast<std::int64_t>(one.totals->unrenewed); }},
};

constexpr HistogramMetric histograms[] = {
    {"konductor_object_wait_seconds", "How long granted claims had waited", &ClaimTotals::waited},
    {"konductor_object_hold_seconds", "How long ended claims were held", &ClaimTotals::held},
};

template <typename Number>
void append_value(std::string& out, Number value) {
  std::array<char, 32> text{};
  const auto end = std::to_chars(text.data(), text.data() + text.size(), value).ptr;
  out.append(" ").append(text.data(), end).append("\n");
}

double seconds(kube::Duration time) {
  return std::chrono::duration<double>(time).count();
}

std::vector<Row> rows_of(std::span<const KindMetrics> kinds) {
  std::vector<Row> rows;
  for (const auto& kind : kinds) {
    const std::string kind_label = "{kind=\"" + core::escaped(kind.kind) + "\",namespace=\"";
    for (const auto& one : kind.objects) {
      const auto name = one.name == nullptr ? kube::NamespacedName{} : *one.name;
      rows.push_back(
          {kind_label + core::escaped(name.ns) + "\",name=\"" + core::escaped(name.name) + "\"", &one, kind.has_limit});
    }
  }
  return rows;
}

void append_histogram(std::string& out, const HistogramMetric& metric, const Row& row) {
  const Histogram& times = row.numbers->totals->*metric.value;
  std::uint64_t count = 0;  // a bucket in this format also counts all smaller times
  for (std::size_t i = 0; i < times.counts.size(); ++i) {
    count += times.counts.at(i);
    const auto bound = i < Histogram::bounds.size() ? std::to_string(Histogram::bounds.at(i)) : "+Inf";
    out.append(metric.name).append("_bucket").append(row.labels).append(",le=\"").append(bound).append("\"}");
    append_value(out, count);
  }
  out.append(metric.name).append("_sum").append(row.labels).append("}");
  append_value(out, seconds(times.sum));
  out.append(metric.name).append("_count").append(row.labels).append("}");
  append_value(out, count);
}

bool is_empty(const Histogram& times) {
  return std::ranges::all_of(times.counts, [](std::uint64_t count) { return count == 0; });
}

}  // namespace

void append_object_metrics(std::string& out, std::span<const KindMetrics> kinds) {
  const auto rows = rows_of(kinds);
  for (const auto& metric : integers) {
    core::append_head(out, metric.name, metric.type, metric.help);
    for (const auto& row : rows) {
      if (metric.name == limit_name && !row.has_limit) continue;
      if (metric.name == capacity_name && !row.numbers->usage.has_limit()) continue;
      if (metric.name == used_name && !row.numbers->usage.is_stated) continue;
      out.append(metric.name).append(row.labels).append("}");
      append_value(out, metric.value(*row.numbers));
    }
  }
  constexpr std::string_view oldest = "konductor_object_oldest_wait_seconds";
  core::append_head(out, oldest, "gauge", "Age of the claim that has waited longest; 0 if none waits");
  for (const auto& row : rows) {
    out.append(oldest).append(row.labels).append("}");
    append_value(out, seconds(row.numbers->oldest_wait));
  }
  for (const auto& metric : histograms) {
    core::append_head(out, metric.name, "histogram", metric.help);
    for (const auto& row : rows) {
      if (!is_empty(row.numbers->totals->*metric.value)) append_histogram(out, metric, row);
    }
  }
}

}  // namespace konductor::engine

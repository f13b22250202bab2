#pragma once

#include "operator/claims/statistics.hpp"
#include "operator/engine/kind_machine.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace konductor::engine {

struct KindMetrics {
  std::string kind;
  std::string plugin;
  std::string version;
  KindMachine::Counters counters;
  bool has_limit = false;  // the kind has a scale subresource, which gives each object's limit
  std::vector<ObjectMetrics> objects = {};
  std::vector<BlockedObject> blocked = {};
  core::Mode mode = core::Mode::granted;
  bool is_held = true;  // grants are held until their release, and not consumed
};

/// `label` is the value of the label `kind`. `scraped` is Statistics::serial() at the last scrape, to spot new series.
[[nodiscard]] KindMetrics metrics_of(const KindMachine& machine, std::string label, kube::Now now,
                                     std::uint64_t scraped);

struct Metrics {
  bool leading = false;
  bool synced = false;
  std::uint64_t throttled = 0;  // all 429s of the process, including those of `kinds`
  std::vector<KindMetrics> kinds;
  std::vector<std::string> refused_plugins;  // paths of their files
  std::uint64_t failed_history_writes = 0;
};

/// Writes all metrics in Prometheus' text exposition format 0.0.4.
std::string render(const Metrics& metrics);

}  // namespace konductor::engine

#pragma once

#include "operator/claims/statistics.hpp"
#include "operator/engine/kind_machine.hpp"

#include <string>
#include <vector>

namespace konductor::engine {

/// The metrics of one kind.
struct KindMetrics {
  std::string kind;
  std::string plugin;
  std::string version;
  KindMachine::Counters counters;
  bool has_limit = false;  // the kind has a scale, so the host knows each object's limit
  std::vector<ObjectNumbers> objects = {};
};

struct Metrics {
  bool leading = false;
  bool synced = false;
  std::vector<KindMetrics> kinds;
  std::vector<std::string> refused_plugins;  // paths of their files
};

/// Writes all metrics in Prometheus' text exposition format 0.0.4.
std::string render(const Metrics& metrics);

}  // namespace konductor::engine

#pragma once

#include "operator/program/metrics.hpp"

#include <span>
#include <string>

namespace konductor::engine {

/// Appends the metrics of single objects, with the labels kind, namespace and name. If namespace and name are empty,
/// the values are the sums of all objects that have no series of their own.
void append_object_metrics(std::string& out, std::span<const KindMetrics> kinds);

}  // namespace konductor::engine

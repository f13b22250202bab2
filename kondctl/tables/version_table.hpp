#pragma once

#include "core/model/plugin_origin.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// The plugins in each place that has some. Absent: kondctl could not find out.
struct PluginVersions {
  std::optional<core::PluginOrigins> here;
  std::optional<core::PluginOrigins> crds;
  std::optional<core::PluginOrigins> in_operator;
  std::optional<core::PluginOrigins> in_jobs;
  std::optional<core::PluginOrigins> in_pods = {};
};

/// A row for each kind. `konductor jobs` and `konductor pods` have a column only if their plugins are known.
[[nodiscard]] std::string version_table(const PluginVersions& versions);
/// The same as a list of objects, each with its advice.
[[nodiscard]] nlohmann::json version_list(const PluginVersions& versions);
/// Returns a sentence for each thing that does not fit, with what to do.
[[nodiscard]] std::vector<std::string> version_advice(const PluginVersions& versions);

}  // namespace konductor::kondctl

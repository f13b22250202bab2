#pragma once

#include "core/model/plugin_origin.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace konductor::kondctl {

/// Returns the major and minor number of "0.5.0", "v1.31.4-gke.100" or "v1.31.4+k3s1", or nothing for another text.
[[nodiscard]] std::optional<std::pair<int, int>> parse_major_minor(std::string_view version);
/// Returns whether two versions differ by more than one minor version. False if either text is no version.
[[nodiscard]] bool exceeds_version_skew(std::string_view one, std::string_view other);

/// Returns the plugins that the holder of an election's Lease has published.
[[nodiscard]] std::optional<core::PluginOrigins> plugins_of_leader(const Result<nlohmann::json>& lock);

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

struct VersionMismatch {
  std::string problem;
  std::string fix;
  bool is_local = false;  // it concerns only this kondctl

  [[nodiscard]] std::string sentence() const { return problem + ": " + fix; }
  bool operator==(const VersionMismatch&) const = default;
};
/// Returns each thing that does not fit.
[[nodiscard]] std::vector<VersionMismatch> version_advice(const PluginVersions& versions);

}  // namespace konductor::kondctl

#pragma once

#include "core/model/plugin_origin.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

/// Compares the plugin versions of kondctl, the CRDs, the operator, `konductor jobs` and `konductor pods`.
namespace konductor::kondctl {

/// Returns the major and minor number of "0.5.0", "v1.31.4-gke.100" or "v1.31.4+k3s1", or nothing for other text.
[[nodiscard]] std::optional<std::pair<int, int>> parse_major_minor(std::string_view version);
/// Returns whether two versions differ by more than one minor version. False if either text is no version.
[[nodiscard]] bool exceeds_version_skew(std::string_view lhs, std::string_view rhs);

/// Returns the plugins that the elected leader has published on its leader-election Lease.
[[nodiscard]] std::optional<core::PluginOrigins> plugins_of_leader(const Result<nlohmann::json>& lock);

/// The plugin versions that each component has. An absent value means that kondctl could not find out.
struct PluginVersions {
  std::optional<core::PluginOrigins> here;  // this kondctl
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
  bool is_local = false;  // only this kondctl is affected

  [[nodiscard]] std::string sentence() const { return problem + ": " + fix; }
  bool operator==(const VersionMismatch&) const = default;
};
[[nodiscard]] std::vector<VersionMismatch> version_advice(const PluginVersions& versions);

}  // namespace konductor::kondctl

#pragma once

#include "core/model/kind.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

/// Names and versions of plugins: those that generated the cluster's CRDs, and those that a program has loaded.
namespace konductor::core {

// Annotations of CRDs. Those of release 0.3.0 and before have none.
inline constexpr const char* plugin_annotation = "sync.konductor.io/plugin";
inline constexpr const char* plugin_version_annotation = "sync.konductor.io/plugin-version";
/// Only on the CRD of claims. Its value is the name of the primitives' CRD.
inline constexpr const char* claims_of_annotation = "sync.konductor.io/claims-of";

struct PluginOrigin {
  std::string name;  // empty: not known
  std::string version;

  bool operator==(const PluginOrigin&) const = default;
};
/// The key is the name of the primitives' CRD, such as "widgets.example.com".
using PluginOrigins = std::map<std::string, PluginOrigin>;

[[nodiscard]] PluginOrigin origin_of(const nlohmann::json& crd);  // needs only the metadata of the CRD
[[nodiscard]] PluginOrigins origins_of(std::span<const KindDeclaration> kinds);

[[nodiscard]] kube::Resource crd_resource();
/// The label selector for the CRDs of all plugins.
inline constexpr const char* our_crds = "app.kubernetes.io/part-of=konductor";
[[nodiscard]] kube::Request list_our_crds();
/// Parses the response to list_our_crds(), and skips the CRDs of claims.
[[nodiscard]] PluginOrigins origins_in(const nlohmann::json& crds);

/// The form in which a leader publishes its plugins: one line of JSON.
[[nodiscard]] std::string published_text(const PluginOrigins& origins);
[[nodiscard]] std::optional<PluginOrigins> parse_published(std::string_view text);

}  // namespace konductor::core

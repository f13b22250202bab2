#pragma once

#include "core/model/kind.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

/// Which plugin has made a CRD, and which plugins a program has loaded.
namespace konductor::core {

// Annotations of CRDs. Those of release 0.3.0 and before have none.
inline constexpr const char* plugin_annotation = "sync.konductor.io/plugin";
inline constexpr const char* plugin_version_annotation = "sync.konductor.io/plugin-version";
/// Only the CRD of claims has it: the name of their primitives' CRD.
inline constexpr const char* claims_of_annotation = "sync.konductor.io/claims-of";

struct PluginOrigin {
  std::string name;  // empty: not known
  std::string version;

  bool operator==(const PluginOrigin&) const = default;
};
/// By the name of the primitives' CRD, such as "widgets.example.com".
using PluginOrigins = std::map<std::string, PluginOrigin>;

/// Needs only the metadata of the CRD.
[[nodiscard]] PluginOrigin origin_of(const nlohmann::json& crd);
[[nodiscard]] PluginOrigins origins_of(std::span<const KindDeclaration> kinds);

[[nodiscard]] kube::Resource crd_resource();
/// The label selector for the CRDs of all plugins.
inline constexpr const char* our_crds = "app.kubernetes.io/part-of=konductor";
/// Lists the metadata of the CRDs of all plugins.
[[nodiscard]] kube::Request list_our_crds();
/// Reads the answer to list_our_crds(). Claims are left out if their CRD says that it is of claims.
[[nodiscard]] PluginOrigins origins_in(const nlohmann::json& crds);

/// The form in which a leader publishes its plugins: one line of JSON.
[[nodiscard]] std::string published_text(const PluginOrigins& origins);
[[nodiscard]] std::optional<PluginOrigins> parse_published(std::string_view text);

}  // namespace konductor::core

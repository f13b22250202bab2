#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <vector>

/// Each plugin has roles and admission policies of its own, so that its manifests only add (decision 0036).
namespace konductor::core {

/// The label of a plugin's roles and policies. Its value is the plugin's name.
inline constexpr const char* plugin_label = "sync.konductor.io/plugin";

/// Returns the name of the kind's plugin, followed by the API group unless that is Konductor's. Plugins of different
/// groups may have one name.
std::string plugin_id(const KindDeclaration& kind);

/// Returns the kinds of each plugin_id(), in an order that does not depend on the order of loading.
std::vector<std::vector<KindDeclaration>> by_plugin(std::span<const KindDeclaration> kinds);

/// Labels roles, policies and bindings as those of this kind's plugin, and appends its plugin_id() to their names.
std::vector<nlohmann::json> of_plugin(const KindDeclaration& kind, std::vector<nlohmann::json> objects);

void append_objects(std::vector<nlohmann::json>& objects, std::vector<nlohmann::json> more);

}  // namespace konductor::core

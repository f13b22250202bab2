#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <vector>

/// Each plugin has its own roles and admission policies, so installing it changes no existing object.
namespace konductor::core {

/// The label of a plugin's roles and policies. Its value is the plugin's name.
inline constexpr const char* plugin_label = "sync.konductor.io/plugin";

/// Returns the plugin's name. A foreign API group is appended, because plugins of different groups may share a name.
std::string plugin_id(const KindDeclaration& kind);

/// Returns the kinds of each plugin_id(), in an order that does not depend on the order of loading.
std::vector<std::vector<KindDeclaration>> by_plugin(std::span<const KindDeclaration> kinds);

/// Labels roles, policies and bindings as those of this kind's plugin, and appends its plugin_id() to their names.
std::vector<nlohmann::json> of_plugin(const KindDeclaration& kind, std::vector<nlohmann::json> objects);

void append_objects(std::vector<nlohmann::json>& objects, std::vector<nlohmann::json> more);

}  // namespace konductor::core

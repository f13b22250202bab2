#pragma once

#include "core/loader/abi_adapter.hpp"
#include "core/model/kind.hpp"
#include "kube/values/error.hpp"

#include <konductor/plugin.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::core {

/// A validated copy of what a plugin declares. Only the kinds' `decide` and `describe` point into the plugin.
struct PluginDeclaration {
  std::string name;
  std::string version;
  std::uint32_t min_host_minor = 0;
  std::vector<KindDeclaration> kinds;
};

/// Copies and validates a plugin's declarations, as untrusted input. The Error (plugin_incompatible) names the plugin,
/// the kind and the struct member. `plugin` and its functions must outlive every copy of the result.
Result<PluginDeclaration> declare_plugin(const konductor_plugin& plugin, const MonoClock& clock);

/// Like declare_plugin(), for one kind. `subject` starts every error message: "plugin widgets". `min_host_minor` is the
/// oldest ABI minor that the plugin requires. With 0, a command whose action this host lacks is dropped instead of
/// refused. The kind's `decide` gets only values that this minor has.
Result<KindDeclaration> declare_kind(const konductor_kind& kind, std::string_view subject, const MonoClock& clock,
                                     std::uint32_t min_host_minor = 0);

}  // namespace konductor::core

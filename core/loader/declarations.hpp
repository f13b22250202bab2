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

/// A plugin's declarations as values, checked. Nothing here but `decide` points into the plugin.
struct PluginDeclaration {
  std::string name;
  std::string version;
  std::uint32_t abi_major = 0;
  std::uint32_t min_host_minor = 0;
  std::vector<KindDeclaration> kinds;
};

/// Copies and checks what a plugin declares, as untrusted input: the Error (plugin_incompatible) names plugin, kind and
/// member. `plugin` and its `decide` functions must outlive every copy of the result.
Result<PluginDeclaration> declare_plugin(const konductor_plugin& plugin, const MonoClock& clock);

/// One kind of it. `who` starts every reason: "plugin widgets". `min_host_minor` is what its plugin says it needs: only
/// a plugin that needs no minor may name an action that this host lacks. Its decide is told only what such a plugin
/// knows.
Result<KindDeclaration> declare_kind(const konductor_kind& kind, std::string_view who, const MonoClock& clock,
                                     std::uint32_t min_host_minor = 0, std::uint32_t abi_major = KONDUCTOR_ABI_MAJOR);

}  // namespace konductor::core

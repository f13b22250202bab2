#include "host/kind_plugin.hpp"

#include "kube/words.hpp"

#include <algorithm>
#include <utility>

namespace konductor::host {

std::optional<PluginRegistry> load_plugin_of(const std::string& kind, std::span<const PluginDirectory> folders,
                                             const MonoClock& clock) {
  if (folders.size() != 1 || !kube::is_resource_word(kind)) return std::nullopt;
  auto plugin = load_plugin(folders.front().path / (kind + ".so"), folders.front(), clock);
  if (!plugin) return std::nullopt;
  const auto is_of_kind = [&kind](const runtime::KindDeclaration& one) { return one.names.singular == kind; };
  if (std::ranges::none_of(plugin->declaration.kinds, is_of_kind)) return std::nullopt;
  PluginRegistry registry;
  registry.loaded.push_back(std::move(*plugin));
  return registry;
}

}  // namespace konductor::host

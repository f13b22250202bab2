#include "fuzz/semaphore_kind.hpp"

#include "core/loader/declarations.hpp"
#include "fuzz/fuzz.hpp"

#include <konductor/plugin.h>

namespace konductor::fuzz {

const core::KindDeclaration& semaphore_kind() {
  static const core::KindDeclaration kind = [] {
    const auto plugin = core::declare_plugin(konductor_plugin_v1, [] { return kube::MonoTime{}; });
    expect(plugin && plugin->kinds.size() == 1, "the plugin's declarations are valid");
    return plugin->kinds.front();
  }();
  return kind;
}

}  // namespace konductor::fuzz

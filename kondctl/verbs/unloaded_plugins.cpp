#include "kondctl/verbs/unloaded_plugins.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::kondctl {

std::vector<std::string> explain_unloaded_plugins(const core::PluginRegistry& plugins,
                                                  std::span<const std::string> unknown_kinds) {
  std::vector<std::string> messages;
  for (const core::RefusedPlugin& plugin : plugins.refused) {
    const auto names_file = [&plugin](const std::string& kind) { return plugin.file.ends_with("/" + kind + ".so"); };
    if (std::ranges::any_of(unknown_kinds, names_file)) messages.push_back(plugin.reason);
  }
  if (!plugins.loaded.empty()) return messages;
  // The files of one directory are usually refused for the same cause, so one of them is enough.
  if (messages.empty() && !plugins.refused.empty()) messages.push_back(plugins.refused.front().reason);
  if (plugins.refused.size() > messages.size())
    messages.push_back(
        fmt::format("{} plugins were refused in all; `kondctl plugin list` shows each cause", plugins.refused.size()));
  for (const std::string& directory : plugins.empty)
    messages.push_back(
        fmt::format("there is no plugin in {}: no file there ends in .so. Install the plugins as "
                    "docs/using-plugins.md says, or name their directory with --plugin-dir",
                    directory));
  return messages;
}

}  // namespace konductor::kondctl

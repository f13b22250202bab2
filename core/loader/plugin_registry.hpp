#pragma once

#include "core/loader/plugin_library.hpp"
#include "kube/values/error.hpp"

#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::core {

struct RefusedPlugin {
  std::string file;
  std::string reason;        // a sentence that names the file, and says what was expected and what was found
  bool is_replaced = false;  // an earlier directory has the same kind, which is how people replace a plugin
};

/// The plugins of all plugin directories, loaded or refused.
struct PluginRegistry {
  std::vector<LoadedPlugin> loaded;    // in the order of directories, and then of file names
  std::vector<RefusedPlugin> refused;  // all other plugins still work
  std::vector<std::string> empty;      // directories without any *.so

  /// Returns copies of the kinds of all loaded plugins.
  [[nodiscard]] std::vector<KindDeclaration> kinds() const;
};

/// Loads every *.so in the directories. Of two plugins of one API group that share their name, or the name of a kind,
/// one is refused: the one in the later directory. In one directory the plugin that is named for its kind stays, else
/// the first file. Kinds of different groups may share a singular. All but one then have `yields_name`: the earlier
/// directory keeps the name, and in one directory the kind of sync.konductor.io.
/// A directory that is missing or cannot be read is an Error (bad_config).
Result<PluginRegistry> load_plugins(std::span<const PluginDirectory> folders, const MonoClock& clock);

/// Returns the plugin directories: those of --plugin-dir, else those of KONDUCTOR_PLUGIN_DIR (with colons between
/// them), else ../lib/konductor/1, seen from the program's directory. Then come those of --trust-plugin-dir, which may
/// also name one of the others.
std::vector<PluginDirectory> plugin_directories(std::span<const std::string> flags,
                                                std::span<const std::string> trusted, std::string_view environment,
                                                const std::filesystem::path& executable);

/// Loads only the plugin that is named for this kind, for programs that need no other kind. Returns nothing if
/// load_plugins() may find another one for it: there are several directories, or this one has no such plugin for
/// sync.konductor.io.
std::optional<PluginRegistry> load_plugin_of(const std::string& kind, std::span<const PluginDirectory> folders,
                                             const MonoClock& clock);

}  // namespace konductor::core

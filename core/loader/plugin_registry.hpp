#pragma once

#include "core/loader/plugin_library.hpp"
#include "kube/values/error.hpp"

#include <filesystem>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::core {

struct RefusedPlugin {
  std::string file;
  std::string reason;        // names the file, and says what was expected and what was found
  bool is_replaced = false;  // a plugin with precedence has the same kind, which is how users override a plugin
};

struct PluginRegistry {
  std::vector<LoadedPlugin> loaded;    // in the order of directories, and then of file names
  std::vector<RefusedPlugin> refused;  // all other plugins still work
  std::vector<std::string> empty;      // directories without any *.so
  bool is_partial = false;             // some files were left out, because they cannot have a wanted kind

  [[nodiscard]] std::vector<KindDeclaration> kinds() const;
};

/// Loads every *.so in the directories. A missing or unreadable directory is an Error (bad_config).
/// If two plugins of one API group share their name or a kind's name, the plugin in the later directory is refused.
/// Within one directory, the plugin that is named after its kind wins, and otherwise the first file.
/// Kinds of different groups may share a singular name; all but one then have `yields_name`. The earlier directory
/// keeps the name, and within one directory the kind of sync.konductor.io.
/// Kinds with `can_yield_name` come after all others in both cases, whatever their directory is.
/// A program that needs only some kinds names them in `wanted`. Loading then ends with the directory in which the last
/// of them is found. There it loads only their files KIND.so, if each has its kind in sync.konductor.io.
/// A kind with `can_yield_name` never counts as found, because any other file may take its name.
Result<PluginRegistry> load_plugins(std::span<const PluginDirectory> directories, const MonoClock& clock,
                                    std::set<std::string> wanted = {});

/// Returns the directories of --plugin-dir, else those in KONDUCTOR_PLUGIN_DIR (colon-separated), else
/// ../lib/konductor/1 relative to the program. Those of --trust-plugin-dir are appended, or marked if already listed.
std::vector<PluginDirectory> plugin_directories(std::span<const std::string> flags,
                                                std::span<const std::string> trusted, std::string_view environment,
                                                const std::filesystem::path& executable);

}  // namespace konductor::core

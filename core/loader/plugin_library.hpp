#pragma once

#include "core/loader/declarations.hpp"
#include "kube/values/error.hpp"

#include <filesystem>
#include <string>

namespace konductor::core {

inline constexpr const char* plugin_symbol = "konductor_plugin_v1";  // the one symbol that a plugin exports

struct PluginDirectory {
  std::filesystem::path path;
  bool trusted = false;  // --trust-plugin-dir: skip the checks of owners and modes
};

/// A plugin that was loaded. If this process has opened it, it stays open until the process ends.
struct LoadedPlugin {
  std::string file;  // the resolved path
  PluginDeclaration declaration;
};

/// Checks a plugin's file, which is in `directory`, and loads it. The checks are, in this order:
///  - unless the directory is trusted, no other user can change the file, or a directory or link that leads to it;
///  - the ELF note fits this host;
///  - the exported symbol comes from this very file, and agrees with the note.
/// A library with static constructors or other libraries is opened only in a child process, which sends its
/// declarations. Its code could end this process, or change its limits, signals and threads, as a language's runtime
/// does. This process opens it only if a kind's function is called without decide_in_children().
/// The Error (plugin_incompatible) says what was expected and what was found. Forks, so call it before threads start.
Result<LoadedPlugin> load_plugin(const std::filesystem::path& file, const PluginDirectory& directory,
                                 const MonoClock& clock);

}  // namespace konductor::core

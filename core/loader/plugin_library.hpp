#pragma once

#include "core/loader/declarations.hpp"
#include "kube/values/error.hpp"

#include <filesystem>
#include <string>

namespace konductor::core {

/// The one symbol that a plugin exports.
inline constexpr const char* plugin_symbol = "konductor_plugin_v1";

/// A directory in which plugins are looked for.
struct PluginDirectory {
  std::filesystem::path path;
  bool trusted = false;  // by --trust-plugin-dir: its plugins are loaded, whoever can change them
};

/// A plugin that was loaded. It stays open until the process ends.
struct LoadedPlugin {
  std::string file;  // the resolved path
  PluginDeclaration declaration;
};

/// Checks a plugin and opens it. In this order:
///  - unless the directory is trusted, nobody else can change the file, or a directory or link that leads to it;
///  - the ELF note fits this host;
///  - a library that has static constructors, or needs other libraries, opens in a child process first, because an
///    exception or a crash inside dlopen() would end this process;
///  - the symbol comes from this very file, and agrees with the note.
/// The Error (plugin_incompatible) says what was expected and what was found. Reads files and may fork, so call it at
/// start, before there are threads. `file` is in the directory.
Result<LoadedPlugin> load_plugin(const std::filesystem::path& file, const PluginDirectory& directory,
                                 const MonoClock& clock);

}  // namespace konductor::core

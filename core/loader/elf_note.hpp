#pragma once

#include "kube/values/error.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

namespace konductor::core {

/// Facts from a plugin's ELF file. The host reads them before any code of the plugin runs.
struct PluginNote {
  std::uint32_t abi_major = 0;
  std::uint32_t min_host_minor = 0;
  std::string name;
  std::string version;
  /// Whether the library runs code of its own when it is opened: it has more static constructors than the C runtime's
  /// one.
  bool has_constructors = false;
  /// The first library that it needs beside the runtimes of C and C++, or empty. That one may have constructors too.
  std::string needed_library = {};
  bool operator==(const PluginNote&) const = default;
};

/// Finds the note "Konductor" in the bytes of a file. Whatever they say, it reads nothing outside of them. The Error
/// (plugin_incompatible) says what the file is instead: "is not an ELF file", "is a 32-bit file", "is truncated", ...
Result<PluginNote> read_note(std::span<const std::byte> file);

}  // namespace konductor::core

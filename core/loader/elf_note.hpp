#pragma once

#include "kube/values/error.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

namespace konductor::core {

/// What the host reads from a plugin's ELF file before any code of the plugin runs.
struct PluginNote {
  std::uint32_t abi_major = 0;
  std::uint32_t min_host_minor = 0;
  std::string name;
  std::string version;
  /// Whether opening the library runs its code: it has static constructors other than the C runtime's.
  bool has_constructors = false;
  /// The first required library other than the C and C++ runtimes, or empty. It may have constructors too.
  std::string needed_library = {};
  bool operator==(const PluginNote&) const = default;
};

/// Parses the ELF note "Konductor" from the bytes of an untrusted file. The Error (plugin_incompatible) is a message to
/// follow the file's name: "is not an ELF file", "is a 32-bit file", "is truncated".
Result<PluginNote> read_note(std::span<const std::byte> file);

}  // namespace konductor::core

#pragma once

#include <konductor/plugin.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <string_view>

namespace konductor::core {

/// Copies an ABI struct that plugin.h marks GROWS: it begins with `struct_size`, and later versions append members. A
/// plugin that was built with an older header has a shorter struct. The missing members are zero in the copy.
template <class T>
T copy_growing(const T* from) {
  T copy;
  std::memset(&copy, 0, sizeof(copy));
  std::uint32_t size = 0;
  std::memcpy(&size, from, sizeof(size));
  std::memcpy(&copy, from, std::min<std::size_t>(size, sizeof(copy)));
  return copy;
}

/// Returns whether a GROWS struct has non-zero bytes after the last member that this host knows.
template <class T>
bool has_unknown_tail(const T* from) {
  constexpr std::uint32_t largest = 4096;  // a larger size is a mistake, and the bytes may not be readable
  std::uint32_t size = 0;
  std::memcpy(&size, from, sizeof(size));
  if (size <= sizeof(T)) return false;
  const auto* bytes = reinterpret_cast<const unsigned char*>(from);
  return size > largest || std::any_of(bytes + sizeof(T), bytes + size, [](unsigned char byte) { return byte != 0; });
}

/// Returns whether a GROWS struct is long enough to have this member.
constexpr bool member_present(std::uint32_t struct_size, std::size_t offset, std::size_t size) {
  return offset + size <= struct_size;
}

/// Returns the data of a kind's extension, or null. The caller must have validated the list of extensions.
inline const void* find_extension(const konductor_kind& kind, std::string_view name) {
  for (const konductor_extension& extension : std::span(kind.extensions, kind.extension_count))
    if (std::string_view(extension.name.data, extension.name.size) == name) return extension.data;
  return nullptr;
}

}  // namespace konductor::core

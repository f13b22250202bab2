#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

namespace konductor::core {

/// The result of lstat() for one path.
struct PathFacts {
  enum class Type { regular, directory, link, other };
  std::string path;
  Type type = Type::other;
  std::uint32_t mode = 0;  // permission bits with set-id and sticky, such as 01777
  std::uint32_t owner = 0;
  std::uint32_t group = 0;
};

/// The user who loads plugins.
struct Loader {
  std::uint32_t user = 0;                      // effective user id
  std::optional<std::uint32_t> private_group;  // the user's own group, if it has no other member
};

/// Returns why this path is not a plugin's file, as the rest of a sentence after its name, or an empty text.
std::string why_not_regular(const PathFacts& file);

/// Returns why the loader does not trust a file, or an empty text. The sentence names the path and what to do. `way` is
/// everything that the kernel passes to open the file: directories, links, and the file itself. Everybody who can
/// change one of them could put other code there.
std::string why_not_trusted(std::span<const PathFacts> way, const Loader& loader);

/// The same question for the bundle's kondctl. `program` is the way to its executable, which is two levels below the
/// bundle. Directories on both ways are not checked: everybody who can change them can replace kondctl itself. The rest
/// must belong to the executable's owner or to root, and nobody else may write. Returns nothing for a file outside of
/// the bundle.
std::optional<std::string> why_not_trusted_in_bundle(std::span<const PathFacts> way,
                                                     std::span<const PathFacts> program);

}  // namespace konductor::core

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

namespace konductor::core {

/// The result of lstat() for one path.
struct PathInfo {
  enum class Type { regular, directory, link, other };
  std::string path;
  Type type = Type::other;
  std::uint32_t mode = 0;  // permission bits with set-id and sticky, such as 01777
  std::uint32_t owner = 0;
  std::uint32_t group = 0;
};

struct LoadingUser {
  std::uint32_t user = 0;                      // effective user id
  std::optional<std::uint32_t> private_group;  // the user's own group, if it has no other member
};

/// Returns why the path is not a regular file, as a message to follow its name, or an empty string.
std::string why_not_regular(const PathInfo& file);

/// Returns why a plugin's file is not trusted and how to fix that, or an empty string. `steps` has the directories and
/// links that lead to the file, and the file itself. Any user who can change one of them could substitute other code.
std::string why_not_trusted(std::span<const PathInfo> steps, const LoadingUser& loader);

/// Like why_not_trusted(), for the bundle's kondctl. `program` has the steps to its executable, which is two levels
/// below the bundle. Directories in both lists are not checked, because a user who can change them can replace kondctl
/// itself. The rest must belong to the executable's owner or to root, and must not be writable by others. Returns
/// nothing for a file outside of the bundle.
std::optional<std::string> why_not_trusted_in_bundle(std::span<const PathInfo> steps,
                                                     std::span<const PathInfo> program);

}  // namespace konductor::core

#pragma once

#include "core/loader/file_trust.hpp"
#include "kube/values/error.hpp"

#include <cstdint>
#include <filesystem>
#include <optional>
#include <vector>

namespace konductor::core {

/// Resolves an absolute path as the kernel does. Returns every directory and symbolic link on the way, and last the
/// target. The Error (plugin_incompatible) says why the path cannot be resolved.
Result<std::vector<PathInfo>> walk_path(const std::filesystem::path& path);

/// Returns the user's private group, as Debian creates it: it has the user's name and no other member. Files that this
/// group can write are as safe as the user's own. Root has none, because containers give group 0 to other users. Reads
/// the user database, so call it before any thread starts.
std::optional<std::uint32_t> private_group_of(std::uint32_t user);

}  // namespace konductor::core

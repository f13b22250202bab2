#pragma once

#include "core/loader/file_trust.hpp"
#include "kube/values/error.hpp"

#include <cstdint>
#include <filesystem>
#include <optional>
#include <vector>

namespace konductor::core {

/// Follows an absolute path as the kernel does, and returns everything that it passes: directories, symbolic links with
/// the directories behind them, and last what the path leads to. The Error (plugin_incompatible) says why it leads
/// nowhere.
Result<std::vector<PathFacts>> walk(const std::filesystem::path& path);

/// Returns the group that a system such as Debian makes for each user: it has the user's name, and no other member.
/// Files that this group can write are as safe as the user's own. Root has none, because containers give its group to
/// other users. Asks the system's user database, so call it before there are threads.
std::optional<std::uint32_t> private_group_of(std::uint32_t user);

}  // namespace konductor::core

#pragma once

#include "core/loader/plugin_registry.hpp"
#include "kube/values/error.hpp"

#include <filesystem>
#include <span>
#include <string>

/// `konductor stage`: init containers bring kondctl or a plugin into a Pod, from images that have no `cp`.
namespace konductor::engine {

/// Copies this image's /konductor, which has kondctl, into an existing directory. Only this user can change the copy.
[[nodiscard]] Result<void> stage_bundle(const std::filesystem::path& directory);

/// Copies this program, its libraries and its dynamic loader. In any other image it then runs as
/// `DIRECTORY/ld.so --library-path DIRECTORY DIRECTORY/konductor`.
[[nodiscard]] Result<void> stage_self(const std::filesystem::path& directory);

/// Copies a file, so that all users can read and run it. Replaces `to`, because an init container can run again.
[[nodiscard]] Result<void> stage_file(const std::filesystem::path& from, const std::filesystem::path& to);

/// Returns an Error if a plugin of these directories was refused. A rollout then stops, and the previous Pods stay.
[[nodiscard]] Result<void> check_staged(const core::PluginRegistry& registry, std::span<const std::string> directories);

}  // namespace konductor::engine

#include "core/loader/file_trust.hpp"

#include <algorithm>
#include <filesystem>
#include <fmt/format.h>

namespace konductor::core {
namespace {

constexpr std::uint32_t group_write = 0020;
constexpr std::uint32_t others_write = 0002;
constexpr std::uint32_t sticky = 01000;

std::optional<std::string> find_path_trust_problem(const PathInfo& step, const LoadingUser& loader) {
  if (step.owner != 0 && step.owner != loader.user)
    return fmt::format("{} belongs to user {}: it must belong to root or to user {}", step.path, step.owner,
                       loader.user);
  // The mode of a symbolic link means nothing. Only those who can write to its directory can replace it.
  if (step.type == PathInfo::Type::link) return std::nullopt;
  // In a sticky directory of root, such as /tmp, users cannot replace files of other users.
  if (step.type == PathInfo::Type::directory && step.owner == 0 && (step.mode & sticky) != 0) return std::nullopt;
  const bool others_can_write = (step.mode & others_write) != 0;
  const bool shared_group_can_write = (step.mode & group_write) != 0 && loader.private_group != step.group;
  if (!others_can_write && !shared_group_can_write) return std::nullopt;
  const char* const writers = others_can_write ? "others" : "its group";
  return fmt::format("{} is writable by {} (mode {:04o}): chmod go-w", step.path, writers, step.mode);
}

bool has_step(std::span<const PathInfo> steps, const std::string& path) {
  return std::ranges::contains(steps, path, &PathInfo::path);
}

}  // namespace

Result<void> check_regular_file(const PathInfo& file) {
  if (file.type == PathInfo::Type::regular) return {};
  if (file.type == PathInfo::Type::directory)
    return std::unexpected(Error{Errc::plugin_incompatible, "is a directory, expected a file"});
  return std::unexpected(Error{Errc::plugin_incompatible, "is not a regular file"});
}

std::optional<std::string> find_trust_problem(std::span<const PathInfo> steps, const LoadingUser& loader) {
  for (const auto& step : steps)
    if (auto problem = find_path_trust_problem(step, loader)) return problem;
  return std::nullopt;
}

bool is_in_bundle(std::span<const PathInfo> steps, std::span<const PathInfo> program) {
  const auto bundle = std::filesystem::path(program.back().path).parent_path().parent_path();
  return has_step(steps, bundle.string());
}

std::optional<std::string> find_bundle_trust_problem(std::span<const PathInfo> steps,
                                                     std::span<const PathInfo> program) {
  for (const auto& step : steps) {
    if (step.type == PathInfo::Type::directory && has_step(program, step.path)) continue;
    if (auto problem = find_path_trust_problem(step, {program.back().owner, std::nullopt})) return problem;
  }
  return std::nullopt;
}

}  // namespace konductor::core

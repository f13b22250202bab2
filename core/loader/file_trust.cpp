#include "core/loader/file_trust.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>

namespace konductor::core {
namespace {

constexpr std::uint32_t group_write = 0020;
constexpr std::uint32_t others_write = 0002;
constexpr std::uint32_t sticky = 01000;

std::string octal(std::uint32_t mode) {
  std::array<char, 16> text{};
  std::snprintf(text.data(), text.size(), "%04o", mode);
  return text.data();
}

std::string why_not_path(const PathFacts& facts, const Loader& loader) {
  if (facts.owner != 0 && facts.owner != loader.user) {
    return facts.path + " belongs to user " + std::to_string(facts.owner) + ": it must belong to root or to user " +
           std::to_string(loader.user);
  }
  // The mode of a symbolic link means nothing. Only those who can write to its directory can replace it.
  if (facts.type == PathFacts::Type::link) return {};
  // In a sticky directory of root, such as /tmp, users cannot replace files of other users.
  if (facts.type == PathFacts::Type::directory && facts.owner == 0 && (facts.mode & sticky) != 0) return {};
  const bool others = (facts.mode & others_write) != 0;
  const bool group = (facts.mode & group_write) != 0 && loader.private_group != facts.group;
  if (!others && !group) return {};
  return facts.path + " is writable by " + (others ? "others" : "its group") + " (mode " + octal(facts.mode) +
         "): chmod go-w";
}

}  // namespace

std::string why_not_regular(const PathFacts& file) {
  if (file.type == PathFacts::Type::directory) return "is a directory, expected a file";
  return file.type == PathFacts::Type::regular ? "" : "is not a regular file";
}

std::string why_not_trusted(std::span<const PathFacts> way, const Loader& loader) {
  for (const auto& facts : way) {
    if (auto why = why_not_path(facts, loader); !why.empty()) return why;
  }
  return {};
}

std::optional<std::string> why_not_trusted_in_bundle(std::span<const PathFacts> way,
                                                     std::span<const PathFacts> program) {
  const auto passes = [](std::span<const PathFacts> steps, const std::string& path) {
    return std::ranges::find(steps, path, &PathFacts::path) != steps.end();
  };
  const auto bundle = std::filesystem::path(program.back().path).parent_path().parent_path();
  if (!passes(way, bundle.string())) return std::nullopt;
  for (const auto& facts : way) {
    if (facts.type == PathFacts::Type::directory && passes(program, facts.path)) continue;
    if (auto why = why_not_path(facts, {program.back().owner, std::nullopt}); !why.empty()) return why;
  }
  return std::string();
}

}  // namespace konductor::core

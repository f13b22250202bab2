#include "core/loader/path_walk.hpp"

#include <cerrno>
#include <deque>
#include <fmt/format.h>
#include <grp.h>
#include <pwd.h>
#include <string>
#include <sys/stat.h>
#include <system_error>

namespace konductor::core {
namespace {

namespace fs = std::filesystem;

constexpr int max_links = 40;  // the limit of Linux: see path_resolution(7)

PathInfo::Type path_type_of(mode_t mode) {
  if (S_ISREG(mode)) return PathInfo::Type::regular;
  if (S_ISDIR(mode)) return PathInfo::Type::directory;
  if (S_ISLNK(mode)) return PathInfo::Type::link;
  return PathInfo::Type::other;
}

PathInfo path_info(const fs::path& path, const struct stat& found) {
  return {path.string(), path_type_of(found.st_mode), found.st_mode & 07777U, found.st_uid, found.st_gid};
}

}  // namespace

Result<std::vector<PathInfo>> walk_path(const fs::path& path) {
  const auto failed = [&path](const std::error_code& why) {
    return Error{Errc::plugin_incompatible, fmt::format("{} cannot be resolved: {}", path.string(), why.message())};
  };
  std::vector<PathInfo> steps;
  std::deque<fs::path> remaining(path.begin(), path.end());
  fs::path current;  // a directory, reached without links
  int links = 0;
  while (!remaining.empty()) {
    const fs::path name = remaining.front();
    remaining.pop_front();
    if (name.empty() || name == ".") continue;
    if (name == "..") {
      current = current.parent_path();
      continue;
    }
    const fs::path next = current / name;  // "/" where an absolute path begins
    struct stat found{};
    if (::lstat(next.c_str(), &found) != 0) return std::unexpected(failed({errno, std::generic_category()}));
    steps.push_back(path_info(next, found));
    if (steps.back().type != PathInfo::Type::link) {
      current = next;
      continue;
    }
    ++links;
    if (links > max_links)
      return std::unexpected(failed(std::make_error_code(std::errc::too_many_symbolic_link_levels)));
    std::error_code unreadable;
    const auto target = fs::read_symlink(next, unreadable);
    if (unreadable) return std::unexpected(failed(unreadable));
    remaining.insert(remaining.begin(), target.begin(), target.end());
  }
  return steps;
}

// NOLINTBEGIN(concurrency-mt-unsafe): plugins are loaded on one thread
std::optional<std::uint32_t> private_group_of(std::uint32_t user) {
  if (user == 0) return std::nullopt;
  const passwd* const account = ::getpwuid(user);
  if (account == nullptr) return std::nullopt;
  const std::string name = account->pw_name;
  const group* const own = ::getgrgid(account->pw_gid);
  if (own == nullptr || name != own->gr_name) return std::nullopt;
  for (char* const* member = own->gr_mem; *member != nullptr; ++member)
    if (name != *member) return std::nullopt;
  return own->gr_gid;
}
// NOLINTEND(concurrency-mt-unsafe)

}  // namespace konductor::core

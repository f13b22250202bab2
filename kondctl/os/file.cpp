#include "kondctl/os/file.hpp"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <fmt/format.h>
#include <fstream>
#include <poll.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>
#include <utility>

namespace konductor::kondctl {

MarkerFile::~MarkerFile() {
  if (file_ >= 0) close(file_);
}

Result<void> MarkerFile::clear() const {
  const int existing = open(path_.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
  const bool is_in_use = existing >= 0 && flock(existing, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
  Result<void> result;
  if (is_in_use) {
    result = std::unexpected(Error{
        Errc::bad_config,
        fmt::format("{} belongs to another process that is still running: give each process its own file", path_)});
  } else if (unlink(path_.c_str()) != 0 && errno != ENOENT) {
    result = std::unexpected(
        Error{Errc::bad_config, fmt::format("remove {}: {}", path_, std::generic_category().message(errno))});
  }
  if (existing >= 0) close(existing);
  return result;
}

Result<void> MarkerFile::write(std::string_view text) {
  const auto failed = [this] {
    return Error{Errc::bad_config, fmt::format("write {}: {}", path_, std::generic_category().message(errno))};
  };
  if (file_ < 0)
    if (auto cleared = clear(); !cleared) return cleared;
  std::string temporary = path_ + ".XXXXXX";
  constexpr int all_may_read = 0644;
  const int file = mkostemp(temporary.data(), O_CLOEXEC);
  if (file < 0) return std::unexpected(failed());
  flock(file, LOCK_EX | LOCK_NB);  // if the file system cannot lock, no other process sees a lock either
  const bool written =
      fchmod(file, all_may_read) == 0 && ::write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size());
  if (!written || std::rename(temporary.c_str(), path_.c_str()) != 0) {
    Error error = failed();
    close(file);
    unlink(temporary.c_str());
    return std::unexpected(std::move(error));
  }
  if (file_ >= 0) close(file_);
  file_ = file;
  return {};
}

void MarkerFile::remove() {
  if (file_ < 0) return;
  struct stat ours{};
  struct stat existing{};
  const bool same = fstat(file_, &ours) == 0 && stat(path_.c_str(), &existing) == 0 && ours.st_dev == existing.st_dev &&
                    ours.st_ino == existing.st_ino;
  if (same) unlink(path_.c_str());
  close(std::exchange(file_, -1));
}

std::error_code write_file(const std::string& path, std::string_view text) {
  errno = 0;
  std::ofstream out(path, std::ios::binary | std::ios::trunc);
  out << text;
  out.flush();
  if (out.good()) return {};
  return {errno == 0 ? EIO : errno, std::generic_category()};
}

std::vector<std::string> entries_of(const std::string& directory) {
  namespace fs = std::filesystem;
  std::vector<std::string> entries;
  std::error_code error;
  for (fs::directory_iterator entry(directory, error); !error && entry != fs::end(entry); entry.increment(error))
    entries.push_back(entry->path());
  return entries;
}

bool is_terminal(StandardFile file) noexcept {
  return isatty(static_cast<int>(file)) == 1;
}

bool is_writable(StandardFile file, std::chrono::milliseconds timeout) noexcept {
  pollfd writable{static_cast<int>(file), POLLOUT, 0};
  return poll(&writable, 1, static_cast<int>(timeout.count())) != 0;
}

}  // namespace konductor::kondctl

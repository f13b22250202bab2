#include "kube/os/environment.hpp"

#include "kube/config/pasted_content.hpp"

#include <array>
#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <fmt/format.h>
#include <system_error>
#include <unistd.h>

namespace konductor::kube {

namespace {

constexpr std::size_t max_file = std::size_t{4} << 20U;  // the limit of a kubeconfig, which is the largest of the files

bool means_no_such_file(int code) {
  return code == ENOENT || code == ENOTDIR;
}

std::string read_error_reason(int code) {
  if (means_no_such_file(code)) return "no such file";
  if (code == EACCES) return "permission denied";
  if (code == EISDIR) return "it is a directory";
  return std::generic_category().message(code);
}

Error read_error(const std::string& path, int code) {
  const Errc errc = means_no_such_file(code) ? Errc::not_found : Errc::bad_config;
  if (looks_like_content(path)) return Error{errc, std::string(content_is_no_path)};
  return Error{errc, fmt::format("read {}: {}", path, read_error_reason(code))};
}

class FileDescriptor {
 public:
  explicit FileDescriptor(int fd) : fd_(fd) {}
  ~FileDescriptor() {
    if (fd_ >= 0) ::close(fd_);
  }
  FileDescriptor(const FileDescriptor&) = delete;
  FileDescriptor& operator=(const FileDescriptor&) = delete;
  [[nodiscard]] int get() const { return fd_; }

 private:
  int fd_;
};

}  // namespace

Result<std::string> read_file(const std::string& path) {
  const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.get() < 0) return std::unexpected(read_error(path, errno));
  std::string text;
  std::array<char, 4096> buffer{};
  for (;;) {
    const ssize_t bytes = ::read(file.get(), buffer.data(), buffer.size());
    if (bytes < 0 && errno == EINTR) continue;
    if (bytes < 0) return std::unexpected(read_error(path, errno));
    if (bytes == 0) return text;
    text.append(buffer.data(), static_cast<std::size_t>(bytes));
    if (text.size() > max_file)
      return std::unexpected(Error{Errc::bad_config, fmt::format("read {}: it is larger than 4 MiB", path)});
  }
}

Environment system_environment() {
  Environment environment;
  environment.variable = [](const std::string& name) -> std::optional<std::string> {
    const char* const value = std::getenv(name.c_str());  // NOLINT(concurrency-mt-unsafe): nothing sets variables
    if (value == nullptr) return std::nullopt;
    return std::string(value);
  };
  environment.read_file = [](const std::string& path) { return read_file(path); };
  return environment;
}

std::string user_name(const Environment& environment) {
  const std::string name = environment.variable("USER").value_or("");
  return name.empty() ? "uid" + std::to_string(geteuid()) : name;
}

std::string host_name() {
  std::array<char, 256> name{};
  if (gethostname(name.data(), name.size() - 1) != 0) return "localhost";
  return name.data();
}

}  // namespace konductor::kube

#include "kondctl/os/name_lock.hpp"

#include <cerrno>
#include <cstddef>
#include <cstring>
#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <system_error>
#include <unistd.h>

namespace konductor::kondctl {

Result<bool> NameLock::take(const std::string& name) {
  if (socket_ >= 0 && name == name_) return true;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (name.size() + 1 > sizeof address.sun_path)
    return std::unexpected(Error{Errc::bad_config, "the name is too long: " + name});
  std::memcpy(&address.sun_path[1], name.data(), name.size());  // a leading zero makes it an abstract name, and no file
  const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
  const int new_socket = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (new_socket >= 0 && bind(new_socket, reinterpret_cast<const sockaddr*>(&address), length) == 0) {
    if (socket_ >= 0) close(socket_);
    socket_ = new_socket;
    name_ = name;
    return true;
  }
  const int error_number = errno;
  if (new_socket >= 0) close(new_socket);
  if (error_number == EADDRINUSE) return false;
  return std::unexpected(
      Error{Errc::unavailable, fmt::format("bind @{}: {}", name, std::generic_category().message(error_number))});
}

std::uint64_t NameLock::scope() {
  struct stat network{};
  return stat("/proc/self/ns/net", &network) == 0 ? network.st_ino : 0;
}

NameLock::~NameLock() {
  if (socket_ >= 0) close(socket_);
}

}  // namespace konductor::kondctl

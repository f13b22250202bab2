#include "kondctl/os/input_file.hpp"

#include <cerrno>
#include <cstddef>
#include <fcntl.h>
#include <poll.h>
#include <system_error>
#include <unistd.h>
#include <vector>

namespace konductor::kondctl {

Result<void> read_in_pieces(const std::string& path, const std::function<bool(std::string_view)>& take) {
  const int file = path == "-" ? STDIN_FILENO : ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  int error_number = file < 0 ? errno : 0;
  constexpr std::size_t piece_bytes = 65536;
  std::vector<char> piece(piece_bytes);
  while (error_number == 0) {
    const auto size = ::read(file, piece.data(), piece.size());
    if (size == 0) break;
    if (size > 0) {
      const bool wants_more = take({piece.data(), static_cast<std::size_t>(size)});
      if (!wants_more) break;
      continue;
    }
    if (errno == EINTR) continue;
    pollfd more{file, POLLIN, 0};  // standard input may be non-blocking: after EAGAIN, wait for data
    if (errno != EAGAIN || TEMP_FAILURE_RETRY(::poll(&more, 1, -1)) < 0) error_number = errno;
  }
  if (file > STDIN_FILENO) ::close(file);
  if (error_number == 0) return {};
  return std::unexpected(Error{Errc::bad_config, "cannot be read: " + std::generic_category().message(error_number)});
}

}  // namespace konductor::kondctl

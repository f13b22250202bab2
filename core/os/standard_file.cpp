#include "os/standard_file.hpp"

#include <poll.h>
#include <unistd.h>

namespace konductor::io {

bool is_terminal(StandardFile file) noexcept {
  return isatty(static_cast<int>(file)) == 1;
}

bool has_room(StandardFile file, std::chrono::milliseconds longest) noexcept {
  pollfd asked{static_cast<int>(file), POLLOUT, 0};
  return poll(&asked, 1, static_cast<int>(longest.count())) != 0;
}

}  // namespace konductor::io

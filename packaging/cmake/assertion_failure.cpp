#include <algorithm>
#include <array>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <poll.h>
#include <unistd.h>

// libstdc++ calls this function when one of its assertions fails. The library's own definition would block
// if nobody reads stderr. So each program and each plugin contains this definition.
// NOLINTBEGIN(bugprone-reserved-identifier,bugprone-std-namespace-modification,readability-identifier-naming)
namespace std {

void __glibcxx_assert_fail(const char* file, int line, const char* function, const char* condition) noexcept {
  // The process must exit even if nobody reads stderr. A pipe that is writable accepts PIPE_BUF bytes at once.
  array<char, PIPE_BUF> text{};
  pollfd output{STDERR_FILENO, POLLOUT, 0};
  if (file != nullptr && ::poll(&output, 1, /*timeout=*/100) == 1 && output.revents == POLLOUT) {
    const int length = snprintf(text.data(), text.size(), "%.512s:%d: The assertion '%.512s' failed in %.2048s\n", file,
                                line, condition, function);
    [[maybe_unused]] const auto written = ::write(STDERR_FILENO, text.data(), static_cast<size_t>(max(length, 0)));
  }
  abort();
}

}  // namespace std
// NOLINTEND(bugprone-reserved-identifier,bugprone-std-namespace-modification,readability-identifier-naming)

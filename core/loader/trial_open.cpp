#include "core/loader/trial_open.hpp"

#include "core/crash/crash_handler.hpp"
#include "core/loader/memory_budget.hpp"
#include "core/loader/memory_watch.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <dlfcn.h>
#include <exception>
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <string_view>
#include <sys/wait.h>
#include <system_error>
#include <tuple>
#include <unistd.h>

// The parent forks a child, which opens the library and writes a report into a pipe. The parent judges by this report.
// If there is none, the parent judges by the child's exit status.
namespace konductor::core {
namespace {

// The child's report is one of these marks, or else the message about a constructor's exception.
constexpr std::string_view opened_mark = "+";   // the result of `inspect` follows
constexpr std::string_view dlerror_mark = "-";  // the text of dlerror() follows

void report(int to, std::string_view text) {
  while (!text.empty()) {
    const auto written = TEMP_FAILURE_RETRY(::write(to, text.data(), text.size()));
    if (written <= 0) return;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
}

int child_report = -1;  // only in the child: its terminate handler writes here

[[noreturn]] void report_exception() {
  try {
    if (const auto current = std::current_exception()) std::rethrow_exception(current);
    report(child_report, "has a static constructor that ends in std::terminate");
  } catch (const std::exception& e) {
    report(child_report, "has a static constructor that throws: ");
    report(child_report, e.what());
  } catch (...) {
    report(child_report, "has a static constructor that throws");
  }
  ::_exit(1);
}

// Loads the library, reports on it and exits at once, so that none of its destructors runs.
[[noreturn]] void open_and_exit(const char* file, int report_to, const std::function<std::string()>& inspect) {
  const int null = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  if (null < 0 || ::dup2(null, STDIN_FILENO) < 0) ::close(STDIN_FILENO);
  if (::dup2(STDERR_FILENO, STDOUT_FILENO) < 0) ::close(STDOUT_FILENO);
  if (const auto memory = MemoryBudget::for_child(used_memory(own_process)))
    std::ignore = limit_own_memory(memory->limit());  // without a thread for that, only the time is limited
  // Remove the crash handlers that were inherited from the parent. The parent reports a crash by the child's signal.
  for (const int signal : crash_signals) ::signal(signal, SIG_DFL);
  child_report = report_to;
  std::set_terminate(&report_exception);
  // Call dlopen() through a volatile pointer, because glibc declares it noexcept. With a direct call clang would remove
  // the catch block, and after a constructor's exception the child would continue in the host's code.
  void* (*const volatile open_library)(const char*, int) = ::dlopen;
  try {
    if (open_library(file, RTLD_NOW | RTLD_LOCAL) != nullptr) {
      const std::string found = inspect();
      std::fflush(stdout);
      report(report_to, std::string(opened_mark) + found);
      ::_exit(0);
    }
  } catch (...) {
    report_exception();
  }
  report(report_to, dlerror_mark);
  report(report_to, ::dlerror());  // NOLINT(concurrency-mt-unsafe): glibc has a buffer for each thread
  ::_exit(1);
}

/// Returns everything that the child writes until it ends, or an empty string on timeout. A signal restarts the
/// timeout.
std::string read_report(int from, std::chrono::milliseconds limit) {
  std::string text;
  std::array<char, 16384> buffer{};
  pollfd waiting{from, POLLIN, 0};
  while (TEMP_FAILURE_RETRY(::poll(&waiting, 1, static_cast<int>(limit.count()))) > 0) {
    const auto got = ::read(from, buffer.data(), buffer.size());
    if (got <= 0) return text;
    text.append(buffer.data(), static_cast<std::size_t>(got));
  }
  return {};
}

int wait_for(pid_t child) {
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return status;
}

std::string signal_text(int signal) {
  return ::strsignal(signal);  // NOLINT(concurrency-mt-unsafe): glibc has a buffer for each thread
}

}  // namespace

std::variant<std::string, OpenFailure> open_in_child(const std::string& file, std::chrono::milliseconds limit,
                                                     const std::function<std::string()>& inspect) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0)
    return OpenFailure{"cannot be tried: pipe: " + std::generic_category().message(errno), /*is_in_constructor=*/false};
  std::fflush(stdout);  // otherwise the child would print what is buffered too
  const pid_t child = ::fork();
  if (child == 0) {
    ::close(ends[0]);
    open_and_exit(file.c_str(), ends[1], inspect);
  }
  ::close(ends[1]);
  if (child < 0) {
    ::close(ends[0]);
    return OpenFailure{"cannot be tried: fork: " + std::generic_category().message(errno), /*is_in_constructor=*/false};
  }
  auto text = read_report(ends[0], limit);
  ::close(ends[0]);
  if (text.starts_with(opened_mark)) {
    wait_for(child);
    return text.substr(opened_mark.size());
  }
  ::kill(child, SIGKILL);
  const int status = wait_for(child);
  if (text.starts_with(dlerror_mark))
    return OpenFailure{"cannot be opened: " + text.substr(dlerror_mark.size()), /*is_in_constructor=*/false};
  if (!text.empty()) return OpenFailure{std::move(text)};
  // The child has reported nothing, so its exit status shows what happened. SIGKILL is the signal that was sent above.
  if (WIFSIGNALED(status) && WTERMSIG(status) != SIGKILL)
    return OpenFailure{fmt::format("has a static constructor that crashes ({})", signal_text(WTERMSIG(status)))};
  if (WIFEXITED(status) && WEXITSTATUS(status) == child_out_of_memory)
    return OpenFailure{"has a static constructor that runs out of memory"};
  if (WIFEXITED(status)) return OpenFailure{"has a static constructor that ends the process"};
  return OpenFailure{fmt::format("has a static constructor that runs longer than {} ms", limit.count())};
}

}  // namespace konductor::core

#include "core/loader/memory_watch.hpp"

#include <array>
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/prctl.h>
#include <system_error>
#include <thread>
#include <unistd.h>

namespace konductor::core {
namespace {

std::atomic<std::size_t> own_memory_limit = 0;  // 0 until the watching thread is started

// Checks this process's memory after each 2 ms of its CPU time. A process needs CPU time to fill memory, so a sleep on
// that clock misses no growth, and costs an idle process nothing. The kernel ends the sleep at its next tick, and a
// thread can fill only a few MiB in one tick.
[[noreturn]] void watch_own_memory() {
  constexpr timespec pause{.tv_sec = 0, .tv_nsec = 2'000'000};
  while (used_memory(own_process) <= own_memory_limit) {
    const int failure = ::clock_nanosleep(CLOCK_PROCESS_CPUTIME_ID, 0, &pause, nullptr);
    if (failure != 0 && failure != EINTR) ::nanosleep(&pause, nullptr);  // a sandbox may lack that clock
  }
  ::_exit(child_out_of_memory);
}

}  // namespace

std::size_t used_memory(pid_t process) {
  static const bool has_sanitizer =
      ::dlsym(RTLD_DEFAULT, "__asan_init") != nullptr || ::dlsym(RTLD_DEFAULT, "__tsan_init") != nullptr;
  if (has_sanitizer) return 0;
  std::array<char, 32> path{"/proc/self/statm"};
  if (process != own_process) std::snprintf(path.data(), path.size(), "/proc/%d/statm", process);
  const int file = ::open(path.data(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return 0;
  std::array<char, 128> text{};
  const auto got = ::read(file, text.data(), text.size() - 1);
  ::close(file);
  char* rest = text.data();
  std::array<std::size_t, 3> pages{};  // see proc(5)
  for (std::size_t& field : pages) field = std::strtoul(rest, &rest, 10);
  const auto [mapped, resident, shared] = pages;
  if (got <= 0 || resident <= shared) return 0;
  return (resident - shared) * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
}

bool limit_own_memory(std::size_t bytes) {
  const std::size_t previous_limit = own_memory_limit.exchange(bytes);
  if (previous_limit != 0) return true;
  // Disable transparent huge pages, because with them the kernel may spend 2 MiB on the first byte of each thread's
  // stack.
  ::prctl(PR_SET_THP_DISABLE, 1UL, 0UL, 0UL, 0UL);
  try {
    std::thread(watch_own_memory).detach();
    return true;
  } catch (const std::system_error&) {
    own_memory_limit = 0;
    return false;
  }
}

}  // namespace konductor::core

// `crashing WAY` installs the crash handler as the programs do, and then crashes in that way. See crash_test.py.
#include "core/crash/crash_handler.hpp"
#include "core/drivers/quiet_thread.hpp"

#include <array>
#include <atomic>
#include <cerrno>
#include <cstdlib>
#include <functional>
#include <map>
#include <stdexcept>
#include <string>
#include <sys/mman.h>
#include <unistd.h>
#include <vector>

namespace {

constexpr int has_allocated = 99;  // an exit code
constexpr int out_of_memory = 98;  // an exit code
std::atomic<bool> heap_is_forbidden = false;

}  // namespace

// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" void* __libc_malloc(std::size_t size);
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)

extern "C" [[gnu::visibility("default")]] void* malloc(std::size_t size) noexcept {
  if (heap_is_forbidden) ::_exit(has_allocated);
  return __libc_malloc(size);
}

// The functions are not inlined, so that the test finds their names in the stack.
// NOLINTBEGIN(clang-analyzer-*,misc-no-recursion,bugprone-exception-escape)
namespace ways {

[[gnu::noinline]] void write_through_null() {
  heap_is_forbidden = true;
  volatile int* volatile nowhere = nullptr;
  *nowhere = 1;
}

[[gnu::noinline]] void call_through_null() {
  heap_is_forbidden = true;
  void (*volatile nowhere)() = nullptr;
  nowhere();
  heap_is_forbidden = false;
}

[[gnu::noinline]] void read_past_end_of_file() {
  const void* const page = ::mmap(nullptr, 1, PROT_READ, MAP_SHARED, ::memfd_create("empty", 0), 0);
  heap_is_forbidden = true;
  ::_exit(*static_cast<const volatile char*>(page));
}

[[gnu::noinline]] void raise_signal(int number) {
  heap_is_forbidden = true;
  std::raise(number);
  heap_is_forbidden = false;
}

[[gnu::noinline]] void hit_breakpoint() {
  heap_is_forbidden = true;
#ifdef __x86_64__
  asm volatile("int3");
#else
  std::raise(SIGTRAP);
#endif
  heap_is_forbidden = false;
}

[[gnu::noinline]] int overflow_stack(int depth) {
  heap_is_forbidden = true;
  std::array<volatile char, 1024> used{};
  return depth < 0 ? 0 : overflow_stack(depth + 1) + used[0];
}

/// The unwinder faults when it follows the return address.
[[gnu::noinline]] void damage_stack() {
  static_cast<void* volatile*>(__builtin_frame_address(0))[1] = reinterpret_cast<void*>(0x10);
  write_through_null();
  heap_is_forbidden = false;
}

struct Failure : std::runtime_error {
  Failure() : std::runtime_error("two\nlines and \x1b[31m a colour") { heap_is_forbidden = true; }
};

[[gnu::noinline]] void throw_exception() {
  throw Failure();
}

[[gnu::noinline]] void terminate() {
  heap_is_forbidden = true;
  std::terminate();
}

[[gnu::noinline]] void fail_assertion() {
  const std::vector<int> one(1);
  heap_is_forbidden = true;
  ::_exit(one[1]);
}

void crash_in_threads(int count) {
  static std::atomic<bool> have_started = false;
  for (int i = 0; i < count; ++i) {
    konductor::core::start_quiet_thread([] {
      while (!have_started) ::usleep(100);
      write_through_null();
    });
  }
  have_started = true;
  while (true) ::pause();
}

void crash_without_memory() {
  konductor::core::exit_if_crash_follows_failed_allocation(out_of_memory);
  errno = ENOMEM;
  write_through_null();
}

}  // namespace ways
// NOLINTEND(clang-analyzer-*,misc-no-recursion,bugprone-exception-escape)

int main(int argc, char** argv) {  // NOLINT(bugprone-exception-escape)
  const std::string way = argc == 2 ? argv[1] : "";
  if (way == "own-handler") std::signal(SIGSEGV, [](int) { ::_exit(0); });
  konductor::core::report_crashes("crashing");
  const std::map<std::string, std::function<void()>> all{
      {"null", ways::write_through_null},
      {"own-handler", ways::write_through_null},
      {"null-call", ways::call_through_null},
      {"bus", ways::read_past_end_of_file},
      {"ill", [] { ways::raise_signal(SIGILL); }},
      {"fpe", [] { ways::raise_signal(SIGFPE); }},
      {"trap", ways::hit_breakpoint},
      {"sys", [] { ways::raise_signal(SIGSYS); }},
      {"overflow", [] { ways::overflow_stack(0); }},
      {"damaged-stack", ways::damage_stack},
      {"exception", ways::throw_exception},
      {"terminate", ways::terminate},
      {"assertion", ways::fail_assertion},
      {"thread", [] { ways::crash_in_threads(1); }},
      {"threads", [] { ways::crash_in_threads(8); }},
      {"no-memory", ways::crash_without_memory},
  };
  all.at(way)();
  return 0;
}

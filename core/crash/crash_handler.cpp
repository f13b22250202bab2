#include "core/crash/crash_handler.hpp"

#include "core/crash/crash_report.hpp"
#include "core/crash/loaded_files.hpp"
#include "core/crash/stack_trace.hpp"

#include <atomic>
#include <cerrno>
#include <csetjmp>
#include <cstdlib>
#include <cxxabi.h>
#include <exception>
#include <fmt/format.h>
#include <optional>
#include <pthread.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <typeinfo>
#include <unistd.h>
#include <utility>

// The code that runs after a crash cannot trust the heap, and any thread may hold any lock. So it allocates nothing,
// takes no lock, and keeps its state in static variables. Three rules make sure that the process always exits:
//
// 1. Only the first thread that crashes writes a report. Any other thread that crashes sleeps until the process dies.
// 2. That thread first starts a timer, which kills the process if the report is not finished in time.
// 3. A fault in the report itself cancels only the step that caused it, so the report shows all that could be read.
namespace konductor::core {
namespace {

constexpr suseconds_t report_timeout_microseconds = 500'000;

/// A string in a buffer of its own. A longer text is cut.
template <std::size_t Capacity>
class FixedString {
 public:
  template <class... Values>
  void assign(fmt::format_string<Values...> format, Values&&... values) {
    const auto result = fmt::format_to_n(bytes_.data(), Capacity, format, std::forward<Values>(values)...);
    size_ = std::min(result.size, Capacity);
  }
  [[nodiscard]] std::string_view text() const { return {bytes_.data(), size_}; }

 private:
  std::array<char, Capacity> bytes_{};
  std::size_t size_ = 0;
};

// The main thread sets these at the start of the process.
std::string_view own_program;
FixedString<256> process_description;
std::optional<LoadedFiles> loaded_files;
std::optional<int> out_of_memory_code;

// The signal handler runs on this stack, so that it also works after a stack overflow.
alignas(16) std::array<std::byte, std::size_t{64} * 1024> signal_stack;

// Only the first thread that calls std::terminate() sets the exception.
std::atomic<pid_t> terminating_thread = 0;
FixedString<512> uncaught_exception;

// The first thread that crashes, and its signal.
std::atomic<pid_t> reporting_thread = 0;
std::atomic<int> fatal_signal = 0;

// Only the reporting thread uses these variables.
sigjmp_buf end_of_step;
StackTrace stack_trace;
std::array<StackFrame, StackTrace::max_frames> stack_frames;
std::array<char, 8192> report_text;

pid_t this_thread() {
  return static_cast<pid_t>(::syscall(SYS_gettid));
}

/// Makes this thread the `owner`, unless another thread was first. Returns whether this call has set `owner`.
bool try_become(std::atomic<pid_t>& owner) {
  pid_t nobody = 0;
  return owner.compare_exchange_strong(nobody, this_thread());
}

std::string_view name_of_signal(int number) {
  switch (number) {
    case SIGSEGV: return "SIGSEGV";
    case SIGBUS: return "SIGBUS";
    case SIGILL: return "SIGILL";
    case SIGFPE: return "SIGFPE";
    case SIGTRAP: return "SIGTRAP";
    case SIGSYS: return "SIGSYS";
    default: return "SIGABRT";
  }
}

void write_to_stderr(std::string_view text) {
  while (!text.empty()) {
    const auto written = ::write(STDERR_FILENO, text.data(), text.size());
    if (written <= 0) return;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
}

void set_signal_handler(int number, void (*handler)(int, siginfo_t*, void*)) {
  struct sigaction action{};
  action.sa_sigaction = handler;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK;  // Go's runtime also requires SA_ONSTACK of all handlers
  ::sigfillset(&action.sa_mask);
  ::sigaction(number, &action, nullptr);
}

/// Blocks all other signals, so that SIGPIPE cannot replace the crash's signal and SIGTTOU cannot stop the process.
void accept_only_faults_and_timer() {
  sigset_t blocked;
  ::sigfillset(&blocked);
  ::sigdelset(&blocked, SIGALRM);
  for (const int number : crash_signals) ::sigdelset(&blocked, number);
  ::pthread_sigmask(SIG_SETMASK, &blocked, nullptr);
}

[[noreturn]] void die() {
  const int number = fatal_signal;
  std::signal(number, SIG_DFL);
  accept_only_faults_and_timer();
  std::raise(number);
  ::_exit(128 + number);  // the kernel discards a signal that PID 1 sends to itself
}

void on_report_timeout(int /*number*/, siginfo_t* /*signal*/, void* /*context*/) {
  die();
}

void start_report_timer() {
  set_signal_handler(SIGALRM, on_report_timeout);
  itimerval timer{};
  timer.it_value.tv_usec = report_timeout_microseconds;
  ::setitimer(ITIMER_REAL, &timer, nullptr);
}

/// Runs `step`, and also returns if the step faults. Signals for faults are accepted only during a step.
template <class Step>
void attempt(Step step) {
  if (sigsetjmp(end_of_step, /*savemask=*/1) != 0) return;
  sigset_t before;
  ::pthread_sigmask(SIG_SETMASK, nullptr, &before);
  accept_only_faults_and_timer();
  step();
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

void write_report(const siginfo_t& signal, ucontext_t& context) {
  attempt([&] {
    Crash crash{process_description.text(), loaded_files->program_build_id(), name_of_signal(fatal_signal)};
    crash.has_terminated = terminating_thread == this_thread();
    if (crash.has_terminated) crash.exception = uncaught_exception.text();
    write_to_stderr(format_crash(crash, report_text));
  });
  attempt([&] { stack_trace.collect(signal, context); });
  const auto addresses = stack_trace.finish(context);
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    stack_frames[i].address = addresses[i];
    attempt([&] { stack_frames[i] = loaded_files->frame_at(addresses[i]); });
  }
  attempt([&] { write_to_stderr(format_stack(std::span(stack_frames).first(addresses.size()), report_text)); });
}

void on_crash(int number, siginfo_t* signal, void* context) {
  // If the report itself has faulted, jump back into attempt(), which gives up the current step.
  if (reporting_thread == this_thread()) siglongjmp(end_of_step, 1);
  const bool may_be_out_of_memory = errno == ENOMEM && (number == SIGSEGV || number == SIGABRT);
  if (may_be_out_of_memory && out_of_memory_code) ::_exit(*out_of_memory_code);
  if (!try_become(reporting_thread)) {
    while (true) ::pause();
  }
  fatal_signal = number;
  start_report_timer();
  write_report(*signal, *static_cast<ucontext_t*>(context));
  // PID 1 cannot kill itself with a signal, so die() would leave no core dump. A real fault kills PID 1 too, so the
  // handler returns to the instruction that faulted. If the instruction succeeds this time, the timer is still running.
  const bool is_real_fault = signal->si_code > 0;  // the kernel has raised the signal, and not kill() or raise()
  const bool would_continue = number == SIGTRAP || number == SIGSYS;  // after the breakpoint or the system call
  if (::getpid() != 1 || !is_real_fault || would_continue) die();
  std::signal(number, SIG_DFL);
}

/// Replaces the standard handler, which allocates memory and waits for stderr without a limit.
[[noreturn]] void on_terminate() {
  // on_crash() reads errno to detect a failed allocation, so this function must preserve it.
  const int error_number = errno;
  const std::type_info* const type = abi::__cxa_current_exception_type();
  if (try_become(terminating_thread) && type != nullptr) {
    try {
      throw;  // unlike std::rethrow_exception(), this allocates nothing
    } catch (const std::exception& error) {
      uncaught_exception.assign("{}: {}", type->name(), error.what());
    } catch (...) {
      uncaught_exception.assign("{}", type->name());
    }
  }
  errno = error_number;
  std::abort();
}

bool has_default_action(int number) {
  struct sigaction current{};
  return ::sigaction(number, nullptr, &current) == 0 && current.sa_handler == SIG_DFL;
}

void provide_signal_stack() {
  stack_t stack{};
  if (::sigaltstack(nullptr, &stack) != 0 || (stack.ss_flags & SS_DISABLE) == 0) return;  // a sanitizer has its own
  stack = {.ss_sp = signal_stack.data(), .ss_flags = 0, .ss_size = signal_stack.size()};
  ::sigaltstack(&stack, nullptr);
}

}  // namespace

void report_crashes(std::string_view program) {
  own_program = program;
  process_description.assign("{} " KONDUCTOR_VERSION, program);
  loaded_files.emplace(program);
  provide_signal_stack();
  if (has_default_action(SIGABRT)) std::set_terminate(on_terminate);
  for (const int number : crash_signals)
    if (has_default_action(number)) set_signal_handler(number, on_crash);
}

void name_plugin_in_crash_reports(std::string_view plugin) {
  process_description.assign("The process of plugin {} in {} " KONDUCTOR_VERSION, plugin, own_program);
}

void exit_if_crash_follows_failed_allocation(int code) {
  out_of_memory_code = code;
}

}  // namespace konductor::core

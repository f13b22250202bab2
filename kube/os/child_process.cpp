// This file uses fork() and a pidfd, because posix_spawn() cannot set PR_SET_PDEATHSIG. A handler for SIGCHLD would
// affect the whole process, and Boost.Process needs such a handler or a thread.
#include "kube/os/child_process.hpp"

#include "kube/os/pipe.hpp"
#include "kube/os/process.hpp"
#include "kube/os/system_calls.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <string_view>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <system_error>
#include <unistd.h>
#include <utility>

namespace konductor::kube {

namespace asio = boost::asio;
using boost::system::error_code;

namespace {

constexpr int exit_cannot_run = 127;  // as in shells
constexpr int inherited_file = -1;    // in an ExecPlan: the child keeps our own file
constexpr std::size_t max_stdout_bytes = std::size_t{1} << 20U;
constexpr std::size_t max_stderr_bytes = std::size_t{16} << 10U;

std::string errno_message(int code) {
  return std::generic_category().message(code);
}

bool is_program(const std::string& path) {
  struct stat found{};
  return stat(path.c_str(), &found) == 0 && S_ISREG(found.st_mode) && access(path.c_str(), X_OK) == 0;
}

/// Child processes that were started and not yet reaped.
std::vector<pid_t>& running() {
  static std::vector<pid_t> pids;
  return pids;
}

/// Everything that the child needs between fork() and exec(), where it must not allocate.
struct ExecPlan {
  const char* path;
  char** arguments;
  char** environment;
  int out;      // becomes the child's stdout
  int err;      // becomes the child's stderr, or is inherited_file
  int in;       // becomes the child's stdin, or is inherited_file
  int failure;  // gets errno if exec() fails
  pid_t parent;
  bool own_group;
};

/// Runs in the child after fork(). The parent may have other threads, so this calls only async-signal-safe functions.
[[noreturn]] void execute(const ExecPlan& plan) {
  if (plan.own_group) setpgid(0, 0);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != plan.parent) _exit(exit_cannot_run);  // the parent died before prctl()
  // exec() keeps ignored signals ignored, and our handlers must not run in the child.
  for (const int number : {SIGPIPE, SIGINT, SIGTERM, SIGHUP, SIGCHLD}) signal(number, SIG_DFL);
  // With `stty tostop`, the terminal would stop a process of another group that writes an error message.
  if (plan.own_group && plan.err < 0) signal(SIGTTOU, SIG_IGN);
  sigset_t none;
  sigemptyset(&none);
  pthread_sigmask(SIG_SETMASK, &none, nullptr);
  if (plan.in >= 0) dup2(plan.in, STDIN_FILENO);
  dup2(plan.out, STDOUT_FILENO);
  if (plan.err >= 0) dup2(plan.err, STDERR_FILENO);
  close_files(Close::on_exec, STDERR_FILENO + 1);  // Asio opens its sockets without O_CLOEXEC
  execve(plan.path, plan.arguments, plan.environment);
  const int code = errno;
  [[maybe_unused]] const auto bytes = write(plan.failure, &code, sizeof code);
  _exit(exit_cannot_run);
}

}  // namespace

Result<std::string> find_program(const std::string& name) {
  if (name.contains('/')) {
    if (access(name.c_str(), F_OK) != 0)
      return std::unexpected(Error{Errc::not_found, "was not found: " + errno_message(errno)});
    return name;
  }
  const char* const variable = std::getenv("PATH");  // NOLINT(concurrency-mt-unsafe): nothing sets variables
  std::string_view path = variable == nullptr ? "/usr/local/bin:/usr/bin:/bin" : variable;
  while (!path.empty()) {
    const auto colon = path.find(':');
    const std::string directory(path.substr(0, colon));
    path = colon == std::string_view::npos ? std::string_view{} : path.substr(colon + 1);
    // Skip relative directories, so that the working directory cannot supply the program.
    if (!directory.starts_with('/')) continue;
    if (std::string file = directory + "/" + name; is_program(file)) return file;
  }
  return std::unexpected(Error{Errc::not_found, "was not found on PATH"});
}

ChildProcess::ChildProcess(const asio::any_io_executor& executor, OnEnd on_end)
    : pidfd_(executor), out_(executor), err_(executor), on_end_(std::move(on_end)) {
  out_.max_bytes = max_stdout_bytes;
  err_.max_bytes = max_stderr_bytes;
}

ChildProcess::~ChildProcess() {
  if (pid_ < 0) return;
  // The event loop is gone, so nobody else reaps the process.
  kill_all();
  stop_awaiting();
  waitpid(pid_, nullptr, WNOHANG);
}

bool ChildProcess::awaits(pid_t pid) {
  return std::ranges::contains(running(), pid);
}

/// Makes awaits() return false for this process. Call this before `pid_` is reset.
void ChildProcess::stop_awaiting() const {
  std::erase(running(), pid_);
}

Result<std::shared_ptr<ChildProcess>> ChildProcess::start(const asio::any_io_executor& executor,
                                                          const ChildCommand& command, OnEnd on_end) {
  const auto path = find_program(command.argv.front());
  if (!path) return std::unexpected(path.error());
  std::shared_ptr<ChildProcess> child(new ChildProcess(executor, std::move(on_end)));
  const auto spawned = child->spawn(command, *path);
  if (!spawned) return std::unexpected(spawned.error());
  child->await_end();
  child->await_output(child->out_);
  child->await_output(child->err_);
  return child;
}

/// Returns when the child has called exec(). After an error, no child is left.
Result<void> ChildProcess::spawn(const ChildCommand& command, const std::string& path) {
  Pipe out;
  Pipe err;
  Pipe failure;
  const int dev_null = open("/dev/null", O_RDONLY | O_CLOEXEC);
  if (!out.good() || !err.good() || !failure.good() || dev_null < 0) {
    if (dev_null >= 0) close(dev_null);
    return std::unexpected(Error{Errc::unavailable, "could not be run: " + errno_message(errno)});
  }
  std::vector<std::string> argv = command.argv;
  std::vector<std::string> environment = merged_environment(command.environment);
  std::vector<char*> arguments = pointers_to(argv);
  std::vector<char*> variables = pointers_to(environment);
  own_group_ = !command.terminal;
  shows_errors_ = command.shows_errors;
  const int child_stderr = command.shows_errors ? inherited_file : err.write_end();
  const int child_stdin = command.terminal ? inherited_file : dev_null;
  const ExecPlan plan{.path = path.c_str(),
                      .arguments = arguments.data(),
                      .environment = variables.data(),
                      .out = out.write_end(),
                      .err = child_stderr,
                      .in = child_stdin,
                      .failure = failure.write_end(),
                      .parent = getpid(),
                      .own_group = own_group_};
  // If our parent made us ignore SIGCHLD, the kernel does not report the end of a child.
  struct sigaction children{};
  if (sigaction(SIGCHLD, nullptr, &children) == 0 && children.sa_handler == SIG_IGN) std::signal(SIGCHLD, SIG_DFL);
  sigset_t all;  // blocked during fork(), so that no handler of ours runs in the child
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  const pid_t child = fork();
  if (child == 0) execute(plan);
  const int fork_errno = errno;
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  close(dev_null);
  if (child < 0) return std::unexpected(Error{Errc::unavailable, "could not be run: " + errno_message(fork_errno)});
  pid_ = child;
  running().push_back(child);
  // Parent and child both do this, so that the group exists before it can be killed.
  if (own_group_) setpgid(child, child);
  failure.close_write_end();
  // Returns at once: either exec() closes the pipe, or the child sends the errno of its failure.
  if (const int code = failure.read_failure(); code != 0) {
    stop_awaiting();
    waitpid(std::exchange(pid_, -1), nullptr, 0);
    return std::unexpected(
        Error{code == ENOENT ? Errc::not_found : Errc::bad_config, "could not be run: " + errno_message(code)});
  }
  const auto watched = watch(out.take_read_end(), err.take_read_end());
  if (watched) return {};
  kill_all();
  stop_awaiting();
  waitpid(std::exchange(pid_, -1), nullptr, 0);
  return std::unexpected(watched.error());
}

/// Hands the pidfd and both pipes to Asio. Closes those that it could not hand over.
Result<void> ChildProcess::watch(int out, int err) {
  const int pidfd = static_cast<int>(syscall(SYS_pidfd_open, pid_, 0));
  const std::string why = pidfd < 0 ? "could not be watched (pidfd_open): " + errno_message(errno) : std::string{};
  error_code failed;
  for (const auto& [descriptor, file] : {std::pair{&pidfd_, pidfd}, {&out_.pipe, out}, {&err_.pipe, err}}) {
    if (file < 0) continue;
    if (!failed) descriptor->assign(file, failed);
    if (!failed && descriptor != &pidfd_) descriptor->non_blocking(true, failed);
    if (failed && !descriptor->is_open()) close(file);
  }
  if (!why.empty()) return std::unexpected(Error{Errc::bad_config, why});
  if (failed) return std::unexpected(Error{Errc::unavailable, "could not be watched: " + failed.message()});
  return {};
}

void ChildProcess::await_output(Output& output) {
  output.pipe.async_wait(asio::posix::stream_descriptor::wait_read,
                         [self = shared_from_this(), &output](const error_code& code) {
                           if (!code && self->read_available(output)) self->await_output(output);
                         });
}

/// Reads the available output, up to 128 KiB so that the event loop is not blocked. Returns false at end of file. Too
/// much stdout kills the program. Too much stderr is dropped, so that the program does not hang on a full pipe.
bool ChildProcess::read_available(Output& output) {
  constexpr int max_reads = 32;  // of 4 KiB each; together more than a pipe holds
  error_code code;
  for (int reads = 0; reads < max_reads && output.pipe.is_open(); ++reads) {
    const std::size_t bytes = output.pipe.read_some(asio::buffer(output.buffer), code);
    if (code) return code == asio::error::would_block;
    const std::size_t free_bytes = output.max_bytes - output.text.size();
    output.text.append(output.buffer.data(), std::min(free_bytes, bytes));
    output.too_long = output.too_long || bytes > free_bytes;
  }
  // This checks stdout, whichever output was read.
  if (out_.too_long) kill_all();
  return output.pipe.is_open();
}

void ChildProcess::await_end() {
  pidfd_.async_wait(asio::posix::stream_descriptor::wait_read, [self = shared_from_this()](const error_code& code) {
    if (!code) self->finish();
  });
}

void ChildProcess::finish() {
  // The program has exited, but other processes of its group may still run.
  kill_all();  // before waitpid(), because the PID can be reused after it
  int status = 0;
  stop_awaiting();
  const bool has_status = waitpid(std::exchange(pid_, -1), &status, WNOHANG) > 0;
  // Reads the rest of the output. Other processes may hold the pipe open, so it does not wait for the pipe's end.
  read_available(out_);
  read_available(err_);
  error_code ignored;
  for (auto* descriptor : {&out_.pipe, &err_.pipe, &pidfd_}) descriptor->close(ignored);
  // After stop(), the process is only reaped, and nothing is reported.
  if (!on_end_) return;
  ExecRun run;
  if (has_status && WIFSIGNALED(status)) {
    run.signal = WTERMSIG(status);
  } else if (has_status && WIFEXITED(status)) {
    run.exit_code = WEXITSTATUS(status);
  } else {
    run.exit_code = exit_cannot_run;
  }
  run.out = std::move(out_.text);
  run.err = std::move(err_.text);
  run.err_shown = shows_errors_;
  run.out_too_long = out_.too_long;
  const OnEnd on_end = std::exchange(on_end_, nullptr);
  on_end(run);
}

void ChildProcess::stop() {
  on_end_ = nullptr;
  if (pid_ < 0) return;
  kill_all();
  error_code ignored;
  out_.pipe.close(ignored);
  err_.pipe.close(ignored);
}

/// Kills the program's process group, or only the program if it shares our group.
void ChildProcess::kill_all() const {
  if (pid_ > 0) kill(own_group_ ? -pid_ : pid_, SIGKILL);
}

}  // namespace konductor::kube

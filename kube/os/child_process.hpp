#pragma once

#include "kube/config/exec_credential.hpp"
#include "kube/values/error.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include <array>
#include <functional>
#include <memory>
#include <string>
#include <sys/types.h>
#include <vector>

namespace konductor::kube {

/// Returns the file that ChildProcess runs for this name or path. Relative directories on PATH are ignored.
Result<std::string> find_program(const std::string& name);

/// A program that ChildProcess runs.
struct ChildCommand {
  std::vector<std::string> argv;         // argv[0] is a path, or a name that is looked up on PATH
  std::vector<std::string> environment;  // "NAME=value"; these override our own environment
  bool terminal = false;                 // the program gets our stdin, and may prompt at our terminal
  bool shows_errors = false;             // the program writes to our stderr
};

/// Runs a program, such as an exec plugin, and collects its output without blocking the event loop. The program dies
/// with this process. It gets its own process group, which is killed when the program ends. Only a program that uses
/// the terminal shares our group, because it could not read there otherwise.
class ChildProcess : public std::enable_shared_from_this<ChildProcess> {
 public:
  using OnEnd = std::function<void(const ExecRun&)>;
  /// The error only says what failed: "was not found on PATH". It is Errc::not_found if there is no such program.
  static Result<std::shared_ptr<ChildProcess>> start(const boost::asio::any_io_executor& executor,
                                                     const ChildCommand& command, OnEnd on_end);
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  /// Kills the program. `on_end` is not called after that.
  void stop();

  /// Returns whether a ChildProcess started this process and will reap it.
  static bool awaits(pid_t pid);

 private:
  struct Output {
    explicit Output(const boost::asio::any_io_executor& executor) : pipe(executor) {}
    boost::asio::posix::stream_descriptor pipe;
    std::array<char, 4096> buffer{};
    std::string text;
    std::size_t max_bytes = 0;
    bool too_long = false;
  };

  ChildProcess(const boost::asio::any_io_executor& executor, OnEnd on_end);
  Result<void> spawn(const ChildCommand& command, const std::string& path);
  Result<void> watch(int out, int err);
  void await_output(Output& output);
  bool read_available(Output& output);
  void await_end();
  void finish();
  void kill_all() const;
  void stop_awaiting() const;

  boost::asio::posix::stream_descriptor pidfd_;  // readable once the program has ended
  Output out_;
  Output err_;
  OnEnd on_end_;
  pid_t pid_ = -1;  // -1 once the process was reaped
  bool own_group_ = false;
  bool shows_errors_ = false;
};

}  // namespace konductor::kube

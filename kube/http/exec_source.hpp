#pragma once

#include "kube/client/clock.hpp"
#include "kube/config/exec_credential.hpp"
#include "kube/os/child_process.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/error.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <memory>
#include <optional>
#include <string>

namespace konductor::kube {

/// The credential that an exec plugin gives, kept until it expires. All callers that wait share one run of the program.
/// The run goes on when they give up, so that the next caller may find its answer. As in client-go it has no time
/// limit, because a login may wait for a person. A program that cannot reach its server says why in its own time. Must
/// outlive its calls.
class ExecSource {
 public:
  using Credential = std::shared_ptr<const ExecCredential>;

  ExecSource(boost::asio::any_io_executor executor, ExecPlugin plugin, const ExecCluster& cluster,
             const TerminalAccess& terminal_access);
  /// Calls close().
  ~ExecSource();
  ExecSource(const ExecSource&) = delete;
  ExecSource& operator=(const ExecSource&) = delete;

  /// Returns the present credential, or runs the program and waits for it until `until`. `now` decides whether a
  /// credential has expired.
  boost::asio::awaitable<Result<Credential>> get(MonoTime until, WallTime now);
  /// Call this if the server does not accept the credential. Returns true if the caller should try another one: a newer
  /// one is there, or the next get() runs the program. After that, the program does not run for another refusal within
  /// 10 s.
  bool refuse(const Credential& refused, MonoTime now);
  /// Call this if the credential cannot be used at all. The program may run again after a second.
  void discard(const Credential& useless, const Error& why);
  /// Kills the program if it runs. Waiting callers get Errc::cancelled.
  void close();
  /// Says, for people, that the program has been running for longer than usual. Otherwise empty.
  [[nodiscard]] std::string delay(MonoTime now) const;

 private:
  struct Run;
  Result<std::shared_ptr<Run>> start();
  void take_answer();
  Error remember(Error failure);

  boost::asio::any_io_executor executor_;
  ExecPlugin plugin_;
  ChildCommand command_;
  bool no_terminal_ = false;  // the program needs a terminal, and there is none
  Credential credential_;
  std::shared_ptr<Run> run_;  // null once its answer was taken
  std::optional<Error> failure_;
  MonoTime run_again_{};     // after a failure, the program does not run before this time
  MonoTime refuse_again_{};  // after a refusal, the next one before this time does not run the program
  bool worked_ = false;
  bool closed_ = false;
};

}  // namespace konductor::kube

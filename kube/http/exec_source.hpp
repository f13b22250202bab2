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

/// Runs an exec plugin, and caches its credential until it expires. Concurrent callers share one run. The run continues
/// after they time out, so that a later caller can use its result. As in client-go a run has no time limit, because a
/// login may wait for a person. This object must outlive its coroutines.
class ExecSource {
 public:
  using Credential = std::shared_ptr<const ExecCredential>;

  ExecSource(boost::asio::any_io_executor executor, ExecPlugin plugin, const ExecCluster& cluster,
             const TerminalAccess& terminal_access);
  ~ExecSource();
  ExecSource(const ExecSource&) = delete;
  ExecSource& operator=(const ExecSource&) = delete;

  /// Returns the present credential, or runs the program and waits for it until `until`. `now` decides whether a
  /// credential has expired.
  boost::asio::awaitable<Result<Credential>> get(MonoTime until, WallTime now);
  /// Call this if the server rejects the credential. Returns true if the caller should retry: a newer credential is
  /// cached, or the next get() runs the plugin. Rejections cause at most one run in 10 s.
  bool refuse(const Credential& refused, MonoTime now);
  /// Call this if the credential cannot be used at all. The program may run again after a second.
  void discard(const Credential& useless, const Error& why);
  /// Kills the program if it runs. Waiting callers get Errc::cancelled.
  void close();
  /// Returns a message if the plugin has been running for longer than usual.
  [[nodiscard]] std::optional<std::string> find_delay_warning(MonoTime now) const;

 private:
  struct Run;
  Result<std::shared_ptr<Run>> start();
  void collect_run();
  Error record_failure(Error failure);

  boost::asio::any_io_executor executor_;
  ExecPlugin plugin_;
  ChildCommand command_;
  bool no_terminal_ = false;  // the program needs a terminal, and there is none
  Credential credential_;
  std::shared_ptr<Run> run_;  // null once its outcome was collected
  std::optional<Error> failure_;
  MonoTime no_run_before_{};            // after a failure; until then get() returns failure_
  MonoTime ignore_rejections_until_{};  // so that rejections do not run the program again and again
  bool has_succeeded_ = false;
  bool closed_ = false;
};

}  // namespace konductor::kube

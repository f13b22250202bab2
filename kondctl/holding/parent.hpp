#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/os/group_guard.hpp"
#include "kondctl/os/parent_link.hpp"
#include "kondctl/protocol/hold/serve_lines.hpp"

#include <boost/asio/signal_set.hpp>

#include <map>
#include <memory>
#include <set>
#include <tuple>

namespace konductor::kondctl {

/// Fails if `pid` (--parent-pid) is not this process's parent, or if `signal` (--signal-parent) cannot reach it.
Result<void> check_parent(std::optional<int> pid, int signal = 0);

/// The parent process of `hold --stdio` or `serve`, usually an SDK: reads its input, and writes JSON lines to it. A
/// "call" is one of its commands. With --signal-parent, a call's deadline is when its work must have stopped. A guard
/// process signals the parent at the earliest deadline, even if kondctl is frozen, and ends when no deadline is left.
class Parent {
 public:
  struct Hooks {
    std::function<void(std::string_view bytes)> read;  // empty: end of input, and `gone` follows
    std::function<void(const std::string& reason)> gone;
  };
  /// `pid` is --parent-pid; the default is the current parent.
  Parent(Session& session, std::optional<int> pid, const Hooks& hooks);

  [[nodiscard]] pid_t pid() const { return link_.parent(); }
  /// Queues a JSON line, which is written when the pipe has room.
  void say(CallId call, nlohmann::json fields);
  void flush() { link_.flush(std::chrono::seconds{1}); }  // writes the last lines, without the event loop

  void signal_now(int number) const { link_.signal_parent(number); }
  Result<void> start_guard();
  /// Makes the guard send `signal` at `time`. Replaces the previous deadline of this call.
  Result<void> signal_at(CallId call, MonoTime time, int signal);
  void cancel_signal(CallId call);

 private:
  using SignalDeadline = std::tuple<MonoTime, int, CallId>;  // time, signal number, call
  void remove(CallId call);
  void arm_guard();

  ServeBacklog backlog_;
  ParentLink link_;
  boost::asio::signal_set child_signals_;
  std::map<CallId, SignalDeadline> by_call_;
  std::set<SignalDeadline> by_time_;
  std::optional<SignalDeadline> armed_;  // the deadline that the guard has now
  std::unique_ptr<GroupGuard> guard_;
};

}  // namespace konductor::kondctl

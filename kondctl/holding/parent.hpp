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

/// Fails if --parent-pid is not our parent, or if --signal-parent cannot reach it.
Result<void> check_parent(std::optional<int> pid, int signal = 0);

/// The process that `hold --stdio` or `serve` works for. One GroupGuard serves all its claims that have
/// --signal-parent: it has the earliest of their times, and ends with the last of them.
class Parent {
 public:
  struct Hooks {
    std::function<void(std::string_view bytes)> read;  // no bytes: the input has ended, and `left` follows
    std::function<void(const std::string& how)> left;
  };
  /// `pid` is --parent-pid. Without it, the present parent counts.
  Parent(Session& session, std::optional<int> pid, const Hooks& hooks);

  [[nodiscard]] pid_t pid() const { return link_.parent(); }
  /// Writes a line when the parent has room for it.
  void say(CallId call, nlohmann::json members);
  /// Writes the last lines, without the event loop.
  void flush() { link_.flush(std::chrono::seconds{1}); }

  void signal_now(int number) const { link_.signal_parent(number); }
  Result<void> start_guard();
  /// Lets the guard send the signal. Replaces the earlier time of this call.
  Result<void> signal_at(CallId call, MonoTime time, int signal);
  void cancel_signal(CallId call);

 private:
  using Order = std::tuple<MonoTime, int, CallId>;  // with the signal
  void remove(CallId call);
  void tell_guard();

  ServeBacklog backlog_;
  ParentLink link_;
  boost::asio::signal_set child_signals_;
  std::map<CallId, Order> by_call_;
  std::set<Order> by_time_;
  std::optional<Order> told_;
  std::unique_ptr<GroupGuard> guard_;
};

}  // namespace konductor::kondctl

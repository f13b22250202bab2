#include "kondctl/holding/parent.hpp"

#include "kondctl/os/signals.hpp"
#include "kube/os/process.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {

// If the parent has already ended, kondctl has a new one, which must not receive the signal.
Result<void> check_parent(std::optional<int> pid, int signal) {
  if (pid && *pid != kube::parent_process())
    return std::unexpected(
        Error{Errc::bad_config,
              fmt::format("--parent-pid is {}, but the parent of kondctl is process {}: either the parent has "
                          "ended, or a script between them must start kondctl with exec",
                          *pid, kube::parent_process())});
  if (pid == 1 && signal == SIGKILL)
    return std::unexpected(
        Error{Errc::bad_config,
              "--signal-parent KILL cannot end process 1, which gets only signals that it handles: name a signal "
              "whose handler exits, or start the program under an init process"});
  return {};
}

Parent::Parent(Session& session, std::optional<int> pid, const Hooks& hooks)
    : link_(session.io.get_executor(), pid.value_or(kube::parent_process()),
            {.read =
                 [hooks](std::string_view bytes) {
                   hooks.read(bytes);
                   if (bytes.empty()) hooks.gone("standard input has ended");
                 },
             .orphaned = [hooks] { hooks.gone("the parent process has ended"); },
             .next = [this] { return backlog_.take(); }}),
      child_signals_(session.io) {
  std::signal(SIGCHLD, SIG_DFL);  // SIG_IGN may be inherited
  catch_signals(child_signals_, std::array{SIGCHLD});
  await_signals(child_signals_, [this, &console = session.console](int) {
    if (guard_ && link_.has_parent() && !guard_->on_sigchld())
      console.error("the guard process has ended, and kondctl cannot start it again");
  });
}

void Parent::say(CallId call, nlohmann::json fields) {
  backlog_.add(call, std::move(fields), kube::mono_now());
  link_.write();
}

Result<void> Parent::start_guard() {
  if (guard_) return {};
  auto started = GroupGuard::start();
  if (!started) return std::unexpected(started.error());
  guard_ = std::move(*started);
  return {};
}

Result<void> Parent::signal_at(CallId call, MonoTime time, int signal) {
  remove(call);
  const SignalDeadline deadline{time, signal, call};
  by_call_[call] = deadline;
  by_time_.insert(deadline);
  if (const auto ok = start_guard(); !ok) return ok;
  arm_guard();
  return {};
}

void Parent::cancel_signal(CallId call) {
  remove(call);
  if (!guard_) return;
  if (!by_time_.empty()) return arm_guard();
  guard_->done();
  guard_.reset();
  armed_.reset();
}

void Parent::remove(CallId call) {
  if (const auto old = by_call_.extract(call)) by_time_.erase(old.mapped());
}

/// `by_time_` must not be empty.
void Parent::arm_guard() {
  if (armed_ == *by_time_.begin()) return;
  armed_ = *by_time_.begin();
  const auto [time, signal, call] = *armed_;
  guard_->kill_at(time);
  guard_->watch_process(pid(), signal);
}

}  // namespace konductor::kondctl

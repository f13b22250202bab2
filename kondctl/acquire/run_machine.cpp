#include "kondctl/acquire/run_machine.hpp"

#include "kondctl/dialogue/deadlines.hpp"
#include "kondctl/dialogue/exit_codes.hpp"

#include <algorithm>
#include <csignal>
#include <utility>

namespace konductor::kondctl {

namespace {

constexpr int lost_code = static_cast<int>(ExitCode::lost);
constexpr Duration hurry_grace = std::chrono::seconds{2};

bool asks_to_end(int number) {
  return number == SIGINT || number == SIGTERM || number == SIGHUP || number == SIGQUIT;
}

}  // namespace

RunStep RunMachine::resume(const RunEvent& event, MonoTime now) {
  now_ = now;
  std::visit([this](const auto& one) { on(one); }, event);
  if (command_runs() && kill_at_ && !killed_) {
    killed_ = now >= *kill_at_;
    if (killed_) step_.actions.emplace_back(SignalCommand{SIGKILL});
    if (!killed_) step_.wake_at = kill_at_;
  }
  return std::exchange(step_, {});
}

void RunMachine::on(const Notice& notice) {
  if (stage_ == Stage::releasing || killed_) return;
  if (stage_ == Stage::waiting && now_ >= notice.times.terminate)
    return on(CommandNotStarted{lost_code, "the command was not started: the claim is lost: its TTL is almost over"});
  guard_at_ = std::max(notice.times.guard, now_);
  step_.actions.emplace_back(TellGuard{guard_at_});
  if (stage_ == Stage::waiting) {
    stage_ = Stage::running;
    step_.actions.emplace_back(StartCommand{});
  }
  if (notice.allows_work()) return;
  kill_at_ = earlier(kill_at_, notice.times.kill);
  if (std::exchange(stage_, Stage::stopping) == Stage::stopping) return;
  step_.errors.push_back("stopping the command: " + notice.message);
  if (now_ >= kill_at_) return;
  step_.actions.emplace_back(SignalCommand{SIGTERM});
  step_.actions.emplace_back(SignalCommand{SIGCONT});  // a suspended command cannot handle SIGTERM
}

void RunMachine::on(const CommandNotStarted& event) {
  if (stage_ == Stage::releasing) return;
  step_.errors.push_back(event.why);
  release({.has_begun = false}, event.code);
}

void RunMachine::on(const CommandEnded& event) {
  if (stage_ == Stage::stopping) return release({}, lost_code);
  if (stage_ != Stage::running) return;
  if (event.signal != SIGKILL || now_ < guard_at_)
    return release({.succeeded = !told_to_end_ && event.code == 0}, event.code);
  // kondctl was suspended.
  step_.errors.emplace_back("the claim is lost: it was not renewed in time, and the guard killed the command");
  release({}, lost_code);
}

// The first SIGINT is only passed on. After the second, the command has a moment to end. The third kills it.
void RunMachine::on(const SignalCame& event) {
  const bool is_repeated = event.number == SIGINT && ++interrupts_ > 1;
  if (is_repeated && stage_ == Stage::releasing) step_.actions.emplace_back(Exit{});
  if (!command_runs()) return;
  step_.actions.emplace_back(SignalCommand{event.number});
  told_to_end_ = told_to_end_ || asks_to_end(event.number);
  if (is_repeated) kill_at_ = earlier(kill_at_, interrupts_ == 2 ? now_ + hurry_grace : now_);
}

void RunMachine::release(WorkEnded end, int code) {
  stage_ = Stage::releasing;
  interrupts_ = 0;
  step_.actions.emplace_back(ReleaseClaim{end, code});
}

}  // namespace konductor::kondctl

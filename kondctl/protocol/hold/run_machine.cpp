#include "kondctl/protocol/hold/run_machine.hpp"

#include "kondctl/protocol/machine/deadlines.hpp"
#include "kondctl/protocol/machine/exit_codes.hpp"

#include <algorithm>
#include <csignal>
#include <fmt/format.h>
#include <functional>
#include <iterator>
#include <map>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr int lost_code = static_cast<int>(ExitCode::lost);
constexpr Duration second_sigint_grace = std::chrono::seconds{2};
// timeout(1) signals its child and then the child's group. Such an echo is no second SIGINT.
constexpr Duration echo_window = std::chrono::milliseconds{15};
constexpr Duration time_to_die = std::chrono::seconds{1};  // after SIGKILL
constexpr Duration note_after = std::chrono::seconds{10};  // then the user is told which leftovers are awaited
// Leftovers are polled: no signal reports that a process has become a daemon, or that a grandchild has ended.
constexpr Duration min_poll = std::chrono::milliseconds{5};
constexpr Duration max_poll = std::chrono::milliseconds{500};

template <class Predicate>
WorkProcesses filter(const WorkProcesses& processes, Predicate is_wanted) {
  WorkProcesses wanted;
  std::copy_if(processes.begin(), processes.end(), std::back_inserter(wanted), is_wanted);
  return wanted;
}

}  // namespace

bool is_termination_signal(int signal) {
  return signal == SIGINT || signal == SIGTERM || signal == SIGHUP || signal == SIGQUIT;
}

RunStep RunMachine::resume(const RunEvent& event, MonoTime now) {
  now_ = now;
  std::visit([this](const auto& alternative) { on(alternative); }, event);
  if (!is_working()) return std::exchange(step_, {});
  if (kill_at_ && !killed_at_ && now >= *kill_at_) {
    killed_at_ = list_at_ = now;
    step_.actions.emplace_back(SignalCommand{SIGKILL});
    if (stage_ == Stage::running) step_.errors.emplace_back("killing the command: kondctl has got SIGINT again");
    report_killed(leftovers_);
  }
  step_.lists_processes = list_at_ && now >= *list_at_;
  if (step_.lists_processes) list_at_ = now + max_poll;
  step_.wake_at = killed_at_ ? list_at_ : earlier(kill_at_, list_at_);
  return std::exchange(step_, {});
}

/// Starts the command at the first notice, and sends SIGTERM at the first notice that forbids work.
void RunMachine::on(const HoldNotice& notice) {
  claims_end_at_ = notice.ends_at;
  const bool is_already_killed = killed_at_ && stage_ == Stage::stopping;
  if (stage_ == Stage::releasing || (is_already_killed && !notice.allows_work())) return;
  if (stage_ == Stage::waiting && now_ >= notice.times.terminate)
    return on(CommandNotStarted{lost_code, "the command was not started: the claim is lost: its TTL is almost over"});
  guard_at_ = std::max(notice.times.guard, now_);
  step_.actions.emplace_back(SetGuardDeadline{guard_at_});
  if (stage_ == Stage::waiting) {
    stage_ = Stage::running;
    step_.actions.emplace_back(StartCommand{});
  }
  if (notice.allows_work()) return;
  kill_at_ = earlier(kill_at_, notice.times.kill);
  if (std::exchange(stage_, Stage::stopping) == Stage::stopping) return;
  step_.errors.push_back("stopping the command: " + notice.message);
  if (now_ >= kill_at_) return;  // too late for SIGTERM: resume() sends SIGKILL
  if (first_end_) {              // only leftovers remain, which are stopped after the next listing
    list_at_ = now_;
    return;
  }
  if (!has_sigterm_) {
    step_.actions.emplace_back(SignalCommand{SIGTERM, settings_.single_child});
    is_group_stopping_ = !settings_.single_child;
  }
  step_.actions.emplace_back(SignalCommand{SIGCONT});  // a suspended command cannot handle SIGTERM
}

void RunMachine::on(const CommandNotStarted& event) {
  if (stage_ == Stage::releasing) return;
  step_.errors.push_back(event.why);
  release({.has_begun = false}, event.code);
}

void RunMachine::on(const CommandEnded& event) {
  if (!is_working()) return;
  first_end_ = {event.code, now_};
  if (event.leftovers.empty()) return finish(/*may_be_killed_by_guard=*/event.signal == SIGKILL);
  if (!signalled_.empty()) step_.actions.emplace_back(SignalCommand{SIGCONT});  // a suspended leftover could never end
  on(ProcessesListed{event.leftovers});
}

void RunMachine::on(const ProcessesListed& event) {
  if (!is_working() || !(first_end_ || killed_at_)) return;
  if (first_end_ && event.processes.empty()) return finish(/*may_be_killed_by_guard=*/true);
  const MonoTime since = killed_at_ ? *killed_at_ : first_end_->time;  // the pause between listings grows with this age
  list_at_ = now_ + std::clamp(std::chrono::duration_cast<Duration>(now_ - since) / 4, min_poll, max_poll);
  if (killed_at_) return kill_all(event.processes);
  leftovers_ = event.processes;
  stop_strays(await_leftovers(leftovers_));
}

// The first SIGINT is only forwarded. After the second, the work has second_sigint_grace to end. The third kills it.
void RunMachine::on(const SignalReceived& event) {
  const bool is_interrupt = event.number == SIGINT && !event.is_from_terminal;
  if (is_interrupt && now_ < std::exchange(interrupted_at_, now_) + echo_window) return;
  const bool is_repeated = is_interrupt && ++interrupts_ > 1;
  if (is_repeated && stage_ == Stage::releasing) step_.actions.emplace_back(Exit{exit_code_});
  if (!is_working()) return;
  if (first_end_) {
    pass_to_leftovers(event);
  } else {
    pass_to_command(event);
  }
  if (is_repeated) kill_at_ = earlier(kill_at_, interrupts_ == 2 ? now_ + second_sigint_grace : now_);
}

void RunMachine::pass_to_command(const SignalReceived& event) {
  was_told_to_end_ = was_told_to_end_ || is_termination_signal(event.number);
  has_sigterm_ = has_sigterm_ || event.number == SIGTERM;
  if (!event.is_from_terminal) {
    step_.actions.emplace_back(SignalCommand{event.number, settings_.single_child});
    report_denied(event.processes);
    if (settings_.single_child) return;
  }
  for (const WorkProcess& process : event.processes)
    if (process.is_in_command_group) remember_signal(process, event.number);
}

void RunMachine::pass_to_leftovers(const SignalReceived& event) {
  WorkProcesses recipients = signal_recipients(event.processes);
  if (event.number == SIGTERM)
    std::erase_if(recipients, [this](const WorkProcess& process) { return terminated_.contains(process.pid); });
  if (!event.is_from_terminal) send_signal(recipients, event.number, /*message_format=*/{});
  for (const WorkProcess& process : recipients) remember_signal(process, event.number);
  const WorkProcesses readers = filter(recipients, [this](const WorkProcess& process) {
    return process.may_signal && (process.input != 0 || readers_.contains(process.pid));
  });
  if (readers.empty() || std::exchange(was_told_to_end_, true)) return;
  step_.errors.push_back("the command's output may be incomplete: the signal stops its reader, " + describe(readers));
}

// SIGHUP and SIGQUIT may not end a process: servers reload at SIGHUP, and Java dumps its threads at SIGQUIT.
void RunMachine::remember_signal(const WorkProcess& process, int number) {
  const bool terminates = number == SIGTERM || (number == SIGINT && !process.ignores_interrupt);
  if (terminates && process.may_signal) signalled_.insert(process.pid);
}

// Returns the strays: the leftovers that are not worth waiting for. After a while, tells the user about the others.
WorkProcesses RunMachine::await_leftovers(const WorkProcesses& leftovers) {
  std::map<int, const WorkProcess*> awaited;
  WorkProcesses strays;
  WorkProcesses readers;
  WorkProcesses signalled;
  for (const WorkProcess& process : leftovers) {
    if (process.input != 0) readers_.insert(process.pid);
    const auto parent = awaited.find(process.parent);
    // A child that feeds its parent is not awaited: in `while read ...; done < <(tail -f log)`, neither would ever end.
    const bool is_awaited_with_parent =
        parent != awaited.end() && (process.output == 0 || process.output != parent->second->input);
    if (signalled_.contains(process.pid) || (is_group_stopping_ && process.is_in_command_group && process.may_signal)) {
      signalled.push_back(process);
    } else if (readers_.contains(process.pid) && stage_ == Stage::running && !terminated_.contains(process.pid)) {
      readers.push_back(process);
    } else if (!is_awaited_with_parent) {
      strays.push_back(process);
      continue;
    }
    awaited[process.pid] = &process;
  }
  if (awaited.empty() || now_ < first_end_->time + note_after || std::exchange(has_noted_wait_, true)) return strays;
  if (!readers.empty()) {
    step_.notes.push_back(
        fmt::format("the claim stays held while the command's output is read by {}; to have a background process "
                    "stopped instead, start it with </dev/null",
                    describe(readers)));
  }
  if (!signalled.empty())
    step_.notes.push_back("the claim stays held, because the signal has not yet ended " + describe(signalled));
  return strays;
}

/// Sends SIGTERM to the strays after leftover_grace, and SIGKILL after stop_grace.
void RunMachine::stop_strays(const WorkProcesses& strays) {
  if (std::ranges::none_of(strays, &WorkProcess::may_signal)) kill_strays_at_.reset();
  if (strays.empty()) return terminate_strays_at_.reset();
  if (!terminate_strays_at_) terminate_strays_at_ = now_ + settings_.leftover_grace;
  if (stage_ == Stage::running && now_ < *terminate_strays_at_) {
    list_at_ = earlier(list_at_, terminate_strays_at_);
    return;
  }
  // The children of a terminated process are part of its clean-up, and get no SIGTERM.
  std::set<int> ending;
  const WorkProcesses not_yet_signalled = filter(strays, [&](const WorkProcess& process) {
    if (!terminated_.contains(process.pid) && !ending.contains(process.parent)) return true;
    ending.insert(process.pid);
    return false;
  });
  const WorkProcesses recipients = signal_recipients(not_yet_signalled);
  send_signal(recipients, SIGTERM,
              stage_ == Stage::running
                  ? "stopping {}, which outlived the command; wait for background work in the command, "
                    "or raise --leftover-grace"
                  : "stopping {} of the command");
  for (const WorkProcess& process : recipients) {
    if (process.may_signal) terminated_.insert(process.pid);
    was_told_to_end_ = was_told_to_end_ || process.pid < 0;  // a whole group, which may contain a reader
  }
  if (std::ranges::none_of(strays, &WorkProcess::may_signal)) return;
  if (!kill_strays_at_) kill_strays_at_ = now_ + settings_.stop_grace;
  if (now_ < *kill_strays_at_) {
    list_at_ = earlier(list_at_, kill_strays_at_);
    return;
  }
  send_signal(filter(strays, [this](const WorkProcess& process) { return killed_.insert(process.pid).second; }),
              SIGKILL, "killing {}: --stop-grace has passed since SIGTERM");
}

void RunMachine::kill_all(const WorkProcesses& processes) {
  // Kill whole groups, so that no process escapes by a fork.
  std::set<int> groups;
  for (const WorkProcess& process : processes)
    if (process.may_signal && groups.insert(process.group).second)
      step_.actions.emplace_back(SignalProcess{-process.group, SIGKILL});
  report_killed(filter(processes, std::not_fn(&WorkProcess::is_in_command_group)));
  // Wait for the survivors while the claims last. After that, exit and leave them to the user.
  if (stage_ == Stage::running || now_ < claims_end_at_) return report_denied(processes);
  if (processes.empty() || now_ < *killed_at_ + time_to_die) return;
  const bool is_denied = !std::ranges::all_of(processes, &WorkProcess::may_signal);
  step_.errors.push_back(
      fmt::format("the work continues without the claim in {}: {}; stop it yourself", describe(processes),
                  is_denied ? "kondctl has no permission to signal it" : "SIGKILL has not ended it"));
  stage_ = Stage::releasing;
  step_.actions.emplace_back(Exit{lost_code});
}

// `message_format` is a message in which {} stands for the processes, or is empty.
void RunMachine::send_signal(const WorkProcesses& processes, int number, std::string_view message_format) {
  const WorkProcesses permitted = filter(processes, std::mem_fn(&WorkProcess::may_signal));
  for (const WorkProcess& process : permitted) {
    step_.actions.emplace_back(SignalProcess{process.pid, number});
    if (number != SIGKILL) step_.actions.emplace_back(SignalProcess{process.pid, SIGCONT});
  }
  if (!permitted.empty() && !message_format.empty())
    step_.errors.push_back(fmt::format(fmt::runtime(message_format), describe(permitted)));
  report_denied(processes);
}

void RunMachine::report_killed(const WorkProcesses& processes) {
  const WorkProcesses killed = filter(processes, [this](const WorkProcess& process) {
    return process.may_signal && killed_.insert(process.pid).second;
  });
  if (!killed.empty()) step_.errors.push_back(fmt::format("killing {} of the command", describe(killed)));
}

void RunMachine::report_denied(const WorkProcesses& processes) {
  const WorkProcesses denied = filter(processes, [this](const WorkProcess& process) {
    return !process.may_signal && reported_denied_.insert(process.pid).second;
  });
  if (denied.empty()) return;
  step_.errors.push_back(
      fmt::format("kondctl has no permission to signal {}, so it keeps the claim while that work continues; run "
                  "kondctl as the same user as the work",
                  describe(denied)));
}

void RunMachine::finish(bool may_be_killed_by_guard) {
  if (stage_ == Stage::stopping) return release({}, lost_code);
  if (!may_be_killed_by_guard || now_ < guard_at_)
    return release({.succeeded = !was_told_to_end_ && first_end_->code == 0}, first_end_->code);
  // The guard's deadline has passed without a notice, so kondctl itself was suspended.
  step_.errors.emplace_back("the claim is lost: it was not renewed in time, and the guard killed the command");
  release({}, lost_code);
}

void RunMachine::release(WorkEnded end, int code) {
  stage_ = Stage::releasing;
  interrupts_ = 0;
  exit_code_ = code;
  step_.actions.emplace_back(ReleaseClaim{end, code});
}

}  // namespace konductor::kondctl

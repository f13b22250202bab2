#include "kondctl/protocol/hold/run_machine.hpp"

#include "kondctl/protocol/machine/deadlines.hpp"
#include "kondctl/protocol/machine/exit_codes.hpp"

#include <algorithm>
#include <csignal>
#include <fmt/format.h>
#include <functional>
#include <utility>

// The machine stops processes for three separate reasons:
// 1. A HoldNotice or StopRequested forbids work. The command gets SIGTERM, and resume() sends SIGKILL at `kill_at_`.
// 2. The user sends a signal, which is passed on. A repeated SIGINT sets `kill_at_` too.
// 3. The first process has exited, and handle_leftovers() treats each leftover by its role, with its own deadlines.

namespace konductor::kondctl {
namespace {

constexpr int lost_code = static_cast<int>(ExitCode::lost);
constexpr Duration second_sigint_grace = std::chrono::seconds{2};
// timeout(1) signals its child and then the child's group, so kondctl gets one SIGINT twice. A SIGINT within this time
// after the previous SIGINT is such an echo, and is ignored.
constexpr Duration echo_window = std::chrono::milliseconds{15};
constexpr Duration time_to_die = std::chrono::seconds{1};  // after SIGKILL
constexpr Duration note_after = std::chrono::seconds{10};  // then the user is told which leftovers are awaited
// Leftovers are polled: no signal reports that a process has become a daemon, or that a grandchild has ended.
constexpr Duration min_poll = std::chrono::milliseconds{5};
constexpr Duration max_poll = std::chrono::milliseconds{500};

WorkProcesses with_role(const WorkProcesses& leftovers, const RolesByPid& roles, LeftoverRole role) {
  return filter(leftovers, [&](const WorkProcess& process) { return roles.at(process.pid) == role; });
}

bool has_hidden_pipes(const WorkProcess& process) {
  return process.pipes && process.pipes->are_hidden;
}

}  // namespace

bool is_termination_signal(int signal) {
  return signal == SIGINT || signal == SIGTERM || signal == SIGHUP || signal == SIGQUIT;
}

RunStep RunMachine::resume(const RunEvent& event, MonoTime now) {
  now_ = now;
  std::visit([this](const auto& alternative) { on(alternative); }, event);
  if (!is_working() && stage_ != Stage::lingering) return std::exchange(step_, {});
  // In the stage `running`, only a repeated SIGINT can have set `kill_at_`.
  if (is_working() && kill_at_ && !killed_at_ && now >= *kill_at_) {
    killed_at_ = now;
    list_at_ = now;
    step_.actions.emplace_back(SignalCommand{SIGKILL});
    if (stage_ == Stage::running) step_.errors.emplace_back("killing the command: kondctl has got SIGINT again");
    if (first_end_) report_killed(listed_.work);
  }
  if (list_at_ && now >= *list_at_) {
    step_.lists_processes = true;
    list_at_ = now + max_poll;
  }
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
  if (!notice.allows_work()) stop(notice.message, notice.times.kill);
}

void RunMachine::on(const StopRequested& event) {
  if (stage_ == Stage::waiting) return on(CommandNotStarted{lost_code, "the command was not started: " + event.why});
  if (is_working()) stop(event.why, now_ + settings_.stop_grace);
}

void RunMachine::stop(const std::string& why, MonoTime kill_at) {
  kill_at_ = earlier(kill_at_, kill_at);
  if (stage_ == Stage::stopping) return;
  stage_ = Stage::stopping;
  step_.errors.push_back("stopping the command: " + why);
  if (now_ >= kill_at_) return;  // too late for SIGTERM: resume() sends SIGKILL
  if (first_end_) {              // only leftovers remain, which are stopped after the next listing
    list_at_ = now_;
    return;
  }
  // A listing can recognize a step (see WorkScope) only while its parent lives.
  step_.lists_processes = true;
  if (!has_sigterm_) {
    step_.actions.emplace_back(SignalCommand{SIGTERM, settings_.single_child});
    is_group_stopping_ = !settings_.single_child;
  }
  step_.actions.emplace_back(SignalCommand{SIGCONT});  // a suspended command cannot handle SIGTERM
}

void RunMachine::on(const CommandNotStarted& event) {
  if (stage_ == Stage::releasing) return;
  step_.errors.push_back(event.why);
  const bool cannot_run = event.code != lost_code;
  release({.result = cannot_run ? core::WorkResult::failed : core::WorkResult::unknown, .has_begun = false},
          event.code);
}

void RunMachine::on(const CommandEnded& event) {
  if (!is_working()) return;
  first_end_ = {event.code, now_};
  listed_ = scope_.sort(event.leftovers);
  if (listed_.work.empty()) return finish(/*may_be_killed_by_guard=*/event.signal == SIGKILL);
  if (has_signalled_work_) step_.actions.emplace_back(SignalCommand{SIGCONT});  // a suspended leftover could never end
  handle_listing();
}

void RunMachine::on(const ProcessesListed& event) {
  listed_ = scope_.sort(event.processes);
  if (stage_ == Stage::lingering) return linger();
  if (is_working()) handle_listing();
}

void RunMachine::handle_listing() {
  if (stage_ == Stage::stopping || killed_at_) scope_.keep_sessions(listed_.work);
  // While the first process lives and has not been killed, there are no leftovers to handle.
  if (!first_end_ && !killed_at_) return;
  if (first_end_ && listed_.work.empty()) return finish(/*may_be_killed_by_guard=*/true);
  const MonoTime since = killed_at_ ? *killed_at_ : first_end_->time;  // the pause between listings grows with this age
  list_at_ = now_ + std::clamp(std::chrono::duration_cast<Duration>(now_ - since) / 4, min_poll, max_poll);
  if (killed_at_) return kill_all(listed_.work);
  if (stage_ == Stage::stopping) return stop_all_leftovers();
  handle_leftovers();
}

void RunMachine::on(const ChildExited& /*event*/) {
  if (first_end_) list_at_ = now_;  // it may have been the last leftover
}

// The first SIGINT is only forwarded. After the second, the work has second_sigint_grace to end. The third kills it.
void RunMachine::on(const SignalReceived& event) {
  // A Ctrl-C that the terminal has sent directly to the command is not counted.
  const bool is_interrupt = event.number == SIGINT && !event.is_from_terminal;
  if (is_interrupt) {
    const bool is_echo = now_ < interrupted_at_ + echo_window;
    interrupted_at_ = now_;
    if (is_echo) return;
    ++interrupts_;
  }
  const bool is_repeated = is_interrupt && interrupts_ > 1;
  if (is_repeated && stage_ == Stage::releasing) step_.actions.emplace_back(Exit{exit_code_});
  if (!is_working()) {
    was_told_to_end_ = was_told_to_end_ || is_termination_signal(event.number);  // so kondctl does not linger
    if (stage_ == Stage::lingering) linger();
    return;
  }
  const WorkProcesses work = scope_.sort(event.processes).work;
  scope_.keep_sessions(work);
  if (first_end_) {
    pass_to_leftovers(event, work);
  } else {
    pass_to_command(event, work);
  }
  if (is_repeated) kill_at_ = earlier(kill_at_, interrupts_ == 2 ? now_ + second_sigint_grace : now_);
}

void RunMachine::pass_to_command(const SignalReceived& event, const WorkProcesses& work) {
  was_told_to_end_ = was_told_to_end_ || is_termination_signal(event.number);
  has_sigterm_ = has_sigterm_ || event.number == SIGTERM;
  roles_.on_command_stopped(work);
  if (!event.is_from_terminal) {
    step_.actions.emplace_back(SignalCommand{event.number, settings_.single_child});
    report_denied(work);
    if (settings_.single_child) return;
  }
  for (const WorkProcess& process : work)
    if (process.is_in_command_group) remember_signal(process, event.number);
}

void RunMachine::pass_to_leftovers(const SignalReceived& event, const WorkProcesses& work) {
  WorkProcesses recipients = signal_recipients(work);
  if (event.number == SIGTERM)
    std::erase_if(recipients, [this](const WorkProcess& process) { return terminated_.contains(process.pid); });
  if (!event.is_from_terminal) send_signal(recipients, event.number);
  for (const WorkProcess& process : recipients) remember_signal(process, event.number);
  // If the signal stops a reader, the run is no success. Until the pipes have been read, any process may be a reader.
  const WorkProcesses readers = filter(recipients, [this](const WorkProcess& process) {
    return process.may_signal && (!inspected_at_ || roles_.has_read_pipe(process.pid));
  });
  if (readers.empty() || was_told_to_end_) return;
  was_told_to_end_ = true;
  step_.errors.push_back("the command's output may be incomplete: the signal stops its reader, " + describe(readers));
}

// SIGHUP and SIGQUIT may not end a process: servers reload at SIGHUP, and Java dumps its threads at SIGQUIT.
void RunMachine::remember_signal(const WorkProcess& process, int number) {
  const bool terminates = number == SIGTERM || (number == SIGINT && !process.ignores_interrupt);
  if (!terminates || !process.may_signal) return;
  roles_.fix(process.pid, LeftoverRole::signalled);
  has_signalled_work_ = true;
}

/// Treats each leftover as its role demands, while the claims are held.
void RunMachine::handle_leftovers() {
  // The roles depend on the pipes, so wait for a listing that has them. If none comes, a mount may hang. The machine
  // then continues with what it knows, and awaits each unknown process as a reader.
  if (std::ranges::any_of(listed_.work, [](const WorkProcess& process) { return process.pipes.has_value(); })) {
    inspected_at_ = now_;
  } else if (now_ < inspected_at_.value_or(first_end_->time) + note_after) {
    return;
  }
  const RolesByPid roles = roles_.assign(listed_);
  const WorkProcesses readers = with_role(listed_.work, roles, LeftoverRole::reader);
  const WorkProcesses survivors = with_role(listed_.work, roles, LeftoverRole::survivor);
  const WorkProcesses signalled = with_role(listed_.work, roles, LeftoverRole::signalled);
  if (!survivors.empty()) let_go_after_grace(survivors);
  stop_strays(with_role(listed_.work, roles, LeftoverRole::stray));
  if (is_reader_grace_over()) {
    stop_readers(readers);
    note_wait({}, signalled);
  } else {
    if (settings_.reader_grace) list_again_by(first_end_->time + *settings_.reader_grace);
    note_wait(readers, signalled);
  }
}

/// Sends SIGTERM at once to each leftover that has not got it yet, because the claim is ending.
void RunMachine::stop_all_leftovers() {
  // The members of the command's group may have got SIGTERM together with the command.
  for (const WorkProcess& process : listed_.work)
    if (is_group_stopping_ && process.is_in_command_group && process.may_signal)
      roles_.fix(process.pid, LeftoverRole::signalled);
  const RolesByPid roles = roles_.assign(listed_);
  const WorkProcesses others = filter(
      listed_.work, [&](const WorkProcess& process) { return roles.at(process.pid) != LeftoverRole::signalled; });
  if (const WorkProcesses stopped = terminate(others, LeftoverRole::stray); !stopped.empty())
    step_.errors.push_back(fmt::format("stopping {} of the command", describe(stopped)));
  kill_after_grace(others, kill_strays_at_);
  note_wait({}, with_role(listed_.work, roles, LeftoverRole::signalled));
}

void RunMachine::let_go_after_grace(const WorkProcesses& survivors) {
  const MonoTime deadline = first_end_->time + settings_.leftover_grace;
  if (now_ < deadline) return list_again_by(deadline);
  scope_.let_go(survivors);
  list_at_ = now_;  // the next listing shows whether any work is left
  if (settings_.holds_nothing) return;
  step_.notes.push_back(
      fmt::format("the command has left {} running; such a process may wait for input for ever, so it continues "
                  "without the claim; if it must finish under the claim, wait for it in the command, or raise "
                  "--leftover-grace",
                  describe(survivors)));
}

/// Tells the user once why the claims are still held.
void RunMachine::note_wait(const WorkProcesses& readers, const WorkProcesses& signalled) {
  if (has_noted_wait_ || now_ < first_end_->time + note_after || (readers.empty() && signalled.empty())) return;
  has_noted_wait_ = true;
  const WorkProcesses known_readers =
      filter(readers, [this](const WorkProcess& process) { return roles_.has_read_pipe(process.pid); });
  if (!known_readers.empty()) {
    step_.notes.push_back(
        fmt::format("the claim stays held while the command's output is read by {}; --reader-grace limits this wait, "
                    "and a server that you start with `setsid -f` is not awaited",
                    describe(known_readers)));
  } else if (!readers.empty()) {
    step_.notes.push_back(
        fmt::format("the claim stays held for {}, because kondctl cannot read the open files: a mount may not be "
                    "answering; --reader-grace limits this wait",
                    describe(readers)));
  }
  if (!signalled.empty())
    step_.notes.push_back("the claim stays held, because the signal has not yet ended " + describe(signalled));
}

/// Sends SIGTERM to the strays after leftover_grace, and SIGKILL after stop_grace.
void RunMachine::stop_strays(const WorkProcesses& strays) {
  if (strays.empty()) {
    terminate_strays_at_.reset();
    kill_strays_at_.reset();
    return;
  }
  if (!terminate_strays_at_) terminate_strays_at_ = now_ + settings_.leftover_grace;
  if (now_ < *terminate_strays_at_) return list_again_by(*terminate_strays_at_);
  WorkProcesses stopped = terminate(strays, LeftoverRole::stray);
  // The rest only chooses the message: for steps of a command that was told to end, for ordinary strays, and for strays
  // whose descriptors kondctl may not read, which may therefore be readers.
  const auto is_step = [this](const WorkProcess& process) { return was_told_to_end_ && process.session != 0; };
  if (const WorkProcesses steps = filter(stopped, is_step); !steps.empty())
    step_.errors.push_back(fmt::format("stopping {} of the command", describe(steps)));
  std::erase_if(stopped, is_step);
  if (const WorkProcesses inspected = filter(stopped, std::not_fn(has_hidden_pipes)); !inspected.empty()) {
    step_.errors.push_back(fmt::format(
        "stopping {}, which outlived the command; wait for background work in the command, or raise --leftover-grace",
        describe(inspected)));
  }
  if (const WorkProcesses hidden = filter(stopped, has_hidden_pipes); !hidden.empty()) {
    step_.errors.push_back(
        fmt::format("stopping {}, which outlived the command; kondctl could not inspect its open files, so the "
                    "command's output may be incomplete; --leftover-grace gives it more time",
                    describe(hidden)));
  }
  kill_after_grace(strays, kill_strays_at_);
}

void RunMachine::stop_readers(const WorkProcesses& readers) {
  if (const WorkProcesses stopped = terminate(readers, LeftoverRole::reader); !stopped.empty()) {
    has_stopped_reader_ = true;
    step_.errors.push_back(
        fmt::format("stopping {}, because --reader-grace has passed since the command exited; the command's output "
                    "may be incomplete, so the run counts as failed",
                    describe(stopped)));
  }
  kill_after_grace(readers, kill_readers_at_);
}

/// Sends SIGTERM once to each of these leftovers, which keep `role` from then on. Returns those that got it now.
WorkProcesses RunMachine::terminate(const WorkProcesses& processes, LeftoverRole role) {
  scope_.keep_sessions(processes);
  // The children of a terminated process are part of its clean-up, and get no SIGTERM.
  std::set<int> ending;
  const WorkProcesses not_yet_signalled = filter(processes, [&](const WorkProcess& process) {
    if (!terminated_.contains(process.pid) && !ending.contains(process.parent)) return true;
    ending.insert(process.pid);
    return false;
  });
  WorkProcesses stopped = send_signal(signal_recipients(not_yet_signalled), SIGTERM);
  for (const WorkProcess& process : stopped) {
    terminated_.insert(process.pid);
    roles_.fix(process.pid, role);
    was_told_to_end_ = was_told_to_end_ || process.pid < 0;  // a whole group, which may contain a reader
  }
  return stopped;
}

/// Sends SIGKILL to processes that terminate() was given stop_grace ago. The first call sets `deadline`.
void RunMachine::kill_after_grace(const WorkProcesses& processes, std::optional<MonoTime>& deadline) {
  if (std::ranges::none_of(processes, &WorkProcess::may_signal)) return deadline.reset();
  if (!deadline) deadline = now_ + settings_.stop_grace;
  if (now_ < *deadline) return list_again_by(*deadline);
  const WorkProcesses not_yet_killed =
      filter(processes, [this](const WorkProcess& process) { return killed_.insert(process.pid).second; });
  if (const WorkProcesses killed = send_signal(not_yet_killed, SIGKILL); !killed.empty())
    step_.errors.push_back(fmt::format("killing {}: --stop-grace has passed since SIGTERM", describe(killed)));
}

void RunMachine::kill_all(const WorkProcesses& processes) {
  // Kill whole groups, so that no process escapes by a fork.
  std::set<int> groups;
  for (const WorkProcess& process : processes)
    if (process.may_signal && groups.insert(process.group).second)
      step_.actions.emplace_back(SignalProcess{-process.group, SIGKILL});
  report_killed(filter(processes, std::not_fn(&WorkProcess::is_in_command_group)));
  // Wait for the processes that still live, while the claims last. After that, exit and leave them to the user.
  if (stage_ == Stage::running || now_ < claims_end_at_) return report_denied(processes);
  if (processes.empty() || now_ < *killed_at_ + time_to_die) return;
  const bool is_denied = !std::ranges::all_of(processes, &WorkProcess::may_signal);
  step_.errors.push_back(
      fmt::format("the work continues without the claim in {}: {}; stop it yourself", describe(processes),
                  is_denied ? "kondctl has no permission to signal it" : "SIGKILL has not ended it"));
  stage_ = Stage::releasing;
  step_.actions.emplace_back(Exit{lost_code});
}

/// Returns the processes that get the signal. The user is told about the others.
WorkProcesses RunMachine::send_signal(const WorkProcesses& processes, int number) {
  WorkProcesses permitted = filter(processes, std::mem_fn(&WorkProcess::may_signal));
  for (const WorkProcess& process : permitted) {
    step_.actions.emplace_back(SignalProcess{process.pid, number});
    // A suspended process handles the signal only after SIGCONT.
    if (number != SIGKILL) step_.actions.emplace_back(SignalProcess{process.pid, SIGCONT});
  }
  report_denied(processes);
  return permitted;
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

/// Releases the claims after the last process of the work has ended, and chooses the exit code.
/// `may_be_killed_by_guard` is false if the way in which the work ended rules out the SIGKILL of the watchdog process.
void RunMachine::finish(bool may_be_killed_by_guard) {
  if (!settings_.holds_nothing && !settings_.is_init) {
    for (const WorkProcess& daemon : roots_of(listed_.daemons))
      step_.notes.push_back(
          fmt::format("the command has left {} running, which continues without the claim; if it "
                      "needs one, start it with its own `run`",
                      describe({&daemon, 1})));
  }
  if (stage_ == Stage::stopping) return release({}, lost_code);
  if (may_be_killed_by_guard && now_ >= guard_at_) {
    // The guard's deadline has passed without a notice, so kondctl itself was suspended.
    step_.errors.emplace_back("the claim is lost: it was not renewed in time, and the guard killed the command");
    return release({}, lost_code);
  }
  const bool has_lost_output = has_stopped_reader_ && first_end_->code == 0;
  const int code = has_lost_output ? static_cast<int>(ExitCode::failed) : first_end_->code;
  if (was_told_to_end_) return release({}, code);
  release({.result = code == 0 ? core::WorkResult::succeeded : core::WorkResult::failed}, code);
}

void RunMachine::release(WorkEnded end, int code) {
  stage_ = Stage::releasing;
  interrupts_ = 0;  // it takes two new SIGINTs to abandon the release
  exit_code_ = code;
  step_.actions.emplace_back(ReleaseClaim{end, code});
}

// A survivor may be an upload. If kondctl's exit would kill it, kondctl stays, although it holds nothing any more.
void RunMachine::on(const ClaimsReleased& /*event*/) {
  if (!settings_.is_init || listed_.survivors.empty() || was_told_to_end_ || kill_at_) return;
  stage_ = Stage::lingering;
  step_.notes.push_back(
      fmt::format("kondctl is process 1, and its exit would kill {}, so it waits without the claim; --reader-grace "
                  "limits this wait",
                  describe(listed_.survivors)));
  linger();
}

/// Keeps kondctl alive while processes remain that its exit would kill. In the stage `releasing`, resume() returns no
/// `wake_at`, so the change to that stage lets kondctl exit.
void RunMachine::linger() {
  list_at_ = now_ + max_poll;
  // A child of a survivor is listed as work once its parent has exited.
  WorkProcesses remaining = listed_.survivors;
  remaining.append_range(listed_.work);
  if (!remaining.empty() && !is_reader_grace_over() && !was_told_to_end_) return;
  stage_ = Stage::releasing;
  if (!remaining.empty())
    step_.errors.push_back(
        fmt::format("the exit of kondctl kills {}; the command's output may be incomplete", describe(remaining)));
}

void RunMachine::list_again_by(MonoTime deadline) {
  list_at_ = earlier(list_at_, deadline);
}

bool RunMachine::is_reader_grace_over() const {
  return settings_.reader_grace && first_end_ && now_ >= first_end_->time + *settings_.reader_grace;
}

}  // namespace konductor::kondctl

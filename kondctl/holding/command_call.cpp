#include "kondctl/holding/command_call.hpp"

#include "kondctl/os/program.hpp"
#include "kondctl/os/signals.hpp"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <string>
#include <thread>
#include <utility>
#include <vector>

// Events reach the RunMachine (`run_`) from three sources: the notices about the claims, the passing of time, and
// signals. resume_run() passes each event on, and executes the machine's actions.

namespace konductor::kondctl {
namespace {

/// With --on-close stop, kondctl must find all processes of the command, as it does for a held claim.
bool holds_nothing(const ActionOptions& options) {
  if (options.claim.holding.stops_at_closing) return false;
  return options.kind->consumes() && std::ranges::all_of(options.with, holds_nothing);
}

RunSettings settings_of(const ActionOptions& options) {
  const HoldingOptions& holding = options.claim.holding;
  const RunSettings defaults;
  return {.stop_grace = holding.stop_grace.value_or(defaults.stop_grace),
          .leftover_grace = holding.leftover_grace.value_or(defaults.leftover_grace),
          .reader_grace = holding.reader_grace,
          .single_child = holding.single_child,
          .holds_nothing = holds_nothing(options),
          .is_init = is_init_process()};
}

}  // namespace

CommandCall::CommandCall(Session& session, ClaimPlan plan, std::unique_ptr<GroupGuard> guard)
    : ClaimCall(session, std::move(plan)),
      guard_(std::move(guard)),
      terminal_requests_(session.io),
      run_(settings_of(session.options)) {
  // kondctl needs these two signals even if its parent has made it ignore them. For the command they stay ignored.
  for (const int number : {SIGCHLD, SIGCONT}) std::signal(number, SIG_DFL);
}

void CommandCall::outlive_survivors() {
  std::optional<MonoTime> wake_at = resume_run(ClaimsReleased{});
  while (wake_at) {
    const int number = wait_for_termination_signal(std::max(*wake_at - kube::mono_now(), Duration{0}));
    wake_at = number == 0 ? resume_run(Woken{}) : resume_run(SignalReceived{number});
  }
}

void CommandCall::pass_on_interrupt() {
  // A shell aborts its script only if its child has died of SIGINT. kondctl dies of SIGINT at its exit, unless
  // `command_exited` is set.
  if ((is_interrupted_ || has_missed_interrupt_) && code() == ExitCode::interrupted) session().command_exited = false;
  if (!has_missed_interrupt_) return;
  std::signal(SIGINT, SIG_IGN);
  kill(0, SIGINT);  // to kondctl's process group, which includes the calling script
  // GNU make fails with "wait: No child processes" if the signal and the end of its child come together.
  std::this_thread::sleep_for(std::chrono::milliseconds{100});
}

std::optional<MonoTime> CommandCall::resume_run(const RunEvent& event) {
  std::vector<RunStep> steps{run_.resume(event, kube::mono_now())};
  // A step can ask for a listing of the processes. The listing is the next event, whose step can ask again.
  while (true) {
    // The order matters. A signal can kill a parent, so the tree is read before the actions. Open files can be slow to
    // read, so the pipes are read after the actions.
    const bool lists_processes = steps.back().lists_processes;
    WorkProcesses processes = lists_processes ? list_processes() : WorkProcesses{};
    for (const RunAction& action : steps.back().actions) execute(action);
    if (!lists_processes) break;
    if (run_.needs_pipes()) inspector_.add_pipes(processes);
    steps.push_back(run_.resume(ProcessesListed{std::move(processes)}, kube::mono_now()));
  }
  // Messages come last, because a write to stderr can block.
  for (const RunStep& step : steps) {
    for (const std::string& message : step.errors) session().console.error(message);
    for (const std::string& message : step.notes) session().console.note(message);
  }
  return steps.back().wake_at;
}

void CommandCall::execute(const RunAction& action) {
  if (std::holds_alternative<StartCommand>(action)) start_command();
  if (const auto* order = std::get_if<SetGuardDeadline>(&action)) guard_->kill_at(order->kill_at);
  if (const auto* order = std::get_if<SignalCommand>(&action)) command_.signal(order->number, order->only_first);
  if (const auto* order = std::get_if<SignalProcess>(&action)) kill(order->pid, order->number);
  if (const auto* order = std::get_if<ReleaseClaim>(&action)) end_work(*order);
  if (const auto* order = std::get_if<Exit>(&action)) {
    command_.foreground().take_back();
    end(static_cast<ExitCode>(order->code));
  }
}

void CommandCall::start_command() {
  // claims().granted() is in the order of acquisition, whereas granted() begins with the main claim.
  auto variables = grant_variables(claims().granted(), granted().front(), session().ns());
  if (!holds_nothing(session().options)) variables.push_back(guard_->variable());
  tree_.adopt_orphans();
  const auto started =
      command_.start(session().options.user_command, variables, [this](pid_t group) { guard_->watch(group); });
  if (!started) {
    resume_run(CommandNotStarted{shell_code_for(started.error()), started.error().detail});
  } else if (const int requests = command_.foreground().open_requests(); requests >= 0) {
    terminal_requests_.assign(requests);
    await_terminal_request();
  }
}

void CommandCall::end_work(const ReleaseClaim& action) {
  guard_->done();
  command_.foreground().take_back();
  exit_code_ = static_cast<ExitCode>(action.code);
  if (session().options.claim.holding.keep && !is_lost()) {
    end(exit_code_);
  } else {
    release(action.end);
  }
}

std::vector<int> CommandCall::signals() const {
  std::vector<int> numbers = fatal_signals();
  numbers.insert(numbers.end(), {SIGCHLD, SIGCONT, SIGWINCH});
  return numbers;
}

void CommandCall::on_signal(int number) {
  is_interrupted_ = is_interrupted_ || number == SIGINT;
  if (number == SIGCHLD) {
    on_child_signal();
  } else if (number == SIGCONT) {
    command_.resume();
  } else if (was_granted()) {
    WorkProcesses processes = is_termination_signal(number) ? list_processes() : WorkProcesses{};
    resume_run(SignalReceived{number, std::move(processes)});
  } else if (number != SIGWINCH) {
    ClaimCall::on_signal(number);  // no command runs yet, so the signal ends the wait for the claims
  }
  dispatch(Woken{});  // runs the claims' machine, and through on_time() sets the timer for the RunMachine's deadline
}

void CommandCall::on_child_signal() {
  // SIGCHLD can come from the guard, the command, the sentinel or an orphan.
  if (!guard_->on_sigchld())
    session().console.error("the guard process of the command has ended, and kondctl cannot start it again");
  const auto first_exit = command_.on_sigchld();
  // While the command has the terminal, Ctrl-C does not reach kondctl. poll_interrupt() normally detects it. But a
  // program in raw terminal mode reads the key and raises SIGINT itself, and then only its death shows the Ctrl-C.
  if (first_exit && first_exit->signal == SIGINT && first_exit->had_terminal && !is_interrupted_)
    has_missed_interrupt_ = true;
  if (command_.foreground().poll_interrupt()) {
    has_missed_interrupt_ = true;
    resume_run(SignalReceived{SIGINT, list_processes(), /*is_from_terminal=*/true});
  }
  if (first_exit) {
    session().command_exited = first_exit->signal == 0;
    WorkProcesses leftovers = list_processes();
    // Read the pipes at once, because a process that reads the command's output may close that pipe at its end.
    if (run_.needs_pipes()) inspector_.add_pipes(leftovers);
    resume_run(CommandEnded{first_exit->code, first_exit->signal, std::move(leftovers)});
  } else {
    reap_children();
    resume_run(ChildExited{});
  }
}

void CommandCall::reap_children() {
  // These three children are excluded, because `guard_` and `command_` reap them.
  collect_orphans({guard_->pid(), command_.pid(), command_.foreground().sentinel()});
  // The id of an empty process group can be reused, so neither kondctl nor the guard may signal it any more.
  if (command_.forget_if_empty()) guard_->forget_group();
}

WorkProcesses CommandCall::list_processes() {
  if (command_.group() < 0) return {};  // the command has not started
  reap_children();
  return tree_.list(command_.group(), {guard_->pid(), command_.foreground().sentinel()});
}

void CommandCall::await_terminal_request() {
  const auto on_request = [this](const boost::system::error_code& error) {
    if (error) return;
    command_.foreground().serve_request(terminal_requests_.native_handle());
    await_terminal_request();
  };
  terminal_requests_.async_wait(boost::asio::posix::stream_descriptor::wait_read, on_request);
}

}  // namespace konductor::kondctl

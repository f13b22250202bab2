#include "kondctl/holding/command_call.hpp"

#include "kondctl/os/program.hpp"
#include "kondctl/os/signals.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl {

namespace {

constexpr Duration look_again = std::chrono::milliseconds{5};
constexpr Duration remains_patience = std::chrono::seconds{1};

}  // namespace

CommandCall::CommandCall(Session& session, ClaimPlan plan, std::unique_ptr<GroupGuard> guard)
    : ClaimCall(session, std::move(plan)), guard_(std::move(guard)), remains_timer_(session.io.get_executor()) {
  // Under nohup our parent makes us ignore signals, for us and for the command. These two are needed all the same.
  for (const int number : {SIGCHLD, SIGCONT}) std::signal(number, SIG_DFL);
}

void CommandCall::pass_on_interrupt() const {
  if (code() != ExitCode::interrupted || session().command_exited || !command_.had_terminal()) return;
  std::signal(SIGINT, SIG_IGN);
  kill(0, SIGINT);
}

// ---- carry out what the machine decides

std::optional<MonoTime> CommandCall::tell_run(const RunEvent& event) {
  const RunStep step = run_.resume(event, kube::mono_now());
  for (const RunAction& action : step.actions) execute(action);
  // Messages come last, because their reader may have stopped reading.
  for (const std::string& sentence : step.errors) session().console.error(sentence);
  return step.wake_at;
}

void CommandCall::execute(const RunAction& action) {
  if (std::holds_alternative<StartCommand>(action)) start_command();
  if (const auto* one = std::get_if<TellGuard>(&action)) guard_->kill_at(one->kill_at);
  if (const auto* one = std::get_if<SignalCommand>(&action)) {
    command_.signal(one->number);
    passed_on_end_ = passed_on_end_ || one->number == SIGTERM || one->number == SIGINT;
  }
  if (const auto* one = std::get_if<ReleaseClaim>(&action)) {
    exit_code_ = static_cast<ExitCode>(one->code);
    if (session().invocation.claim.holding.keep && !is_lost()) return end(exit_code_);
    release(one->end);
  }
  if (std::holds_alternative<Exit>(action)) end(exit_code_);
}

void CommandCall::start_command() {
  const std::vector<std::string>& words = session().invocation.words;
  const std::vector<GrantedClaim>& all = claims().granted();
  auto variables = variables_of(all, granted().front(), session().ns());
  if (!std::ranges::all_of(all, &ClaimOutcome::Grant::is_used_up, &GrantedClaim::grant)) {
    strays_.adopt(variables.front());
    variables.push_back(guard_->variable());
  }
  const auto started = command_.start(words, variables, [this](pid_t group) { guard_->watch(group); });
  if (started) return;
  guard_->done();
  tell_run(CommandNotStarted{shell_code_for(started.error()), started.error().detail});
}

// ---- signals and child processes

std::span<const int> CommandCall::signals() const {
  static constexpr std::array all{SIGCHLD, SIGCONT, SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2, SIGWINCH};
  return all;
}

void CommandCall::on_signal(int number) {
  if (number == SIGCHLD) return look_at_children();
  if (number == SIGCONT) {
    command_.resume();
  } else if (was_granted()) {
    tell_run(SignalCame{number});
  } else if (std::ranges::count(ending_signals, number) > 0) {
    ClaimCall::on_signal(number);
  }
  tell(Woken{});
}

void CommandCall::look_at_children() {
  if (!guard_->look())
    session().console.error("the guard process of the command has ended, and kondctl cannot start it again");
  if (command_.has_ended() && await_inner_claims()) return;
  const auto how = command_.look([this] { guard_->done(); });
  if (how) await_end(*how, kube::mono_now() + remains_patience);
  collect_orphans({guard_->pid(), command_.pid()});
}

// A shell ends at SIGTERM at once, while a kondctl that it has started still has a claim to release. Returns whether
// there is such a process, which gets --stop-grace before it is killed with the command's group.
bool CommandCall::await_inner_claims() {
  const std::vector<pid_t> inner = strays_.of_this_program(command_.pid());
  if (inner.empty()) return false;
  if (!inner_claims_until_) {
    inner_claims_until_ = kube::mono_now() + stop_grace();
    for (const pid_t process : inner) {
      if (!passed_on_end_) kill(process, SIGTERM);
    }
  }
  if (kube::mono_now() >= *inner_claims_until_) return false;
  remains_timer_.expires_after(look_again);
  remains_timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error) look_at_children();
  });
  return true;
}

// Waits until the processes that were killed in the command's groups are gone, but only for a moment.
void CommandCall::await_end(CommandEnd how, MonoTime until) {
  session().command_exited = how.signal == 0;
  const bool has_remains = command_.has_remains();
  const bool has_strays = strays_.kill_groups();
  if (!(has_remains || has_strays) || kube::mono_now() >= until) {
    tell_run(CommandEnded{how.code, how.signal});
    for (const std::string& daemon : strays_.daemons()) {
      session().console.note("the command has left process " + daemon +
                             " running, which goes on without the claim; if it needs one, start it with its own `run`");
    }
    return;
  }
  remains_timer_.expires_after(look_again);
  remains_timer_.async_wait([this, how, until](const boost::system::error_code& error) {
    collect_orphans({guard_->pid()});
    if (!error) await_end(how, until);
  });
}

}  // namespace konductor::kondctl

#include "kondctl/holding/command_run.hpp"

#include "kondctl/holding/claim_lock.hpp"
#include "kondctl/os/signals.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl {

namespace {

// The command gets these signals. Before it runs, ending signals end the wait for the claim.
constexpr std::array<int, 7> passed_on{SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2, SIGWINCH};
constexpr std::array<int, 2> about_children{SIGCHLD, SIGCONT};

constexpr Duration look_again = std::chrono::milliseconds{5};
constexpr Duration remains_patience = std::chrono::seconds{1};

constexpr int not_executable = 126;
constexpr int not_found = 127;

std::vector<JointNeed> for_this_process(std::vector<JointNeed> needs, Console& console) {
  for (JointNeed& need : needs) {
    need.inspect = [&console, lock = std::make_shared<ClaimLock>(), claim = need.wish.claim](ClaimStep& step) {
      lock->reserve(step, claim);
      if (!step.finish || !step.finish->grant) return;
      console.detail("granted claim " + claim.ns + "/" + step.claim_name + ", token " +
                     std::to_string(step.finish->grant->token));
    };
  }
  return needs;
}

}  // namespace

CommandRun::CommandRun(Session& session, std::vector<JointNeed> parts, std::size_t main, RunSettings settings,
                       std::unique_ptr<GroupGuard> guard)
    : session_(session),
      settings_(settings),
      guard_(std::move(guard)),
      signals_(session.io),
      remains_timer_(session.io.get_executor()),
      tenure_(session.console, for_this_process(std::move(parts), session.console), session.ready(), hooks()),
      dialogue_(session, std::bind_front(&JointTenure::resume, &tenure_)),
      main_(main) {
  session_.console.never_wait();
  // Under nohup our parent makes us ignore signals, for us and for the command. These two are needed all the same.
  for (const int number : about_children) std::signal(number, SIG_DFL);
  hear(signals_, about_children);
  hear(signals_, passed_on);
  std::signal(SIGPIPE, SIG_IGN);  // readers of our output may end before the command does
}

int CommandRun::run() {
  await_signals(signals_, [this](int number) { on_signal(number); });
  dialogue_.run();
  const int code = tenure_.code();
  // Ctrl-C at a terminal reaches our whole process group. But the command had the terminal, so pass the signal on, for
  // example to the script that runs us.
  const bool interrupted = code == static_cast<int>(ExitCode::interrupted) && !session_.command_exited;
  if (interrupted && command_.had_terminal()) kill(0, SIGINT);
  return code;
}

JointTenure::Hooks CommandRun::hooks() {
  return {.granted = [this](JointTerm term) { run_.emplace(settings_, term.ttl, term.lost_at); },
          .renewed = [this](MonoTime lost_at) { tell(ClaimRenewed{lost_at}); },
          .lost = [this](const Loss& loss) { tell(ClaimLost{loss.why, loss.stop_by, loss.is_planned}); },
          .released = [this](const std::string& problem) { tell(ClaimReleased{problem}); },
          .look =
              [this] {
                tell(TimeCame{});
                return wake_at_;
              }};
}

// ---- carry out what the machine decides

void CommandRun::tell(const RunEvent& event) {
  const RunStep step = run_->resume(event, kube::mono_now());
  wake_at_ = step.wake_at;
  for (const RunAction& action : step.actions) execute(action);
  // Messages come last, because their reader may have stopped reading.
  for (const std::string& sentence : step.errors) session_.console.error(sentence + tenure_.because(sentence));
  for (const std::string& sentence : step.notes) session_.console.note(sentence);
}

void CommandRun::execute(const RunAction& action) {
  if (std::holds_alternative<StartCommand>(action)) start();
  if (const auto* one = std::get_if<TellGuard>(&action)) guard_->kill_at(one->kill_at);
  if (const auto* one = std::get_if<SignalCommand>(&action)) {
    command_.signal(one->number);
    passed_on_end_ = passed_on_end_ || one->number == SIGTERM || one->number == SIGINT;
  }
  if (const auto* one = std::get_if<ReleaseClaim>(&action)) tenure_.release(one->until, has_begun_, one->succeeded);
  if (const auto* one = std::get_if<Exit>(&action)) tenure_.end(one->code);
}

void CommandRun::start() {
  const std::vector<std::string>& words = session_.invocation.words;
  const auto variables = variables_of(tenure_.granted(), main_, session_.ns());
  const auto is_held = [](const GrantedClaim& claim) { return !claim.grant.is_used_up; };
  if (std::ranges::any_of(tenure_.granted(), is_held)) strays_.adopt(variables.front());
  const auto started = command_.start(words, variables, [this](pid_t group) { guard_->watch(group); });
  has_begun_ = static_cast<bool>(started);
  if (has_begun_) return tell(CommandStarted{});
  guard_->done();
  const int code = started.error().code == Errc::not_found ? not_found : not_executable;
  tell(CommandNotStarted{code, kube::quoted(words.front()) + " " + started.error().detail});
}

// ---- signals and child processes

void CommandRun::on_signal(int number) {
  if (number == SIGCHLD) return look_at_children();
  if (number == SIGCONT) {
    command_.resume();
    return dialogue_.tell(Woken{});
  }
  if (run_) {
    tell(SignalCame{number});
    return dialogue_.tell(Woken{});
  }
  if (std::ranges::find(ending_signals, number) == ending_signals.end()) return;
  dialogue_.tell(Signalled{number == SIGINT ? Signal::interrupt : Signal::terminate});
}

void CommandRun::look_at_children() {
  if (!guard_->look())
    session_.console.error("the guard process of the command has ended, and kondctl cannot start it again");
  if (command_.has_ended() && await_inner_claims()) return;
  const auto end = command_.look([this] { guard_->done(); });
  if (end) await_end(*end, kube::mono_now() + remains_patience);
  collect_orphans({guard_->pid(), command_.pid()});
}

// A shell ends at SIGTERM at once, while a kondctl that it has started still has a claim to release. Returns whether
// there is such a process, which gets --stop-grace before it is killed with the command's group.
bool CommandRun::await_inner_claims() {
  const std::vector<pid_t> inner = strays_.of_this_program(command_.pid());
  if (inner.empty()) return false;
  if (!inner_claims_until_) {
    inner_claims_until_ = kube::mono_now() + settings_.stop_grace;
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
void CommandRun::await_end(CommandEnd end, MonoTime until) {
  session_.command_exited = end.signal == 0;
  const bool has_remains = command_.has_remains();
  const bool has_strays = strays_.kill_groups();
  if (!(has_remains || has_strays) || kube::mono_now() >= until) {
    tell(CommandEnded{end.code, end.signal});
    for (const std::string& daemon : strays_.daemons()) {
      session_.console.note("the command has left process " + daemon +
                            " running, which goes on without the claim; if it needs one, start it with its own `run`");
    }
    return dialogue_.tell(Woken{});
  }
  remains_timer_.expires_after(look_again);
  remains_timer_.async_wait([this, end, until](const boost::system::error_code& error) {
    collect_orphans({guard_->pid()});
    if (!error) await_end(end, until);
  });
}

}  // namespace konductor::kondctl

#include "kondctl/holding/stdio_run.hpp"

#include "kondctl/os/signals.hpp"
#include "kube/os/clock.hpp"
#include "kube/os/process.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <array>
#include <chrono>
#include <csignal>
#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {

namespace {

constexpr std::size_t longest_input_line = 1024;
constexpr std::chrono::seconds last_line_patience{1};

}  // namespace

StdioRun::StdioRun(Session& session, ClaimWish wish, RunSettings settings, Describe describe,
                   std::unique_ptr<GroupGuard> guard)
    : session_(session),
      settings_(settings),
      describe_(std::move(describe)),
      guard_(std::move(guard)),
      signals_(session.io),
      tenure_(session, std::move(wish), tenure_hooks()),
      input_(longest_input_line),
      parent_(session.io.get_executor(), session.invocation.claim.holding.parent.value_or(kube::parent_process()),
              parent_hooks()) {
  session_.console.never_wait();
  std::signal(SIGPIPE, SIG_IGN);
  hear(signals_, ending_signals);
  if (!guard_) return;
  std::signal(SIGCHLD, SIG_DFL);  // our parent may have made us ignore it
  hear(signals_, std::array{SIGCHLD});
}

int StdioRun::run(ClaimSettings settings) {
  await_signals(signals_, [this](int number) { on_signal(number); });
  int code = tenure_.run(std::move(settings));
  if (!tenure_.was_granted()) {
    if (code == static_cast<int>(ExitCode::not_available)) code = session_.invocation.claim.conflict_exit_code;
    if (code == static_cast<int>(ExitCode::interrupted) && !how_work_ended_.empty()) {
      code = static_cast<int>(ExitCode::terminated);
      error_ = how_work_ended_ + ": " + error_;
    }
  }
  nlohmann::json last = {{"event", "ended"}, {"exitCode", code}};
  if (const std::string advice = session_.advice_on_pod(); !error_.empty() && !advice.empty()) error_ += "; " + advice;
  if (!error_.empty()) last["message"] = error_;
  if (!warning_.empty()) last["warning"] = warning_;
  backlog_.add(std::move(last), kube::mono_now());
  parent_.flush(last_line_patience);
  return code;
}

Tenure::Hooks StdioRun::tenure_hooks() {
  return {.granted = [this](const ClaimOutcome::Grant& grant) { on_grant(grant); },
          .renewed = [this](MonoTime lost_at) { tell(ClaimRenewed{lost_at}); },
          .lost = [this](const Loss& loss) { tell(ClaimLost{loss.why, loss.stop_by, loss.is_planned}); },
          .released = [this](const std::string& problem) { on_release(problem); },
          .look =
              [this] {
                tell(TimeCame{});
                return wake_at_;
              },
          .asking = [this](const ClaimStep& step) { on_asking(step); }};
}

ParentLink::Hooks StdioRun::parent_hooks() {
  return {.read = [this](std::string_view bytes) { on_input(bytes); },
          .orphaned = [this] { end_work({}, "the parent process has ended"); },
          .next = [this] { return backlog_.take(); }};
}

// ---- the claim

void StdioRun::on_asking(const ClaimStep& step) {
  if (!step.waiting.empty()) say({{"event", "waiting"}, {"message", step.waiting}});
  if (!step.finish) return;
  if (step.finish->is_done_already) return say({{"event", "done"}, {"message", step.finish->message}});
  error_ = step.finish->message;
}

void StdioRun::on_grant(const ClaimOutcome::Grant& grant) {
  grant_ = grant;
  if (grant.is_used_up) {
    nlohmann::json members = describe_(grant);
    members.update({{"event", "granted"}, {"usedUp", true}});
    say(std::move(members));
    return tenure_.end(static_cast<int>(ExitCode::done));
  }
  machine_.emplace(settings_, grant.ttl, grant.lost_at);
  if (guard_) guard_->watch_process(parent_.parent(), session_.invocation.claim.holding.parent_signal);
}

void StdioRun::on_release(const std::string& problem) {
  warning_ = problem;
  if (!problem.empty()) session_.console.note(problem);
  tenure_.end(static_cast<int>(machine_->loss().empty() ? ExitCode::done : ExitCode::lost));
}

void StdioRun::tell(const StdioEvent& event) {
  if (!machine_) return;
  StdioStep step = machine_->resume(event, kube::mono_now());
  wake_at_ = step.wake_at;
  if (guard_ && step.guard_at) guard_->kill_at(*step.guard_at);
  for (Notice& notice : step.notices) {
    if (!notice.message.empty()) error_ = notice.message += tenure_.because(notice.message);
    nlohmann::json members = members_of(notice);
    if (notice.event == Notice::Event::granted) members.update(describe_(grant_));
    say(std::move(members));
  }
  if (guard_ && step.is_overdue) parent_.signal_parent(session_.invocation.claim.holding.parent_signal);
  if (guard_ && (step.is_overdue || step.release)) guard_->done();
  if (step.release) tenure_.release(step.release->until, step.release->succeeded);
  // Messages come last, because their reader may have stopped reading.
  if (!error_.empty() && !session_.console.has_said(error_)) session_.console.error(error_);
}

// ---- the parent

void StdioRun::say(nlohmann::json members) {
  backlog_.add(std::move(members), kube::mono_now());
  parent_.write();
}

void StdioRun::on_input(std::string_view bytes) {
  // The last line may lack its line break.
  auto lines = input_.feed(bytes.empty() ? "\n" : bytes);
  if (!lines) {
    session_.console.note(fmt::format("ignoring a line of standard input of over {} bytes", longest_input_line));
    input_ = kube::LineSplitter(longest_input_line);
    lines = std::vector<std::string>{};
  }
  for (const std::string& line : *lines) {
    if (const auto end = parse_stdio_line(line)) return end_work(*end, "the parent process has asked for the release");
    session_.console.note(
        fmt::format("ignoring the line {} of standard input: write release or succeeded", kube::quoted(line)));
  }
  if (bytes.empty()) end_work({}, "standard input has ended");
}

void StdioRun::end_work(WorkEnded end, const std::string& how) {
  if (!how_work_ended_.empty()) return;
  how_work_ended_ = how;
  // Signal::terminate would leave a Pod's claim in line for a restarted container, which asks with another one.
  if (!machine_) return tenure_.signal(Signal::interrupt);
  tell(end);
  tenure_.turn();
}

void StdioRun::on_signal(int number) {
  if (number == SIGCHLD) {
    if (!parent_.has_parent() || guard_->look()) return;
    return session_.console.error("the guard process has ended, and kondctl cannot start it again");
  }
  // Ctrl-C and a service manager signal the parent too. Its work may go on for a while.
  if (machine_ && !is_terminal(StandardFile::input))
    return session_.console.note("got a signal, but keeps the claim until standard input ends");
  end_work({}, "kondctl got a signal");
}

}  // namespace konductor::kondctl

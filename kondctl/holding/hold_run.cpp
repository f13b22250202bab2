#include "kondctl/holding/hold_run.hpp"

#include "kondctl/acquire/renewals.hpp"
#include "kondctl/acquire/run_machine.hpp"
#include "kondctl/os/signals.hpp"

#include <algorithm>
#include <csignal>
#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {

namespace {

constexpr int lost_code = static_cast<int>(ExitCode::lost);

// A lost claim is released too, but the end does not wait longer for it, because others may have lost it with us.
constexpr Duration lost_release_time = std::chrono::seconds{2};

}  // namespace

HoldRun::HoldRun(Session& session, ClaimWish wish, HoldOptions options, OnGrant on_grant)
    : session_(session),
      options_(std::move(options)),
      on_grant_(std::move(on_grant)),
      signals_(session.io),
      tenure_(session, std::move(wish), hooks()),
      ready_file_(options_.ready_file) {
  hear(signals_, ending_signals);
  session_.console.never_wait();
  std::signal(SIGPIPE, SIG_IGN);  // readers of the grant may end at once
}

int HoldRun::run(ClaimSettings settings) {
  // Remove a file that an earlier run left behind.
  if (!options_.ready_file.empty()) {
    if (const auto cleared = ready_file_.clear(); !cleared) {
      session_.console.error("--ready-file: " + cleared.error().detail);
      return static_cast<int>(exit_code_for(cleared.error()));
    }
  }
  if (const auto opened = open_probe(); !opened) {
    session_.console.error(opened.error().detail);
    return static_cast<int>(exit_code_for(opened.error()));
  }
  await_signals(signals_, [this](int number) { on_signal(number); });
  return tenure_.run(std::move(settings));
}

Result<void> HoldRun::open_probe() {
  if (options_.probe_address.empty() || options_.probe_address == "off") return {};
  auto probe = kube::ProbeServer::listen(
      session_.io.get_executor(), options_.probe_address, [this](std::string_view path) { return answer(path); },
      "--probe-address");
  if (!probe) return probe.error();
  probe_ = std::move(*probe);
  session_.console.detail("probes on port " + std::to_string(probe_->port()));
  return {};
}

Tenure::Hooks HoldRun::hooks() {
  return {.granted = [this](const ClaimOutcome::Grant& grant) { begin(grant); },
          .renewed = [this](MonoTime lost_at) { on_renewal(lost_at); },
          .lost = [this](const Loss& loss) { lose(loss); },
          .released =
              [this](const std::string& problem) {
                if (!problem.empty()) session_.console.note(problem);
                tenure_.end(code_);
              },
          .look =
              [this] {
                while (const auto due = deadlines().due(kube::mono_now())) on_due(*due);
                return deadlines().next();
              }};
}

void HoldRun::begin(const ClaimOutcome::Grant& grant) {
  given_ = grant.given;
  ttl_ = grant.ttl;
  lost_at_ = grant.lost_at;
  set(State::held);
  if (state_ == State::held) on_grant_(grant);
}

void HoldRun::on_renewal(MonoTime lost_at) {
  lost_at_ = lost_at;
  const bool in_time = kube::mono_now() < stop_times(lost_at_, ttl_, options_.stop_grace).terminate;
  if (state_ == State::overdue && in_time) set(State::held);
}

void HoldRun::lose(const Loss& loss) {
  set(State::lost);
  code_ = lost_code;
  give_back_at_ = loss.stop_by;  // processes that rely on the claim have until then to stop
  asked_to_leave_ = loss.is_planned;
  session_.console.error(loss.is_planned ? loss.why : fmt::format("the claim is lost: {}", loss.why));
}

Deadlines<HoldRun::Due> HoldRun::deadlines() const {
  Deadlines<Due> all;
  all.add(give_back_at_, Due::release);
  const StopTimes times = stop_times(lost_at_, ttl_, options_.stop_grace);
  if (state_ == State::held) all.add(times.terminate, Due::warning);
  if (state_ == State::held || state_ == State::overdue) all.add(times.kill, Due::loss);
  return all;
}

void HoldRun::on_due(Due due) {
  const MonoTime now = kube::mono_now();
  if (due == Due::release) {
    give_back_at_.reset();
    return tenure_.release(std::min(now + lost_release_time, lost_at_));
  }
  if (due == Due::loss) {
    const std::string why = "no renewal was answered in time";
    return lose({why + tenure_.because(why), now});
  }
  // Processes that rely on the claim need time to stop, so they hear of it before the claim is lost.
  set(State::overdue);
  const std::string words = fmt::format("the claim could not be renewed, and expires in {}", time_left(now, lost_at_));
  session_.console.error(words + tenure_.because(words));
}

void HoldRun::set(State state) {
  if (std::exchange(state_, state) == state || options_.ready_file.empty()) return;
  if (state != State::held) return ready_file_.remove();
  const std::string lines = tenure_.wish().claim.name + "\n" + (given_.empty() ? "" : given_ + "\n");
  if (const auto written = ready_file_.write(lines); !written) {
    // Without the file nobody would know that the claim is held.
    session_.console.error(written.error().detail);
    code_ = static_cast<int>(exit_code_for(written.error()));
    state_ = State::ending;
    tenure_.release(kube::mono_now() + options_.release_time);
  }
}

void HoldRun::on_signal(int number) {
  if (state_ == State::waiting) return tenure_.signal(number == SIGINT ? Signal::interrupt : Signal::terminate);
  if (state_ == State::ending || state_ == State::lost) {
    if (number == SIGINT) tenure_.end(code_);  // a second Ctrl-C does not wait
    if (give_back_at_) give_back_at_ = kube::mono_now();
    return tenure_.turn();
  }
  set(State::ending);
  if (options_.keep) {
    tenure_.end(0);
  } else {
    tenure_.release(kube::mono_now() + options_.release_time);
  }
  tenure_.turn();
}

kube::ProbeAnswer HoldRun::answer(std::string_view path) const {
  if (path == "/healthz") return {.status = 200, .body = "ok\n"};
  if (path != "/readyz") return {.status = 404, .body = "not found: use /healthz or /readyz\n"};
  switch (state_) {
    case State::held: return {.status = 200, .body = "held\n"};
    case State::waiting: return {.status = 503, .body = "waiting\n"};
    case State::overdue: return {.status = 503, .body = "held, but could not be renewed in time\n"};
    case State::lost: return {.status = 503, .body = asked_to_leave_ ? "asked to leave\n" : "lost\n"};
    case State::ending: break;
  }
  return {.status = 503, .body = "releasing\n"};
}

}  // namespace konductor::kondctl

#include "tests/sim/sim_command.hpp"

#include <algorithm>
#include <csignal>
#include <utility>
#include <variant>

namespace konductor::sim {

using std::chrono::milliseconds;
using std::chrono::seconds;

namespace {

constexpr int killed = 128 + SIGKILL;
constexpr int terminated = 128 + SIGTERM;

}  // namespace

SimCommand::SimCommand(World& world, Start start, Hooks hooks)
    : world_(world), work_(start.work), deaf_(start.deaf), code_(start.code), hooks_(std::move(hooks)) {}

Duration SimCommand::runs_for() const {
  return runs_ ? std::max(std::chrono::duration_cast<Duration>(kill_at_ - now()), Duration{0}) : Duration{0};
}

void SimCommand::tell(const kondctl::RunEvent& event) {
  if (frozen_) return;
  const kondctl::RunStep step = machine_.resume(event, now());
  wake_at(step.wake_at);
  for (const kondctl::RunAction& action : step.actions) execute(action);
}

void SimCommand::execute(const kondctl::RunAction& action) {
  if (const auto* one = std::get_if<kondctl::SetGuardDeadline>(&action)) guard(one->kill_at);
  if (const auto* one = std::get_if<kondctl::SignalCommand>(&action)) hear(one->number);
  if (const auto* one = std::get_if<kondctl::ReleaseClaim>(&action)) hooks_.release(one->end);
  if (!std::holds_alternative<kondctl::StartCommand>(action)) return;
  runs_ = true;
  later(now() + work_, [this] { end(code_, 0); });
}

void SimCommand::hear(int number) {
  if (number == SIGKILL) {
    killed_ = true;
    return later(now(), [this] { end(killed, SIGKILL); });
  }
  if (number != SIGTERM || deaf_) return;
  later(now() + world_.rng().between(milliseconds{1}, seconds{4}), [this] { end(terminated, SIGTERM); });
}

void SimCommand::end(int code, int signal) {
  if (std::exchange(runs_, false)) tell(kondctl::CommandEnded{code, signal});
}

void SimCommand::guard(MonoTime kill_at) {
  kill_at_ = kill_at;
  later(kill_at, [this] {
    if (now() < kill_at_) return;
    if (runs_ && !frozen_ && !killed_) hooks_.left_to_the_guard();
    end(killed, SIGKILL);
  });
}

void SimCommand::wake_at(std::optional<MonoTime> time) {
  waking_ = time;
  if (!time) return;
  later(*time, [this, time] {
    if (waking_ != time) return;
    waking_.reset();
    tell(kondctl::Woken{});
  });
}

void SimCommand::later(MonoTime time, std::function<void()> what) {
  const Duration delay = std::max(std::chrono::duration_cast<Duration>(time - now()), Duration{0});
  world_.after(delay, [alive = std::weak_ptr(life_), what = std::move(what)] {
    if (!alive.expired()) what();
  });
}

}  // namespace konductor::sim

#pragma once

#include "kondctl/protocol/hold/run_machine.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <fmt/format.h>
#include <map>
#include <string>
#include <vector>

namespace konductor::kondctl::test::play {

using std::chrono::milliseconds;
using std::chrono::seconds;

inline constexpr int kondctl_pid = 1;
inline constexpr int first_pid = 10;
inline constexpr Duration never = std::chrono::hours{1};

/// A process of a scenario. SIGKILL ends it at once, and any other signal after `stops_in`.
struct Actor {
  WorkProcess process;
  Duration ends_at = never;
  Duration stops_in = seconds{0};

  [[nodiscard]] Actor ending_at(Duration time) const { return {process, time, stops_in}; }
  [[nodiscard]] Actor stopping_in(Duration time) const { return {process, ends_at, time}; }
  [[nodiscard]] Actor piped(ProcessPipes pipes) const { return with(&WorkProcess::pipes, std::move(pipes)); }
  [[nodiscard]] Actor in_session(int session) const { return with(&WorkProcess::session, session); }
  template <class T, class U>
  [[nodiscard]] Actor with(T WorkProcess::* field, U value) const {
    Actor changed = *this;
    changed.process.*field = static_cast<T>(std::move(value));
    return changed;
  }
};

inline Actor child(int pid, int parent = first_pid, int group = first_pid) {
  return {{.pid = pid, .parent = parent, .group = group, .name = "p", .is_in_command_group = group == first_pid}};
}

inline const Actor script = child(first_pid, kondctl_pid);
inline const Actor short_script = script.ending_at(seconds{1});
inline const Actor background = child(11);
inline const Actor reader = child(12).piped({.input = 77});
inline const Actor timeout = child(13, first_pid, 13);
inline const Actor of_other_user = child(14).with(&WorkProcess::may_signal, false);
inline const Actor build_server = child(20).piped({.input = 70, .output = 71, .errors = 72, .written = {71, 72}});
inline const Actor daemon = child(30, kondctl_pid, 30).in_session(30);
inline const Actor step = child(40, first_pid, 40).in_session(40);

enum class Cause { none, sigterm, sigint, ctrl_c, sighup, hand_over, deletion };

struct Scenario {
  std::string name;
  std::vector<Actor> actors;
  std::vector<std::pair<Duration, Cause>> causes;
  std::string expected;
  std::vector<std::string> messages = {};  // a part of each, in their order
  RunSettings settings = {};
  bool are_pipes_readable = true;
};

/// Plays a scenario, and records which process gets which signal when.
class Play {
 public:
  explicit Play(const Scenario& scenario)
      : actors_(scenario.actors), machine_(scenario.settings), are_pipes_readable_(scenario.are_pipes_readable) {
    const MonoTime far = at(never);
    tell(HoldNotice{HoldNotice::State::granted, {far, far, far}, far});
    for (; !is_over_ && now_ < seconds{100}; now_ += milliseconds{1}) {
      for (const auto& [time, cause] : scenario.causes) {
        if (time == now_) apply(cause);
      }
      const std::size_t living = list().size();
      if (!has_first_ended_ && actors_.front().ends_at <= now_) {
        has_first_ended_ = true;
        tell(CommandEnded{code_, 0, list(machine_.needs_pipes() && are_pipes_readable_)});
      } else if (living != living_ && has_first_ended_) {
        tell(ChildExited{});
      }
      living_ = living;
      if (wake_at_ && *wake_at_ <= at(now_)) tell(Woken{});
      if (is_released_ && !wake_at_) is_over_ = true;
    }
    if (scenario.settings.is_init) record("kondctl exits");
  }

  std::vector<std::string> trace;
  std::vector<std::string> messages;

 private:
  static MonoTime at(Duration time) { return MonoTime{seconds{1000}} + time; }

  void record(const std::string& what) { trace.push_back(fmt::format("{}s {}", now_ / seconds{1}, what)); }

  [[nodiscard]] WorkProcesses list(bool with_pipes = false) const {
    WorkProcesses living;
    for (const Actor& actor : actors_) {
      if (actor.ends_at <= now_) continue;
      const bool has_parent = std::ranges::contains(living, actor.process.parent, &WorkProcess::pid);
      living.push_back(actor.process);
      if (!has_parent) living.back().parent = kondctl_pid;
      living.back().pipes.reset();
      if (with_pipes) living.back().pipes = actor.process.pipes.value_or(ProcessPipes{});
    }
    return living;
  }

  void apply(Cause cause) {
    const MonoTime now = at(now_);
    if (cause == Cause::sigterm) tell(SignalReceived{SIGTERM, list()});
    if (cause == Cause::sigint) tell(SignalReceived{SIGINT, list()});
    if (cause == Cause::sighup) tell(SignalReceived{SIGHUP, list()});
    if (cause == Cause::ctrl_c) {
      deliver(-first_pid, SIGINT);
      tell(SignalReceived{SIGINT, list(), true});
    }
    if (cause == Cause::deletion) tell(HoldNotice{HoldNotice::State::lost, {now, now, now}, now, "deleted"});
    if (cause == Cause::hand_over)
      tell(HoldNotice{
          HoldNotice::State::revoking, {now, now + seconds{10}, now + seconds{11}}, now + seconds{30}, "leave"});
  }

  void deliver(int target, int number) {
    static const std::map<int, const char*> names{
        {SIGTERM, "TERM"}, {SIGKILL, "KILL"}, {SIGINT, "INT"}, {SIGHUP, "HUP"}};
    for (Actor& actor : actors_) {
      const WorkProcess& process = actor.process;
      const bool is_target = process.pid == target || process.group == -target;
      if (!is_target || number == SIGCONT || actor.ends_at <= now_ || !process.may_signal) continue;
      if (number == SIGINT && process.ignores_interrupt) continue;
      record(fmt::format("{} {}", names.at(number), process.pid));
      actor.ends_at = std::min(actor.ends_at, now_ + (number == SIGKILL ? seconds{0} : actor.stops_in));
      if (process.pid == first_pid) code_ = 128 + number;
    }
  }

  void tell(const RunEvent& event) {
    const RunStep next = machine_.resume(event, at(now_));
    wake_at_ = next.wake_at;
    messages.append_range(next.errors);
    messages.append_range(next.notes);
    const WorkProcesses before = list(machine_.needs_pipes() && are_pipes_readable_);
    for (const RunAction& action : next.actions) {
      if (const auto* signal = std::get_if<SignalCommand>(&action))
        deliver(signal->only_first ? first_pid : -first_pid, signal->number);
      if (const auto* signal = std::get_if<SignalProcess>(&action)) deliver(signal->pid, signal->number);
      if (const auto* release = std::get_if<ReleaseClaim>(&action))
        record(release->end.result == core::WorkResult::succeeded ? "success"
                                                                  : fmt::format("release {}", release->code));
      if (const auto* exit = std::get_if<Exit>(&action)) record(fmt::format("exit {}", exit->code));
      is_over_ = is_over_ || std::holds_alternative<Exit>(action);
      if (std::holds_alternative<ReleaseClaim>(action)) {
        is_released_ = true;
        tell(ClaimsReleased{});
      }
    }
    if (next.lists_processes) tell(ProcessesListed{before});
  }

  std::vector<Actor> actors_;
  RunMachine machine_;
  bool are_pipes_readable_;
  Duration now_{0};
  std::optional<MonoTime> wake_at_;
  std::size_t living_ = 0;
  int code_ = 0;
  bool has_first_ended_ = false;
  bool is_released_ = false;
  bool is_over_ = false;
};

inline void expect_plays(const std::vector<Scenario>& scenarios) {
  for (const Scenario& scenario : scenarios) {
    const Play play(scenario);
    EXPECT_EQ(fmt::format("{}", fmt::join(play.trace, ", ")), scenario.expected) << scenario.name;
    std::vector<testing::Matcher<std::string>> messages;
    messages.reserve(scenario.messages.size());
    for (const std::string& part : scenario.messages) messages.emplace_back(testing::HasSubstr(part));
    EXPECT_THAT(play.messages, testing::ElementsAreArray(messages)) << scenario.name;
  }
}

}  // namespace konductor::kondctl::test::play

#include "kondctl/protocol/hold/run_machine.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <fmt/format.h>
#include <map>
#include <string>
#include <tuple>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr int kondctl_pid = 1;
constexpr int first_pid = 10;
constexpr Duration never = std::chrono::hours{1};

/// A process of a scenario. SIGKILL ends it at once, and any other signal after `stops_in`.
struct Actor {
  WorkProcess process;
  Duration ends_at = never;
  Duration stops_in = seconds{0};

  [[nodiscard]] Actor ending_at(Duration time) const { return {process, time, stops_in}; }
  [[nodiscard]] Actor stopping_in(Duration time) const { return {process, ends_at, time}; }
  template <class T, class U>
  [[nodiscard]] Actor with(T WorkProcess::* field, U value) const {
    Actor changed = *this;
    changed.process.*field = static_cast<T>(value);
    return changed;
  }
};

Actor child(int pid, int parent = first_pid, int group = first_pid) {
  return {{.pid = pid, .parent = parent, .group = group, .name = "p", .is_in_command_group = group == first_pid}};
}

const Actor script = child(first_pid, kondctl_pid);
const Actor short_script = script.ending_at(seconds{1});
const Actor background = child(11);
const Actor reader = child(12).with(&WorkProcess::input, 77);
const Actor timeout = child(13, first_pid, 13);
const Actor of_other_user = child(14).with(&WorkProcess::may_signal, false);

enum class Cause { none, sigterm, sigint, ctrl_c, sighup, hand_over, deletion };

struct Scenario {
  std::string name;
  std::vector<Actor> actors;
  std::vector<std::pair<Duration, Cause>> causes;
  std::string expected;
  std::vector<std::string> messages = {};  // a part of each, in their order
  RunSettings settings = {};
};

/// Plays a scenario, and records which process gets which signal when.
class Play {
 public:
  explicit Play(const Scenario& scenario) : actors_(scenario.actors), machine_(scenario.settings) {
    const MonoTime far = at(never);
    tell(HoldNotice{HoldNotice::State::granted, {far, far, far}, far});
    for (; !is_over_ && now_ < seconds{100}; now_ += milliseconds{1}) {
      for (const auto& [time, cause] : scenario.causes) {
        if (time == now_) apply(cause);
      }
      const std::size_t living = list().size();
      if (!has_first_ended_ && actors_.front().ends_at <= now_) {
        has_first_ended_ = true;
        tell(CommandEnded{code_, 0, list()});
      } else if (living != living_ && has_first_ended_) {
        tell(ProcessesListed{list()});
      }
      living_ = living;
      if (wake_at_ && *wake_at_ <= at(now_)) tell(Woken{});
    }
  }

  std::vector<std::string> trace;
  std::vector<std::string> messages;

 private:
  static MonoTime at(Duration time) { return MonoTime{seconds{1000}} + time; }

  void record(const std::string& what) { trace.push_back(fmt::format("{}s {}", now_ / seconds{1}, what)); }

  [[nodiscard]] WorkProcesses list() const {
    WorkProcesses living;
    for (const Actor& actor : actors_) {
      if (actor.ends_at <= now_) continue;
      const bool has_parent = std::ranges::count(living, actor.process.parent, &WorkProcess::pid) > 0;
      living.push_back(actor.process);
      if (!has_parent) living.back().parent = kondctl_pid;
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
    const RunStep step = machine_.resume(event, at(now_));
    wake_at_ = step.wake_at;
    messages.insert(messages.end(), step.errors.begin(), step.errors.end());
    messages.insert(messages.end(), step.notes.begin(), step.notes.end());
    for (const RunAction& action : step.actions) {
      if (const auto* signal = std::get_if<SignalCommand>(&action))
        deliver(signal->only_first ? first_pid : -first_pid, signal->number);
      if (const auto* signal = std::get_if<SignalProcess>(&action)) deliver(signal->pid, signal->number);
      if (const auto* release = std::get_if<ReleaseClaim>(&action))
        record(release->end.succeeded ? "success" : fmt::format("release {}", release->code));
      if (const auto* exit = std::get_if<Exit>(&action)) record(fmt::format("exit {}", exit->code));
      is_over_ = is_over_ || std::holds_alternative<ReleaseClaim>(action) || std::holds_alternative<Exit>(action);
    }
    if (step.lists_processes) tell(ProcessesListed{list()});
  }

  std::vector<Actor> actors_;
  RunMachine machine_;
  Duration now_{0};
  std::optional<MonoTime> wake_at_;
  std::size_t living_ = 0;
  int code_ = 0;
  bool has_first_ended_ = false;
  bool is_over_ = false;
};

void expect_plays(const std::vector<Scenario>& scenarios) {
  for (const Scenario& scenario : scenarios) {
    const Play play(scenario);
    EXPECT_EQ(fmt::format("{}", fmt::join(play.trace, ", ")), scenario.expected) << scenario.name;
    std::vector<testing::Matcher<std::string>> messages;
    messages.reserve(scenario.messages.size());
    for (const std::string& part : scenario.messages) messages.emplace_back(testing::HasSubstr(part));
    EXPECT_THAT(play.messages, testing::ElementsAreArray(messages)) << scenario.name;
  }
}

TEST(RunMachine, awaits_readers_and_stops_strays_after_the_first_process) {
  const Actor producer = child(15, 12).with(&WorkProcess::output, 77);
  expect_plays({
      {"no leftovers", {short_script}, {}, "1s success"},
      {"ends in time", {short_script, background.ending_at(seconds{2})}, {}, "2s success"},
      {"stray", {short_script, background}, {}, "3s TERM 11, 3s success", {"stopping process 11 (p), which"}},
      {"deaf stray",
       {short_script, background.stopping_in(never)},
       {},
       "3s TERM 11, 13s KILL 11, 13s success",
       {"stopping process 11", "killing process 11"}},
      {"flags",
       {short_script, background.stopping_in(never)},
       {},
       "31s TERM 11, 32s KILL 11, 32s success",
       {"stopping process 11", "killing process 11"},
       {.stop_grace = seconds{1}, .leftover_grace = seconds{30}}},
      {"reader", {short_script, reader.ending_at(seconds{9})}, {}, "9s success"},
      {"slow reader and its child",
       {short_script, reader.ending_at(seconds{40}), child(15, 12).ending_at(seconds{39})},
       {},
       "40s success",
       {"read by process 12 (p);"}},
      {"a stray keeps the reader's pipe open",
       {short_script, background, reader.ending_at(seconds{4})},
       {},
       "3s TERM 11, 4s success",
       {"stopping process 11 (p), which"}},
      {"the reader reads its own child",
       {short_script, reader.ending_at(seconds{4}), producer},
       {},
       "3s TERM 15, 4s success",
       {"stopping process 15"}},
      {"a parent passes SIGTERM on to other groups",
       {short_script, background.stopping_in(seconds{3}), child(15, 11), child(16, 11, 16)},
       {},
       "3s TERM 11, 3s TERM 15, 6s TERM 16, 6s success",
       {"stopping processes 11 (p), 15 (p), which", "stopping process 16"}},
      {"without /proc",
       {short_script, background.with(&WorkProcess::pid, -first_pid)},
       {},
       "3s TERM -10, 3s release 0",
       {"stopping process group 10"}},
      {"another user", {short_script, of_other_user.ending_at(seconds{50})}, {}, "50s success", {"no permission"}},
  });
}

TEST(RunMachine, gives_no_second_signal_and_no_timer_to_a_process_that_was_asked_to_end) {
  const Actor program = background.stopping_in(seconds{30});
  const Actor job = background.with(&WorkProcess::ignores_interrupt, true);
  const auto at_1s = [](Cause cause) { return std::vector<std::pair<Duration, Cause>>{{seconds{1}, cause}}; };
  expect_plays({
      {"SIGTERM", {script, program}, at_1s(Cause::sigterm), "1s TERM 10, 1s TERM 11, 31s release 143", {"not yet"}},
      {"SIGINT", {script, program}, at_1s(Cause::sigint), "1s INT 10, 1s INT 11, 31s release 130", {"not yet"}},
      {"Ctrl-C", {script, program}, at_1s(Cause::ctrl_c), "1s INT 10, 1s INT 11, 31s release 130", {"not yet"}},
      {"ignores SIGINT", {script, job}, at_1s(Cause::sigint), "1s INT 10, 3s TERM 11, 3s release 130", {"outlived"}},
      {"SIGHUP may mean reload",
       {script, background.stopping_in(seconds{5})},
       at_1s(Cause::sighup),
       "1s HUP 10, 1s HUP 11, 3s TERM 11, 6s release 129",
       {"outlived"}},
      {"another group",
       {script, timeout},
       at_1s(Cause::sigterm),
       "1s TERM 10, 3s TERM 13, 3s release 143",
       {"outlived"}},
      {"single child",
       {script.stopping_in(seconds{20}), background.ending_at(seconds{20})},
       at_1s(Cause::sigterm),
       "1s TERM 10, 21s release 143",
       {},
       {.single_child = true}},
      {"a reader is stopped",
       {short_script, reader},
       {{seconds{5}, Cause::sigterm}},
       "5s TERM 12, 5s release 0",
       {"may be incomplete"}},
      {"only a stray is stopped", {short_script, background}, {{seconds{2}, Cause::sigterm}}, "2s TERM 11, 2s success"},
      {"the second SIGINT hurries",
       {short_script, reader.stopping_in(never)},
       {{seconds{2}, Cause::sigint}, {seconds{3}, Cause::sigint}},
       "2s INT 12, 3s INT 12, 5s KILL 12, 5s release 0",
       {"may be incomplete", "SIGINT again", "killing process 12"}},
  });
}

TEST(RunMachine, keeps_each_deadline_of_the_claim_for_all_processes) {
  const Actor deaf = background.stopping_in(never);
  const auto at_2s = [](Cause cause) { return std::vector<std::pair<Duration, Cause>>{{seconds{2}, cause}}; };
  expect_plays({
      {"has its grace below a script",
       {script, background.stopping_in(seconds{8})},
       at_2s(Cause::hand_over),
       "2s TERM 10, 2s TERM 11, 10s release 125",
       {"leave"}},
      {"and no more",
       {script.stopping_in(seconds{1}), deaf},
       at_2s(Cause::hand_over),
       "2s TERM 10, 2s TERM 11, 12s KILL 11, 12s release 125",
       {"leave", "killing process 11"}},
      {"after a passed-on SIGTERM",
       {script.stopping_in(seconds{5}), deaf},
       {{seconds{1}, Cause::sigterm}, {seconds{2}, Cause::hand_over}},
       "1s TERM 10, 1s TERM 11, 12s KILL 11, 12s release 125",
       {"leave", "killing process 11"}},
      {"another group does not linger",
       {script, timeout},
       at_2s(Cause::hand_over),
       "2s TERM 10, 2s TERM 13, 2s release 125",
       {"leave", "stopping process 13"}},
      {"a reader",
       {short_script, reader},
       at_2s(Cause::hand_over),
       "2s TERM 12, 2s release 125",
       {"leave", "stopping process 12"}},
      {"single child",
       {script.stopping_in(never), background},
       at_2s(Cause::hand_over),
       "2s TERM 10, 12s KILL 10, 12s KILL 11, 12s release 125",
       {"leave"},
       {.single_child = true}},
      {"lost",
       {script, background, timeout},
       at_2s(Cause::deletion),
       "2s KILL 10, 2s KILL 11, 2s KILL 13, 2s release 125",
       {"deleted", "killing process 13"}},
      {"lost with another user's process",
       {script, of_other_user},
       at_2s(Cause::deletion),
       "2s KILL 10, 3s exit 125",
       {"deleted", "continues without the claim in process 14 (p): kondctl has no permission"}},
      {"which is the first",
       {script.with(&WorkProcess::may_signal, false)},
       at_2s(Cause::deletion),
       "3s exit 125",
       {"deleted", "continues without the claim in process 10"}},
      {"it keeps the claim as long as it can",
       {script, of_other_user},
       at_2s(Cause::hand_over),
       "2s TERM 10, 32s exit 125",
       {"leave", "no permission to signal process 14", "continues without the claim"}},
  });
}

TEST(RunMachine, knows_by_the_time_that_the_guard_has_killed_a_reader) {
  const MonoTime start{seconds{1000}};
  const MonoTime end = start + seconds{60};
  RunMachine machine;
  std::ignore = machine.resume(HoldNotice{HoldNotice::State::granted, {end, end, end}, end}, start);
  std::ignore = machine.resume(CommandEnded{0, 0, {reader.process}}, start);
  EXPECT_EQ(std::get<ReleaseClaim>(machine.resume(ProcessesListed{}, end).actions.at(0)).code, 125);
}

TEST(WorkProcess, is_read_from_its_stat_whatever_its_name) {
  const auto parsed = [](const char* state, int threads, int ignored) {
    WorkProcess process;
    parse_process_stat(fmt::format("7 (a) Z (b) {} 1 7 7 0 -1 0 0 0 0 0 0 0 0 0 20 0 {} 0 9 0 0 0 0 0 0 0 0 0 0 {} 0\n",
                                   state, threads, ignored),
                       process);
    return std::tuple(process.name, process.is_zombie, process.ignores_interrupt);
  };
  EXPECT_EQ(parsed("S", 1, 6), std::tuple("a) Z (b", false, true));
  EXPECT_EQ(parsed("Z", 1, 4), std::tuple("a) Z (b", true, false));
  EXPECT_EQ(parsed("Z", 2, 0), std::tuple("a) Z (b", false, false));
}

TEST(WorkProcess, is_named_in_a_list_of_bounded_length) {
  EXPECT_EQ(describe(WorkProcesses{{.pid = -5}}), "process group 5");
  EXPECT_THAT(describe(WorkProcesses(25, reader.process)), testing::EndsWith(", 12 (p) and 5 more"));
}

}  // namespace
}  // namespace konductor::kondctl::test

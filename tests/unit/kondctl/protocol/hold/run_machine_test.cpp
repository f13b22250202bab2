#include "kondctl/protocol/hold/run_machine.hpp"

#include "kondctl/protocol/hold/renewals.hpp"
#include "kondctl/protocol/machine/deadlines.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <functional>
#include <map>
#include <ostream>
#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const MonoTime start{seconds{1000}};
constexpr Duration ttl = seconds{60};

std::string words_for(const RunAction& action, MonoTime since) {
  const auto span = [since](MonoTime time) {
    return std::to_string(std::chrono::duration_cast<milliseconds>(time - since).count()) + "ms";
  };
  if (std::holds_alternative<StartCommand>(action)) return "start";
  if (const auto* one = std::get_if<SignalCommand>(&action)) return "signal " + std::to_string(one->number);
  if (const auto* one = std::get_if<SetGuardDeadline>(&action)) return "guard " + span(one->kill_at);
  const auto* one = std::get_if<ReleaseClaim>(&action);
  if (one == nullptr) return "exit";
  return one->end.result == core::WorkResult::succeeded
             ? "succeeded"
             : (one->end.has_begun ? "release " : "unused ") + std::to_string(one->code);
}

using AnyEvent =
    std::variant<Woken, ClaimRenewed, ClaimLoss, CommandNotStarted, CommandEnded, SignalReceived, StopRequested>;

/// A machine that gets the notices of a StopMachine.
class Told {
 public:
  explicit Told(Duration stop_grace = seconds{10})
      : stop_({stop_grace, true}, {ttl, start + ttl}), machine_({.stop_grace = stop_grace}) {}

  /// What it says to do, in words; times count from the start.
  std::vector<std::string> tell(const AnyEvent& event, Duration at = {}) {
    std::vector<RunEvent> events;
    StopEvent of_claim;
    const auto route = [&](const auto& one) {
      if constexpr (std::is_convertible_v<decltype(one), StopEvent>) {
        of_claim = one;
      } else {
        events.emplace_back(one);
      }
    };
    std::visit(route, event);
    const StopStep news = stop_.resume(of_claim, start + at);
    events.append_range(news.notices);
    events.emplace_back(Woken{});
    std::vector<std::string> words;
    for (const RunEvent& one : events) {
      const RunStep step = machine_.resume(one, start + at);
      wake_at = earlier(news.wake_at, step.wake_at);
      errors.append_range(step.errors);
      for (const RunAction& action : step.actions) words.push_back(words_for(action, start));
    }
    return words;
  }

  Told& running() {
    tell(Woken{});
    return *this;
  }
  Told& stopping() {
    running().tell(Woken{}, seconds{49});
    return *this;
  }
  Told& releasing() {
    running().tell(CommandEnded{7, 0}, seconds{1});
    return *this;
  }

  std::optional<MonoTime> wake_at;
  std::vector<std::string> errors;

 private:
  StopMachine stop_;
  RunMachine machine_;
};

TEST(RunMachine, reports_success_only_for_a_command_that_ends_well_by_itself) {
  const auto after = [](const AnyEvent& event) {
    Told run;
    run.running().tell(event);
    return run.tell(CommandEnded{0, 0}).at(0);
  };
  EXPECT_EQ(after(Woken{}), "succeeded");
  EXPECT_EQ(after(SignalReceived{SIGWINCH}), "succeeded");
  EXPECT_EQ(after(SignalReceived{SIGTERM}), "release 0");
  EXPECT_EQ(after(ClaimLoss{"deleted", start + ttl}), "release 125");
}

TEST(RunMachine, starts_the_command_once_the_guard_knows) {
  Told run;
  EXPECT_THAT(run.tell(Woken{}), ElementsAre("guard 59500ms", "start"));
  EXPECT_EQ(run.wake_at, start + seconds{49});
}

TEST(RunMachine, stops_it_in_three_steps_before_the_claim_is_lost) {
  struct Case {
    Duration ttl, grace, terminate, kill, guard;
  };
  for (const Case& one :
       {Case{seconds{60}, seconds{10}, seconds{49}, seconds{59}, milliseconds{59500}},
        Case{seconds{6}, seconds{10}, milliseconds{3700}, milliseconds{5700}, milliseconds{5850}},
        Case{seconds{1}, seconds{10}, Duration{616667}, milliseconds{950}, milliseconds{975}},
        Case{seconds{60}, seconds{0}, seconds{59}, seconds{59}, milliseconds{59500}},
        Case{std::chrono::hours{1}, seconds{10}, seconds{3589}, seconds{3599}, milliseconds{3599500}}}) {
    const StopTimes times = stop_times(start + one.ttl, one.ttl, one.grace);
    EXPECT_EQ(times.terminate, start + one.terminate) << one.ttl.count();
    EXPECT_EQ(times.kill, start + one.kill) << one.ttl.count();
    EXPECT_EQ(times.guard, start + one.guard) << one.ttl.count();
    EXPECT_LT(times.guard, start + one.ttl);
  }
}

// Each event in each state: what is done, at a time at which nothing else is due.
TEST(RunMachine, answers_each_event_in_each_state) {
  using Words = std::vector<std::string>;
  struct State {
    std::string name;
    std::function<void(Told&)> reach;
    Duration now;
  };
  const std::vector<State> states{{"running", [](Told& run) { run.running(); }, seconds{1}},
                                  {"stopping", [](Told& run) { run.stopping(); }, seconds{50}},
                                  {"releasing", [](Told& run) { run.releasing(); }, seconds{2}}};
  const std::map<std::string, AnyEvent> events{{"time", Woken{}},
                                               {"ended", CommandEnded{7, 0}},
                                               {"killed", CommandEnded{137, SIGKILL}},
                                               {"interrupt", SignalReceived{SIGINT}},
                                               {"terminate", SignalReceived{SIGTERM}},
                                               {"user 1", SignalReceived{SIGUSR1}},
                                               {"renewed", ClaimRenewed{start + seconds{100}}},
                                               {"renewed late", ClaimRenewed{start + seconds{20}}},
                                               {"lost", ClaimLoss{"why", start}},
                                               {"revoked", ClaimLoss{"why", start + seconds{55}}}};
  const std::map<std::string, Words> expected{
      {"running/ended", {"release 7"}},
      {"running/killed", {"release 137"}},
      {"running/interrupt", {"signal 2"}},
      {"running/terminate", {"signal 15"}},
      {"running/user 1", {"signal 10"}},
      {"running/renewed", {"guard 99500ms"}},
      {"running/lost", {"guard 1000ms", "signal 9"}},
      {"running/revoked", {"guard 11500ms", "signal 15", "signal 18"}},
      {"stopping/ended", {"release 125"}},
      {"stopping/killed", {"release 125"}},
      {"stopping/interrupt", {"signal 2"}},
      {"stopping/terminate", {"signal 15"}},
      {"stopping/user 1", {"signal 10"}},
      {"stopping/renewed", {"guard 99500ms"}},
      {"stopping/lost", {"guard 50000ms", "signal 9"}},
      {"stopping/revoked", {"guard 54500ms"}},
  };
  for (const State& state : states) {
    for (const auto& [name, event] : events) {
      Told run;
      state.reach(run);
      const std::string key = state.name + "/" + name;
      const auto found = expected.find(key);
      EXPECT_EQ(run.tell(event, state.now), found == expected.end() ? Words{} : found->second) << key;
    }
  }
}

TEST(RunMachine, says_what_the_command_says) {
  for (const int code : {1, 3, 125, 137, 143}) {
    Told run;
    EXPECT_THAT(run.running().tell(CommandEnded{code, code > 128 ? code - 128 : 0}, seconds{5}),
                ElementsAre("release " + std::to_string(code)));
    EXPECT_THAT(run.errors, IsEmpty());
  }
}

TEST(RunMachine, gives_back_before_it_says_that_there_is_no_such_command) {
  Told run;
  run.tell(Woken{});
  EXPECT_THAT(run.tell(CommandNotStarted{126, "\"x\" could not be run"}), ElementsAre("unused 126"));
  EXPECT_THAT(run.errors, ElementsAre("\"x\" could not be run"));
}

TEST(TimeLeft, is_short_enough_to_read) {
  EXPECT_EQ(time_left(start, start + std::chrono::microseconds{5'744'214}), "5.7s");
  EXPECT_EQ(time_left(start, start + seconds{10}), "10s");
  EXPECT_EQ(time_left(start, start + milliseconds{99}), "0s");
  EXPECT_EQ(time_left(start, start - seconds{1}), "0s");
}

TEST(RunMachine, terminates_then_kills_when_renewals_fail) {
  Told run;
  run.running();
  EXPECT_THAT(run.tell(Woken{}, milliseconds{48999}), IsEmpty());
  EXPECT_THAT(run.tell(Woken{}, seconds{49}), ElementsAre("guard 59500ms", "signal 15", "signal 18"));
  EXPECT_EQ(run.wake_at, start + seconds{59});
  EXPECT_THAT(run.tell(Woken{}, milliseconds{58999}), IsEmpty());
  EXPECT_THAT(run.tell(Woken{}, seconds{59}), ElementsAre("guard 59000ms", "signal 9"));
  EXPECT_THAT(run.tell(Woken{}, seconds{60}), IsEmpty());
  EXPECT_THAT(run.tell(CommandEnded{137, SIGKILL}, seconds{60}), ElementsAre("release 125"));
  EXPECT_THAT(run.errors, ElementsAre(HasSubstr("could not be renewed, and expires in 11s")));
}

TEST(RunMachine, goes_on_after_each_renewal) {
  Told run;
  run.running();
  for (int round = 1; round < 100; ++round) {
    const Duration at = seconds{20} * round;
    EXPECT_EQ(run.tell(ClaimRenewed{start + at + ttl}, at).size(), 1U);
    EXPECT_EQ(run.wake_at, start + at + seconds{49});
  }
  EXPECT_THAT(run.errors, IsEmpty());
}

TEST(RunMachine, is_lost_although_the_command_ends_well_once_it_was_told_to_end) {
  Told run;
  run.stopping().tell(ClaimRenewed{start + seconds{109}}, milliseconds{49500});
  EXPECT_THAT(run.tell(CommandEnded{0, 0}, seconds{50}), ElementsAre("release 125"));
}

TEST(RunMachine, knows_by_the_time_that_the_guard_has_killed_the_command) {
  Told run;
  EXPECT_THAT(run.running().tell(CommandEnded{137, SIGKILL}, seconds{300}), ElementsAre("release 125"));
  EXPECT_THAT(run.errors, ElementsAre(HasSubstr("guard killed the command")));
  Told well;
  EXPECT_THAT(well.running().tell(CommandEnded{0, 0}, seconds{300}), ElementsAre("succeeded"));
}

TEST(RunMachine, takes_no_renewal_for_good_that_it_hears_of_after_the_guards_time) {
  Told run;
  run.running().tell(ClaimRenewed{start + seconds{80}}, milliseconds{59500});
  EXPECT_THAT(run.tell(CommandEnded{137, SIGKILL}, milliseconds{59501}), ElementsAre("release 125"));
}

TEST(RunMachine, hurries_at_the_second_interrupt_and_kills_at_the_third) {
  Told run;
  run.running();
  EXPECT_THAT(run.tell(SignalReceived{SIGINT}, seconds{1}), ElementsAre("signal 2"));
  EXPECT_EQ(run.wake_at, start + seconds{49});
  EXPECT_THAT(run.tell(SignalReceived{SIGINT}, seconds{3}), ElementsAre("signal 2"));
  EXPECT_EQ(run.wake_at, start + seconds{5});
  EXPECT_THAT(run.tell(Woken{}, seconds{5}), ElementsAre("signal 9"));
  EXPECT_THAT(run.tell(CommandEnded{137, SIGKILL}, seconds{5}), ElementsAre("release 137"));
  Told impatient;
  impatient.running().tell(SignalReceived{SIGINT}, seconds{1});
  EXPECT_THAT(impatient.tell(SignalReceived{SIGINT}, milliseconds{1003}), IsEmpty()) << "timeout(1) sends each twice";
  impatient.tell(SignalReceived{SIGINT}, milliseconds{1100});
  EXPECT_THAT(impatient.tell(SignalReceived{SIGINT}, milliseconds{1200}), ElementsAre("signal 2", "signal 9"));
  EXPECT_THAT(impatient.errors, ElementsAre(HasSubstr("SIGINT again")));
}

TEST(RunMachine, does_not_wait_for_the_release_after_two_interrupts) {
  Told run;
  run.releasing();
  EXPECT_THAT(run.tell(SignalReceived{SIGINT}, seconds{2}), IsEmpty());
  EXPECT_THAT(run.tell(SignalReceived{SIGINT}, seconds{3}), ElementsAre("exit"));
}

TEST(RunMachine, starts_nothing_in_the_last_part_of_a_ttl) {
  Told run;
  EXPECT_THAT(run.tell(Woken{}, seconds{49}), ElementsAre("unused 125"));
}

TEST(RunMachine, kills_within_the_grace_that_is_left) {
  Told run(seconds{3});
  run.running();
  EXPECT_THAT(run.tell(ClaimLoss{"asked back", start + seconds{30}}, seconds{10}),
              ElementsAre("guard 13500ms", "signal 15", "signal 18"));
  EXPECT_EQ(run.wake_at, start + seconds{13}) << "its own grace is shorter";
  Told patient;
  patient.running().tell(ClaimLoss{"asked back", start + seconds{15}}, seconds{10});
  EXPECT_EQ(patient.wake_at, start + seconds{14}) << "what the claim leaves is shorter";
}

TEST(RunMachine, does_not_call_a_hand_over_a_loss) {
  const ClaimLoss asked{"widget team/q asks this holder to leave", start + seconds{30}, false, true};
  Told run;
  run.running().tell(asked, seconds{10});
  EXPECT_THAT(run.tell(CommandEnded{0, 0}, seconds{11}), ElementsAre("release 125"));
  EXPECT_THAT(run.errors, ElementsAre("stopping the command: widget team/q asks this holder to leave"));
  Told lost;
  lost.running().tell(ClaimLoss{"somebody deleted it", start}, seconds{10});
  EXPECT_THAT(lost.errors, ElementsAre("stopping the command: the claim is lost: somebody deleted it"));
}

TEST(RunMachine, gives_the_whole_grace_after_a_requested_stop_while_the_claim_is_renewed) {
  Told told(/*stop_grace=*/seconds{90});
  told.running();
  EXPECT_THAT(told.tell(StopRequested{"closed"}, seconds{1}), ElementsAre("signal 15", "signal 18"));
  EXPECT_THAT(told.errors, ElementsAre("stopping the command: closed"));
  EXPECT_THAT(told.tell(ClaimRenewed{start + seconds{200}}, seconds{30}), ElementsAre("guard 199500ms"));
  EXPECT_EQ(told.wake_at, start + seconds{91});
  EXPECT_THAT(told.tell(Woken{}, seconds{91}), ElementsAre("signal 9"));
  EXPECT_THAT(told.tell(CommandEnded{137, SIGKILL}, seconds{92}), ElementsAre("release 125"));
}

TEST(RunMachine, kills_earlier_if_the_claim_is_lost_after_a_requested_stop) {
  Told told(/*stop_grace=*/seconds{90});
  told.running().tell(StopRequested{"closed"}, seconds{1});
  EXPECT_THAT(told.tell(Woken{}, seconds{59}), testing::Contains("signal 9"));
}

TEST(RunMachine, starts_nothing_after_a_requested_stop) {
  RunMachine machine;
  const RunStep step = machine.resume(StopRequested{"closed"}, start);
  ASSERT_EQ(step.actions.size(), 1U);
  EXPECT_EQ(words_for(step.actions.front(), start), "unused 125");
  const MonoTime far = start + ttl;
  EXPECT_THAT(machine.resume(HoldNotice{HoldNotice::State::granted, {far, far, far}, far}, start).actions, IsEmpty());
}

}  // namespace
}  // namespace konductor::kondctl::test

// A server that takes about as long to answer as a claim lives.
#include "kondctl/protocol/hold/run_machine.hpp"
#include "tests/unit/kondctl/protocol/claim_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <utility>

namespace konductor::kondctl::test {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

// Granted 8 s after the create, for 12 s: it is renewed before it is reported. Every later answer takes `way`.
ClaimWorld world_with_slow_renewals(Duration way) {
  ClaimWorld world(true, true);
  world.request.ttl = seconds{12};
  world.on_created = [](ClaimWorld& w) { w.at(seconds{8}, [](ClaimWorld& later) { later.grant("12s"); }); };
  for (int request = 2; request < 1000; ++request) world.ways[request] = way;
  return world;
}

TEST(ClaimSlowServer, is_told_of_no_grant_for_which_run_would_start_no_command) {
  int reported = 0;
  for (int way = 5000; way < 9000; way += 100) {
    ClaimWorld world = world_with_slow_renewals(milliseconds{way});
    const ClaimOutcome outcome = world.run();
    if (!outcome.grant) continue;
    ++reported;
    StopMachine stop({}, {outcome.grant->ttl, outcome.grant->lost_at});
    const RunStep step = RunMachine().resume(stop.resume(Woken{}, world.now()).notices.at(0), world.now());
    const bool starts = std::ranges::any_of(
        step.actions, [](const RunAction& action) { return std::holds_alternative<StartCommand>(action); });
    EXPECT_TRUE(starts) << way << " ms: " << testing::PrintToString(step.errors);
  }
  EXPECT_GT(reported, 5);
}

TEST(ClaimSlowServer, is_asked_once_more_where_the_grant_may_be_over) {
  ClaimWorld world = world_with_slow_renewals(milliseconds{5900});
  world.ways[2] = milliseconds{6100};
  const ClaimOutcome outcome = world.run();
  ASSERT_TRUE(outcome.grant) << outcome.message;
  EXPECT_THAT(world.sent, ElementsAre("GET widgets", "POST tickets", "PATCH tickets", "PATCH tickets"));
  EXPECT_THAT(world.notes, Contains(HasSubstr("answers too slowly for a TTL of 12s")));
  EXPECT_GE(outcome.grant->lost_at, world.now() + seconds{6});
}

// `kondctl serve` sends these requests past all others, which a thousand waiters must not do.
TEST(ClaimSlowServer, gets_only_the_renewal_of_a_granted_claim_as_one_that_keeps_a_grant) {
  ClaimWorld granted = world_with_slow_renewals({});
  ASSERT_TRUE(granted.run().grant);
  EXPECT_EQ(granted.sent_for_grant, 1);

  ClaimWorld waiting(true, false);
  waiting.on_created = nullptr;
  waiting.request.ttl = seconds{12};
  waiting.settings.deadline = waiting.start + seconds{60};
  ASSERT_FALSE(waiting.run().grant);
  EXPECT_THAT(waiting.sent, Contains("PATCH tickets"));
  EXPECT_EQ(waiting.sent_for_grant, 0);
}

TEST(ClaimSlowServer, keeps_no_permit_for_ever_that_it_never_reports) {
  ClaimWorld world = world_with_slow_renewals(milliseconds{8500});
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::unreachable);
  EXPECT_THAT(outcome.message, HasSubstr("use a longer --ttl"));
  EXPECT_FALSE(world.holds()) << outcome.message;
  EXPECT_LT(world.elapsed(), seconds{60});
}

TEST(ClaimSlowServer, does_not_say_of_what_was_granted_that_its_turn_has_not_come) {
  ClaimWorld world = world_with_slow_renewals(milliseconds{8500});
  world.settings.deadline = world.start + seconds{20};  // while the second renewal is under way
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::timed_out);
  EXPECT_LE(world.elapsed(), seconds{20} + withdrawal_timeout);
  EXPECT_THAT(outcome.message, Not(HasSubstr("its turn has not come")));
}

TEST(ClaimSlowServer, is_given_up_in_time) {
  ClaimWorld world = world_with_slow_renewals(milliseconds{8500});
  world.settings.deadline = world.start + milliseconds{25'500};  // just after the second renewal is answered
  EXPECT_FALSE(world.run().grant);
  EXPECT_LE(world.elapsed(), milliseconds{25'500} + withdrawal_timeout);
}

TEST(ClaimSlowServer, is_no_reason_to_say_not_available_of_what_was_granted) {
  ClaimWorld world(false, true);
  world.request.ttl = seconds{3};
  world.on_created = [](ClaimWorld& w) { w.grant("3s"); };
  for (int request = 0; request < 100; ++request) world.ways[request] = milliseconds{2200};
  EXPECT_EQ(world.run().code, ExitCode::unreachable);
}

TEST(ClaimSlowServer, keeps_nobody_from_giving_up) {
  for (const Signal signal : {Signal::interrupt, Signal::terminate}) {
    ClaimWorld world = world_with_slow_renewals(milliseconds{8500});
    world.request.pod.reset();
    world.at(seconds{20}, [signal](ClaimWorld& w) {
      w.ways.clear();
      w.signal(signal);
    });
    const ClaimOutcome outcome = world.run();
    EXPECT_TRUE(world.claim.is_null()) << outcome.message;
    EXPECT_LE(world.elapsed(), seconds{23});
  }
}

// The look between two renewals succeeds each time.
TEST(ClaimSlowServer, that_refuses_each_renewal_as_a_conflict_is_asked_less_and_less_often) {
  ClaimWorld world = world_with_slow_renewals({});
  world.refusals["PATCH"] = status_of(409, "Conflict", "no");
  world.settings.deadline = world.start + seconds{100};
  EXPECT_FALSE(world.run().grant);
  EXPECT_LE(world.sent.size(), 200U);
}

// ---- what is driven step by step, as nobody sets its alarm in time

class Frozen : public testing::Test {
 protected:
  Frozen() {
    request.ttl = seconds{12};
    settings.deadline = start + seconds{20};
    machine.emplace(request, settings, start);
    ClaimStep step = resume(Woken{}, {});
    step = resume(ResponseReceived{step.send.at(0).id, answer(200, kept.primitive)}, milliseconds{1});
    claim = json::parse(step.send.at(0).request.body);
    claim["metadata"]["uid"] = "u-1";
    claim["metadata"]["resourceVersion"] = "101";
    claim["metadata"]["creationTimestamp"] = "2023-11-14T22:13:20Z";
    step = resume(ResponseReceived{step.send.at(0).id, answer(201, claim)}, milliseconds{2});
    watch = step.watch.value().id;
  }

  ClaimStep resume(const MachineEvent& event, Duration at) { return machine->resume(event, {start + at, epoch + at}); }

  static void expect_withdrawal(const ClaimStep& step) {
    ASSERT_EQ(step.send.size(), 1U);
    EXPECT_EQ(step.send[0].request.method, kube::Method::delete_);
    EXPECT_GT(step.send[0].time, Duration{0});
  }

  const ClaimWorld kept{true, true};  // its kind belongs to it
  const MonoTime start{seconds{1000}};
  ClaimRequest request = kept.request;
  ClaimSettings settings;
  std::optional<ClaimMachine> machine;
  json claim;
  std::uint64_t watch = 0;
};

TEST_F(Frozen, beyond_its_deadline_it_still_gives_back_what_it_holds) {
  claim["status"] = {{"phase", "Granted"}, {"token", 7001}, {"units", 1}, {"ttl", "12s"}};
  const ClaimStep step = resume(ObjectUpdated{watch, std::make_shared<const json>(claim)}, seconds{8});
  ASSERT_EQ(step.send.size(), 1U) << "a renewal";
  expect_withdrawal(resume(ResponseReceived{step.send[0].id, answer(200, claim)}, seconds{21}));
}

TEST_F(Frozen, for_a_moment_at_its_deadline_it_still_withdraws_what_waits) {
  expect_withdrawal(resume(Woken{}, milliseconds{20'100}));
}

}  // namespace
}  // namespace konductor::kondctl::test

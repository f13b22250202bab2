// A claim of this name is there already: of an earlier life, of another container, or one that is over.
#include "kube/values/time.hpp"
#include "tests/unit/kondctl/protocol/claim_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace konductor::kondctl::test {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

json old_claim(const std::string& phase, int size = 1) {
  json claim = {{"metadata", {{"name", "q-1"}, {"namespace", "team"}, {"uid", "u-old"}, {"resourceVersion", "50"}}},
                {"spec", {{"widget", "q"}, {"size", size}, {"wait", true}, {"requestedAt", "2020-01-01T00:00:00Z"}}}};
  if (!phase.empty()) claim["status"] = {{"phase", phase}, {"token", 6001}, {"ttl", "5m"}};
  return claim;
}

TEST(ClaimMachine, replaces_a_terminal_claim_of_the_same_name) {
  for (const std::string phase : {"Denied", "Expired", "Revoked"}) {
    ClaimWorld world(true);
    world.claim = old_claim(phase);
    const ClaimOutcome outcome = world.run();
    EXPECT_EQ(outcome.code, ExitCode::done) << phase << outcome.message;
    EXPECT_THAT(world.sent,
                ElementsAre("GET widgets", "POST tickets", "GET tickets", "DELETE tickets", "POST tickets"));
    EXPECT_EQ(world.bodies[3]["preconditions"]["uid"], "u-old");
    EXPECT_EQ(world.bodies[3]["preconditions"]["resourceVersion"], "50");
    EXPECT_NE(world.claim["metadata"]["uid"], "u-old");
  }
}

TEST(ClaimMachine, warns_that_a_second_acquire_of_one_holder_excludes_nobody) {
  for (const Keeper keeper : {Keeper::nobody, Keeper::process}) {
    ClaimWorld world(true);
    world.request.keeper = keeper;
    world.claim = old_claim("Granted");
    EXPECT_EQ(world.run().code, ExitCode::done);
    EXPECT_EQ(testing::Value(world.notes, Contains(HasSubstr("do not exclude each other: use --slot"))),
              keeper == Keeper::nobody);
  }
}

TEST(ClaimMachine, replaces_a_waiting_claim_whose_ttl_is_too_short_and_refuses_a_held_one) {
  for (const std::string phase : {"Pending", "Granted"}) {
    ClaimWorld world(true);
    world.primitive["spec"]["ttl"] = "8h";
    world.claim = old_claim(phase);
    world.claim["spec"]["ttl"] = "5m";
    world.request.ttl = std::chrono::hours{1};
    EXPECT_EQ(world.run().code, phase == "Pending" ? ExitCode::done : ExitCode::failed);
    EXPECT_EQ(world.claim["spec"]["ttl"], phase == "Pending" ? "1h" : "5m");
  }
}

TEST(ClaimMachine, never_adopts_a_grant_that_is_used_up) {
  ClaimWorld world(true);
  world.claim = old_claim("Granted");
  world.claim["status"]["units"] = 0;
  const ClaimOutcome outcome = world.run();
  ASSERT_TRUE(outcome.grant) << outcome.message;
  EXPECT_NE(outcome.grant->uid, "u-old");
}

TEST(ClaimMachine, reports_spent_units_once_however_late_it_learns_of_its_claim) {
  struct Case {
    bool is_answer_lost;
    int delay;  // of the answer to the create, in seconds
    ExitCode code;
  };
  for (const Case one :
       {Case{true, 1, ExitCode::done}, Case{true, 11, ExitCode::unreachable}, Case{false, 11, ExitCode::unreachable}}) {
    SCOPED_TRACE(testing::Message() << one.is_answer_lost << " " << one.delay);
    auto kind = widget_kind();
    kind.use_within = 5'000'000;
    ClaimWorld world(true);
    world.request.kind = &kind;
    world.request.starts_work = false;
    world.request.counts_once = true;
    world.watch_forbidden = true;
    world.ways[1] = seconds{one.delay};
    if (one.is_answer_lost) world.faults[1] = ClaimWorld::Fault::answer_lost;
    int counted = 0;
    world.on_created = [&counted](ClaimWorld& at) {
      ++counted;
      at.set_status({{"phase", "Granted"}, {"token", 1}, {"units", 0}});
      at.at(seconds{10}, [](ClaimWorld& later) { later.delete_claim(); });
    };
    const ClaimOutcome outcome = world.run();
    EXPECT_EQ(counted, 1);
    EXPECT_EQ(outcome.code, one.code);
    EXPECT_EQ(!outcome.message.contains("may have been counted"), one.code == ExitCode::done);
  }
}

TEST(ClaimMachine, asks_again_only_after_the_outcome_of_an_earlier_process_is_recorded) {
  auto kind = widget_kind();
  kind.holders_report = true;
  ClaimWorld world(true);
  world.request.kind = &kind;
  world.claim = old_claim("Granted");
  world.claim["spec"]["outcome"] = "Failed";
  world.at(seconds{5}, [](ClaimWorld& at) { at.set_status({{"phase", "Finished"}}); });
  const ClaimOutcome outcome = world.run();
  ASSERT_TRUE(outcome.grant) << outcome.message;
  EXPECT_NE(outcome.grant->uid, "u-old");
  EXPECT_GE(world.elapsed(), seconds{5});
}

// The operator answers at once, grants `granted` later, and kondctl sees that grant `late` after it.
TEST(ClaimMachine, uses_a_consumed_grant_only_while_it_is_fresh_whatever_the_date_header_says) {
  struct Case {
    int date_ahead, granted, late;
    bool is_used;
  };
  for (const Case one : {Case{0, 0, 4, true}, Case{0, 0, 6, false}, Case{0, 60, 4, true}, Case{0, 60, 6, false},
                         Case{7, 0, 0, true}, Case{7, 0, 4, true}, Case{7, 0, 6, false}, Case{7, 60, 0, true},
                         Case{3600, 60, 2, true}, Case{7, 60, 6, false}}) {
    auto kind = widget_kind();
    kind.use_within = 5'000'000;
    ClaimWorld world(false);
    world.request.kind = &kind;
    world.settings.deadline = world.start + seconds{100};
    const kube::WallTime began = epoch - seconds{one.date_ahead};  // on the operator's clock
    world.on_created = [&](ClaimWorld& at) {
      const json waits = {{"type", "Granted"}, {"status", "False"}, {"lastTransitionTime", kube::to_rfc3339(began)}};
      at.set_status({{"phase", "Pending"}, {"conditions", json::array({waits})}});
      at.at(seconds{one.granted + one.late}, [&](ClaimWorld& later) {
        later.set_status({{"phase", "Granted"},
                          {"token", 1},
                          {"units", 0},
                          {"grantedAt", kube::to_rfc3339_micro(began + seconds{one.granted})}});
      });
    };
    const ClaimOutcome outcome = world.run();
    SCOPED_TRACE(testing::Message() << one.date_ahead << " " << one.granted << " " << one.late);
    EXPECT_EQ(outcome.code, one.is_used ? ExitCode::done : ExitCode::not_available);
    EXPECT_EQ(!outcome.message.contains("has expired, because it is older than 5s"), one.is_used);
  }
}

TEST(ClaimMachine, adopts_a_claim_of_an_earlier_life_and_renews_before_it_says_so) {
  ClaimWorld world(true);
  world.claim = old_claim("Granted");
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::done) << outcome.message;
  ASSERT_TRUE(outcome.grant);
  EXPECT_TRUE(outcome.grant->adopted);
  EXPECT_EQ(outcome.grant->token, 6001);
  EXPECT_EQ(outcome.grant->uid, "u-old");
  EXPECT_THAT(world.sent, Contains("PATCH tickets"));
  EXPECT_TRUE(world.claim["spec"].contains("renewTime"));
}

TEST(ClaimMachine, adopts_a_waiting_claim_and_keeps_its_turn) {
  ClaimWorld world(true, true);
  world.claim = old_claim("Pending");
  world.claim["spec"]["pod"] = {{"name", "pod-1"}, {"uid", "u-pod"}};
  world.at(seconds{3}, [](ClaimWorld& w) { w.grant(); });
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::done) << outcome.message;
  EXPECT_EQ(world.claim["metadata"]["uid"], "u-old");
}

TEST(ClaimMachine, does_not_adopt_what_asks_for_something_else) {
  ClaimWorld held(true);
  held.claim = old_claim("Granted", 4);
  const ClaimOutcome outcome = held.run();
  EXPECT_EQ(outcome.code, ExitCode::failed);
  EXPECT_THAT(outcome.message, HasSubstr("spec.size"));
  EXPECT_TRUE(held.holds());

  ClaimWorld waiting(true);
  waiting.claim = old_claim("Pending", 4);
  EXPECT_EQ(waiting.run().code, ExitCode::done);
  EXPECT_NE(waiting.claim["metadata"]["uid"], "u-old");
}

TEST(ClaimMachine, waits_for_a_claim_that_is_being_deleted_to_go) {
  ClaimWorld world(true);
  world.claim = old_claim("Granted");
  world.claim["metadata"]["deletionTimestamp"] = "2024-01-01T00:00:00Z";
  world.at(seconds{2}, [](ClaimWorld& w) { w.delete_claim(); });
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::done) << outcome.message;
  EXPECT_GE(world.elapsed(), seconds{2});
}

// In a Pod, made by that container; empty: by one that did not say which.
json claim_of_container(const std::string& phase, const std::string& container) {
  json claim = old_claim(phase);
  claim["spec"]["pod"] = {{"name", "pod-1"}, {"uid", "u-pod"}};
  if (!container.empty()) claim["metadata"]["annotations"] = {{"sync.konductor.io/container", container}};
  return claim;
}

TEST(ClaimMachine, does_not_share_a_claim_with_another_container_of_its_pod) {
  for (const std::string phase : {"Granted", "Revoking", "Pending"}) {
    ClaimWorld world(true, true);
    world.claim = claim_of_container(phase, "a");
    world.request.container = "b";
    const ClaimOutcome outcome = world.run();
    EXPECT_EQ(outcome.code, ExitCode::usage);
    EXPECT_EQ(
        outcome.message,
        "the claim team/q-1 belongs to the container a of this Pod: use --slot NAME to give each container its own "
        "claim");
    EXPECT_EQ(world.claim, claim_of_container(phase, "a")) << "it is left alone";
    EXPECT_THAT(world.sent, ElementsAre("GET widgets", "POST tickets", "GET tickets"));
  }
}

TEST(ClaimMachine, shares_a_claim_with_an_earlier_life_of_its_container_and_where_one_is_not_known) {
  struct Case {
    std::string there, asks;
  };
  for (const Case& one : {Case{"a", "a"}, Case{"", "b"}, Case{"a", ""}}) {
    ClaimWorld world(true, true);
    world.claim = claim_of_container("Granted", one.there);
    world.request.container = one.asks;
    const ClaimOutcome outcome = world.run();
    EXPECT_EQ(outcome.code, ExitCode::done) << outcome.message;
    EXPECT_EQ(world.claim["metadata"]["uid"], "u-old") << one.there << one.asks;
  }
}

TEST(ClaimMachine, replaces_what_another_container_of_its_pod_has_lost) {
  ClaimWorld world(true, true);
  world.claim = claim_of_container("Expired", "a");
  world.request.container = "b";
  EXPECT_EQ(world.run().code, ExitCode::done);
  EXPECT_EQ(world.claim["metadata"]["annotations"]["sync.konductor.io/container"], "b");
}

TEST(ClaimMachine, asks_again_after_an_adopted_claim_was_revoked) {
  ClaimWorld world(true);
  world.claim = old_claim("Revoking");
  world.at(seconds{2}, [](ClaimWorld& w) { w.set_status({{"phase", "Revoked"}}); });
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::done) << outcome.message;
  EXPECT_NE(world.claim["metadata"]["uid"], "u-old");
}

}  // namespace
}  // namespace konductor::kondctl::test

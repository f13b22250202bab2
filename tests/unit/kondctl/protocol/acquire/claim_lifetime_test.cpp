#include "tests/unit/kondctl/protocol/claim_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace konductor::kondctl::test {
namespace {

using core::ClaimLifetime;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

void grant_with_pod(ClaimWorld& world) {
  auto status = world.claim.value("status", json::object());
  status.update({{"phase", "Granted"}, {"token", 7001}, {"units", 1}, {"ttl", "8760h"}, {"lifetime", "Pod"}});
  world.set_status(status);
}

/// The claim of a Pod that asked for lifetime Pod and was granted it.
json held_with_pod() {
  ClaimWorld world(true, true);
  world.request.lifetime = ClaimLifetime::pod;
  world.on_created = grant_with_pod;
  EXPECT_TRUE(world.run().grant);
  return world.claim;
}

TEST(ClaimMachineLifetime, is_asked_for_and_reported) {
  ClaimWorld world(true, true);
  world.request.lifetime = ClaimLifetime::pod;
  world.on_created = [](ClaimWorld& w) { w.at(seconds{3000}, grant_with_pod); };
  const auto outcome = world.run();
  ASSERT_TRUE(outcome.grant) << outcome.message;
  EXPECT_EQ(world.claim["spec"]["lifetime"], "Pod");
  EXPECT_EQ(outcome.grant->lifetime, ClaimLifetime::pod);
  EXPECT_THAT(world.sent, Not(testing::Contains("PATCH tickets"))) << "nothing has to be renewed";
}

TEST(ClaimMachineLifetime, of_a_claim_that_is_there_needs_no_renewal) {
  ClaimWorld later(true, true);
  later.request.lifetime = ClaimLifetime::pod;
  later.claim = held_with_pod();
  const auto again = later.run();
  ASSERT_TRUE(again.grant) << again.message;
  EXPECT_TRUE(again.grant->adopted);
  EXPECT_THAT(later.sent, ElementsAre("GET widgets", "POST tickets", "GET tickets"));
}

// Its end is that of the very Pod that asks: who waited for it would wait for ever.
TEST(ClaimMachineLifetime, keeps_a_claim_that_was_asked_back_for_a_container_that_starts_again) {
  const json held = held_with_pod();
  ClaimWorld later(true, true);
  later.request.lifetime = ClaimLifetime::pod;
  later.claim = held;
  later.claim["status"]["phase"] = "Revoking";
  const auto again = later.run();
  ASSERT_TRUE(again.grant) << again.message;
  EXPECT_EQ(again.grant->uid, held["metadata"]["uid"].get<std::string>());
}

TEST(ClaimMachineLifetime, of_a_held_claim_that_ends_by_time_is_not_taken_for_the_other) {
  ClaimWorld world(true, true);
  ASSERT_TRUE(world.run().grant);
  ClaimWorld later(true, true);
  later.request.lifetime = ClaimLifetime::pod;
  later.claim = world.claim;
  const auto outcome = later.run();
  EXPECT_FALSE(outcome.grant);
  EXPECT_THAT(outcome.message, HasSubstr("spec.lifetime"));
}

TEST(ClaimMachineLifetime, that_is_only_the_default_accepts_a_held_claim_that_ends_by_time) {
  ClaimWorld world(true, true);
  ASSERT_TRUE(world.run().grant);
  ClaimWorld later(true, true);
  later.request.lifetime = ClaimLifetime::pod;
  later.request.is_default_lifetime = true;
  later.claim = world.claim;
  const auto outcome = later.run();
  ASSERT_TRUE(outcome.grant) << outcome.message;
  EXPECT_EQ(outcome.grant->lifetime, ClaimLifetime::ttl);
}

TEST(ClaimMachineLifetime, pod_lets_a_repeated_acquire_replace_the_note) {
  ClaimWorld later(true, true);
  later.claim = held_with_pod();
  later.request.note = "second step";
  ASSERT_TRUE(later.run().grant);
  EXPECT_EQ(later.claim["metadata"]["annotations"]["sync.konductor.io/note"], "second step");
}

TEST(ClaimOfScript, is_refused_while_an_unrelated_script_lives_and_passes_on_when_that_has_exited) {
  struct Case {
    ScriptState first_script;
    ExitCode code;
    const char* script_afterwards;
  };
  for (const Case& one :
       {Case{ScriptState::unrelated, ExitCode::usage, "7/100"}, Case{ScriptState::ancestor, ExitCode::done, "7/100"},
        Case{ScriptState::exited, ExitCode::done, "9/200"}}) {
    ClaimWorld world(true, true);
    world.claim = held_with_pod();
    world.claim["metadata"]["annotations"][script_annotation] = "7/100";
    world.request.script = "9/200";
    world.settings.state_of_script = [&one](const std::string& script) {
      return script == "7/100" ? one.first_script : ScriptState::ancestor;
    };
    EXPECT_EQ(world.run().code, one.code);
    EXPECT_TRUE(world.holds());
    EXPECT_EQ(world.claim["metadata"]["annotations"][script_annotation], one.script_afterwards);
  }
}

TEST(ClaimOfScript, goes_to_only_one_of_two_scripts_that_take_it_over_at_once) {
  ClaimWorld world(true, true);
  world.claim = held_with_pod();
  world.claim["metadata"]["annotations"][script_annotation] = "7/100";
  world.request.script = "9/200";
  world.settings.state_of_script = [](const std::string& script) {
    return script == "7/100" ? ScriptState::exited : ScriptState::unrelated;
  };
  world.watch_forbidden = true;
  world.at(hop * 11 / 2, [](ClaimWorld& w) {  // between the GET of the claim and the PATCH
    w.claim["metadata"]["annotations"][script_annotation] = "8/150";
    w.claim["metadata"]["resourceVersion"] = "900";
  });
  EXPECT_THAT(world.run().message, HasSubstr("another script of this container, process 8"));
  EXPECT_THAT(world.sent, testing::Contains("PATCH tickets"));
  EXPECT_EQ(world.claim["metadata"]["annotations"][script_annotation], "8/150");
}

}  // namespace
}  // namespace konductor::kondctl::test

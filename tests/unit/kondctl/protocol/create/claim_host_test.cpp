// The claim of this name is of the same holder, who may work on another host.
#include "kondctl/protocol/create/claim_host.hpp"

#include "tests/unit/kondctl/protocol/claim_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace konductor::kondctl::test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// `host` is empty for a claim of a former release.
void find_claim_of(ClaimWorld& world, const std::string& host, const std::string& phase = "Granted") {
  world.request.host = "db-0/boot-here/1";
  world.request.keeper = Keeper::process;
  world.claim = {{"metadata", {{"name", "q-1"}, {"namespace", "team"}, {"uid", "u-old"}, {"resourceVersion", "50"}}},
                 {"spec", {{"widget", "q"}, {"wait", true}}},
                 {"status", {{"phase", phase}, {"token", 6001}, {"ttl", "5m"}}}};
  if (!host.empty()) world.claim["metadata"]["annotations"][host_annotation] = host;
}

TEST(ClaimOfAnotherHost, is_not_available_and_stays_untouched) {
  for (const std::string host : {"db-0/boot-there/1", ""}) {
    for (const std::string phase : {"Pending", "Granted", "Revoking"}) {
      ClaimWorld world(false);
      find_claim_of(world, host, phase);
      const ClaimOutcome outcome = world.run();
      EXPECT_EQ(outcome.code, ExitCode::not_available) << phase;
      EXPECT_THAT(outcome.message, HasSubstr(host.empty() ? "does not name" : "on another host, \"db-0\""));
      EXPECT_THAT(world.sent, ElementsAre("GET widgets", "POST tickets", "GET tickets"));
    }
  }
}

TEST(ClaimOfAnotherHost, is_followed_by_a_new_claim_after_its_end) {
  for (const bool is_released : {true, false}) {
    for (const bool polls : {false, true}) {
      ClaimWorld world(true);
      find_claim_of(world, "db-0/boot-there/1");
      world.watch_forbidden = polls;
      world.at(seconds{50}, [](ClaimWorld& w) { w.set_status({{"ttl", "5m"}}); });
      world.at(seconds{100}, [is_released](ClaimWorld& w) {
        if (is_released) return w.delete_claim();
        w.set_status({{"phase", "Expired"}});
      });
      const ClaimOutcome outcome = world.run();
      ASSERT_TRUE(outcome.grant) << outcome.message;
      EXPECT_EQ(outcome.grant->token, 7001);
      EXPECT_FALSE(outcome.grant->adopted);
      EXPECT_GE(world.elapsed(), seconds{100});
      EXPECT_LE(world.elapsed(), polls ? seconds{106} : seconds{101});
      EXPECT_LE(world.sent.size(), polls ? 35U : 6U);
      EXPECT_EQ(world.claim["metadata"]["annotations"][host_annotation], world.request.host);
      EXPECT_THAT(world.notes, testing::AllOf(testing::SizeIs(2), testing::Each(HasSubstr("on another host"))));
    }
  }
}

TEST(ClaimOfAnotherHost, stays_after_a_timeout) {
  ClaimWorld world(true);
  find_claim_of(world, "db-0/boot-there/1", "Pending");
  world.faults[1] = ClaimWorld::Fault::answer_lost;
  world.settings.deadline = world.start + seconds{30};
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::timed_out);
  EXPECT_THAT(outcome.message, HasSubstr("on another host"));
  EXPECT_EQ(world.claim["metadata"]["uid"], "u-old");
}

TEST(ClaimOfAnotherHost, is_still_taken_over_by_acquire) {
  ClaimWorld world(true);
  find_claim_of(world, "db-0/boot-there/1");
  world.request.keeper = Keeper::nobody;
  EXPECT_EQ(world.run().grant.value().token, 6001);
}

TEST(ClaimOfThisHost, is_taken_over_at_once) {
  ClaimWorld world(true);
  find_claim_of(world, "db-0/boot-here/1");
  EXPECT_EQ(world.run().grant.value().token, 6001);
  EXPECT_LT(world.elapsed(), seconds{1});
}

}  // namespace
}  // namespace konductor::kondctl::test

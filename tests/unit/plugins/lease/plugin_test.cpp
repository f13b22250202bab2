#include "tests/unit/plugins/vtable.hpp"

#include <konductor/plugin.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::plugin_test::lease_plugin {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr std::int64_t second = 1'000'000;
constexpr std::int64_t now = 1'705'314'600 * second;  // 2024-01-15T10:30:00Z

const konductor_kind& kind() {
  return *load(LEASE_SO).kinds[0];
}

TestClaim waiter(std::int64_t priority, const char* holder) {
  return {.priority = priority, .created = now - 5 * second, .holder = holder};
}
TestClaim holder(std::int64_t priority, const char* name) {
  TestClaim claim = waiter(priority, name);
  claim.state = KONDUCTOR_GRANTED;
  claim.granted_at = now - 2 * second;
  claim.token = 42;
  return claim;
}

TEST(LeasePlugin, grants_one_at_a_time_through_the_vtable) {
  World world{.now = now, .claims = {waiter(1, "pod-a"), waiter(0, "pod-b")}};
  const Output first = decide(kind(), world);
  EXPECT_EQ(first.returned, 0);
  EXPECT_THAT(first.granted(), ElementsAre(0));
  EXPECT_EQ(first.reason_of(1), "Waiting");
  EXPECT_EQ(
      first.status,
      R"({"phase":"Held","holder":"pod-a","acquired":"2024-01-15T10:30:00Z","token":null,"transitions":0,"waiting":1})");
  EXPECT_EQ(first.state, R"({"holder":"pod-a","transitions":0})");
  ASSERT_NE(first.condition("Ready"), nullptr);
  EXPECT_EQ(first.condition("Ready")->status, KONDUCTOR_TRUE);
  EXPECT_EQ(first.condition("Revoking")->status, KONDUCTOR_FALSE);

  apply(world, first);
  const Output again = decide(kind(), world);
  EXPECT_THAT(again.granted(), IsEmpty());
  EXPECT_FALSE(again.state);
}

TEST(LeasePlugin, serves_namespaces_in_turn_also_with_priorities_of_its_own) {
  World world{.spec = R"({"fairness":"Namespace","maxPriority":0})", .now = now};
  world.claims = {{.priority = 9, .created = now - 5 * second, .key = "a/1", .last_served = 7},
                  {.priority = 1, .created = now - 4 * second, .key = "b/1", .last_served = 4}};
  EXPECT_THAT(decide(kind(), world).granted(), ElementsAre(1));
  world.spec = R"({"maxPriority":0})";
  EXPECT_THAT(decide(kind(), world).granted(), ElementsAre(0));
}

TEST(LeasePlugin, asks_a_holder_back_with_the_grace_of_the_lease) {
  World world{.spec = R"({"ttl":"5m","preemptionPolicy":"PreemptLowerPriority","gracePeriod":"20s"})", .now = now};
  world.claims = {waiter(9, "pod-a"), holder(1, "pod-b")};
  const Output output = decide(kind(), world);
  ASSERT_THAT(output.with(KONDUCTOR_REVOKE), ElementsAre(1));
  EXPECT_EQ(output.reason_of(1), "Preempted");
  EXPECT_EQ(output.verdicts.front().grace, 20 * second);
  EXPECT_EQ(output.condition("Revoking")->status, KONDUCTOR_TRUE);
  EXPECT_THAT(output.condition("Revoking")->message, HasSubstr("pod-b is asked to leave"));
  EXPECT_THAT(output.status,
              HasSubstr(R"("phase":"Revoking","holder":"pod-b","acquired":"2024-01-15T10:29:58Z","token":42)"));

  world.claims[1].flag = false;
  EXPECT_THAT(decide(kind(), world).with(KONDUCTOR_REVOKE), IsEmpty()) << "preemptible: false";
  world.claims[1].flag = true;
  world.claims[1].created = 0;
  EXPECT_THAT(decide(kind(), world).with(KONDUCTOR_REVOKE), IsEmpty()) << "nobody knows yet what it asked for";
}

TEST(LeasePlugin, hands_over_to_the_claim_that_its_holder_names) {
  World world{.now = now, .claims = {waiter(9, "pod-a"), holder(1, "pod-b"), waiter(0, "pod-c")}};
  world.claims[1].successor = "uid-2";  // the claims' names are their uids here
  const Output noted = decide(kind(), world);
  ASSERT_TRUE(noted.state);
  world.state = *noted.state;
  EXPECT_THAT(decide(kind(), world).with(KONDUCTOR_REVOKE), ElementsAre(1));
  world.claims[1] = waiter(9, "pod-d");
  EXPECT_THAT(decide(kind(), world).granted(), ElementsAre(2));
}

TEST(LeasePlugin, hands_over_within_the_namespace_of_the_holder) {
  World world{.now = now, .claims = {holder(1, "pod-a"), waiter(0, "pod-b"), waiter(0, "pod-c")}};
  world.claims[0].key = "other/held";
  world.claims[1].key = "name/next";  // the Lease's own namespace is `name`
  world.claims[2].key = "other/next";
  world.claims[0].successor = "next";
  const Output noted = decide(kind(), world);
  ASSERT_TRUE(noted.state);
  world.state = *noted.state;
  world.claims[0] = waiter(9, "pod-d");
  EXPECT_THAT(decide(kind(), world).granted(), ElementsAre(2));
}

TEST(LeasePlugin, lets_others_pass_a_holder_only_in_the_namespace_where_it_stepped_down) {
  World world{.now = now, .claims = {holder(1, "pod-0"), waiter(1, "pod-0"), waiter(0, "pod-1")}};
  world.claims[0].key = "name/held";  // the Lease's own namespace is `name`
  world.claims[1].key = "other/next";
  world.claims[0].successor = "*";
  const Output noted = decide(kind(), world);
  ASSERT_TRUE(noted.state);
  world.state = *noted.state;
  world.claims[0] = waiter(1, "pod-0");
  world.claims[0].key = "name/again";
  EXPECT_THAT(decide(kind(), world).granted(), ElementsAre(1));
  world.claims[1].key = "name/next";
  EXPECT_THAT(decide(kind(), world).granted(), ElementsAre(2));
}

TEST(LeasePlugin, says_nothing_where_the_spec_or_the_state_is_not_understood) {
  for (const char* spec : {"", "null", R"({"preemptionPolicy":"Sometimes"})", R"({"gracePeriod":"-5s"})"}) {
    const Output output = decide(kind(), {.spec = spec, .claims = {waiter(0, "pod-a")}});
    EXPECT_NE(output.returned, 0) << spec;
    EXPECT_THAT(output.verdicts, IsEmpty()) << spec;
  }
  EXPECT_NE(decide(kind(), {.state = R"({"transitions":"many"})", .claims = {waiter(0, "pod-a")}}).returned, 0);
}

TEST(LeasePlugin, needs_a_host_that_knows_successors) {
  EXPECT_EQ(load(LEASE_SO).min_host_minor, 7U);
}

}  // namespace
}  // namespace konductor::plugin_test::lease_plugin

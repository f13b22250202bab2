#include "tests/unit/plugins/built_kind.hpp"

#include <functional>
#include <vector>

namespace konductor::kind_test {
namespace {

World lease_with_long_queue() {
  World world(with_left_out(built_kind("lease"), 0, 100, 2), "{}");
  world.ask("first");
  world.ask("second");
  return world;
}

TEST(LeaseWithLongQueue, grants_the_first_claim_and_counts_the_others) {
  const Decision decision = lease_with_long_queue().decide();
  EXPECT_EQ(decision.granted(), Names{"first"});
  EXPECT_EQ(decision.shown("waiting"), "101");
}

TEST(LeaseWithLongQueue, asks_for_all_claims_if_a_left_out_claim_could_matter) {
  const std::vector<std::function<void(World&)>> changes = {
      [](World& world) { world.spec = R"({"priorityAging":"1m"})"; },
      [](World& world) { world.spec = R"({"maxPriority":1})"; },
      [](World& world) { world.claim("second").no_wait = true; },
      [](World& world) {
        world.step();
        world.claim("first").successor = "last";
      },
      [](World& world) { world.state = R"({"transitions":0,"handOvers":{"0":{"from":"a","to":"b","until":1}}})"; }};
  for (std::size_t i = 0; i < changes.size(); ++i) {
    World world = lease_with_long_queue();
    changes[i](world);
    EXPECT_FALSE(world.decide().is_understood);
    EXPECT_EQ(last_answer(), KONDUCTOR_SHOW_ALL) << i;
  }
}

}  // namespace
}  // namespace konductor::kind_test

#include "tests/unit/plugins/built_kind.hpp"

#include <utility>

namespace konductor::kind_test {
namespace {

class RWLock : public ::testing::Test {
 protected:
  TestClaim& ask(const std::string& name, const char* mode) { return world_.ask(name).set("spec.mode", mode); }

  World world_{built_kind("rwlock")};
};

TEST_F(RWLock, stops_later_readers_for_a_waiting_writer) {
  ask("r1", "Read");
  ask("r2", "Read");
  ask("w", "Write");
  ask("r3", "Read");
  const Decision decision = world_.step();
  EXPECT_EQ(decision.granted(), (Names{"r1", "r2"}));
  EXPECT_EQ(decision.status, R"({"phase":"Reading","readers":2,"writers":0,"waiting":2})");
  world_.release("r1");
  EXPECT_EQ(world_.step().granted(), Names{});
  world_.release("r2");
  EXPECT_EQ(world_.step().granted(), Names{"w"});
  EXPECT_EQ(world_.decide().shown("phase"), "Writing");
  world_.release("w");
  EXPECT_EQ(world_.step().granted(), Names{"r3"});
}

TEST_F(RWLock, lets_readers_pass_a_writer_that_does_not_wait) {
  ask("r1", "Read");
  ask("w", "Write").no_wait = true;
  ask("r2", "Read");
  const Decision decision = world_.step();
  EXPECT_EQ(decision.granted(), (Names{"r1", "r2"}));
  EXPECT_EQ(decision.of("w").message, "readers hold the lock");
  EXPECT_EQ(world_.waiting(), Names{});
}

TEST_F(RWLock, takes_an_unknown_holder_for_a_writer) {
  TestClaim& holder = ask("holder", "Read");
  world_.step();
  holder.is_known = false;
  ask("reader", "Read");
  EXPECT_EQ(world_.decide().granted(), Names{});
}

TEST_F(RWLock, never_has_a_writer_beside_another_holder_and_serves_in_order) {
  Dice dice(3);
  int last = -1;
  for (int round = 0; round < 600; ++round) {
    if (world_.waiting().size() < 8) ask(std::to_string(round), dice.one_in(4) ? "Write" : "Read");
    if (dice.one_in(2)) dice.release_one(world_, world_.holders());
    world_.max_grants = static_cast<std::uint32_t>(dice.from(0, 3));
    const Names granted = world_.step().granted();
    ASSERT_LE(granted.size(), world_.max_grants);
    for (const auto& name : granted) ASSERT_LT(std::exchange(last, std::stoi(name)), std::stoi(name));
    const Names holders = world_.holders();
    for (const auto& name : holders)
      ASSERT_TRUE(holders.size() == 1 || world_.claim(name).fields["spec.mode"].first == "Read");
  }
  EXPECT_GT(last, 500);
}

}  // namespace
}  // namespace konductor::kind_test

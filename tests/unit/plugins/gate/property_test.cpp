#include "world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

/// What must hold for every Gate, over hundreds of made-up ones. A failure names its seed.
namespace konductor::gate_test {
namespace {

using nlohmann::json;

struct Maker {
  explicit Maker(std::uint64_t seed) : random(seed) {}

  std::size_t below(std::size_t bound) { return random() % bound; }
  template <class T>
  T one_of(std::initializer_list<T> list) {
    return *(list.begin() + below(list.size()));
  }

  World world() {
    World made;
    const std::size_t count = 1 + below(6);
    for (std::size_t i = 0; i < count; ++i) {
      json condition = {
          {"for", one_of({"job/a", "job/a=Finished", "job/b", "job/b=Failed", "job/c=Exists", "semaphore/q",
                          "semaphore/q=2", "barrier/x", "lease/l", "gate/y", "configmap/m=Exists"})}};
      if (below(4) == 0) condition["missing"] = one_of({"Wait", "Fail", "Pass"});
      made.spec["conditions"].push_back(condition);
    }
    made.spec["policy"] = one_of({"All", "Any", "AtLeast"});
    if (made.spec["policy"] == "AtLeast") made.spec["atLeast"] = 1 + below(count);
    made.spec["failFast"] = below(3) != 0;
    if (const std::size_t latch = below(3); latch != 2) made.spec["latch"] = latch == 1;
    if (below(2) == 0) made.spec["timeout"] = "20s";
    made.now = start + static_cast<std::int64_t>(below(40)) * second;
    return made;
  }

  /// In the world's objects, what is not there stays away with the same chance.
  void settle(World& world, const std::string& about) {
    const auto since = one_of({"2023-11-14T22:13:21Z", "2023-11-14T22:13:55Z"});
    const auto ended = [&](const char* type) {
      return json::array({{{"type", type}, {"status", "True"}, {"lastTransitionTime", since}}});
    };
    json fields = {{"status.phase", one_of({"Open", "Waiting", "Failed", "Held", "Available"})},
                   {"spec.permits", 2},
                   {"status.available", below(3)}};
    if (below(2) == 0) fields["status.conditions"] = ended(one_of({"Complete", "Failed"}));
    world.objects[about] = {below(5) == 0 ? answer(KONDUCTOR_ABSENT) : Object{.fields = fields}};
  }

  std::mt19937_64 random;
};

const char* const all_objects[] = {"jobs/a",     "jobs/b",   "jobs/c",  "semaphores/q",
                                   "barriers/x", "leases/l", "gates/y", "configmap/m"};

class GateProperty : public testing::Test {
 protected:
  template <class Check>
  static void for_worlds(Check check) {
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
      SCOPED_TRACE("seed " + std::to_string(seed));
      Maker maker(seed);
      World world = maker.world();
      for (const char* about : all_objects) maker.settle(world, about);
      check(world, maker);
      if (HasFatalFailure()) return;
    }
  }
};

TEST_F(GateProperty, deciding_again_on_its_own_result_says_nothing_new) {
  for_worlds([](World& world, Maker&) {
    const Shown first = decide(world);
    Shown again = decide(world);
    ASSERT_FALSE(again.state) << *again.state;
    ASSERT_EQ(again.conditions, first.conditions);
    json merged = first.status;
    merged.update(again.status);  // a member that is not named stays as it is shown
    ASSERT_EQ(merged, first.status);
  });
}

TEST_F(GateProperty, the_order_of_conditions_changes_no_verdict) {
  std::map<std::string, int> phases;
  for_worlds([&](World& world, Maker& maker) {
    World other = world;
    std::shuffle(other.spec["conditions"].begin(), other.spec["conditions"].end(), maker.random);
    const std::string phase = decide(world).phase();
    ASSERT_EQ(decide(other).phase(), phase);
    ++phases[phase];
  });
  for (const char* phase : {"Waiting", "Open", "Failed"})
    EXPECT_GT(phases[phase], 30) << phase;  // else it proves little
}

TEST_F(GateProperty, what_is_not_known_yet_opens_and_fails_nothing) {
  int decided = 0;
  for_worlds([&](World& world, Maker& maker) {
    std::vector<std::string> unknown;
    for (const char* about : all_objects)
      if (maker.below(2) == 0) unknown.emplace_back(about);
    for (const auto& about : unknown) world.objects[about] = {answer(KONDUCTOR_UNSYNCED)};
    World known = world;
    const std::string phase = decide(world).phase();
    if (phase == "Waiting") return;
    ++decided;
    for (const auto& about : unknown) maker.settle(known, about);
    ASSERT_EQ(decide(known).phase(), phase) << "whatever the others turn out to be";
  });
  EXPECT_GT(decided, 30);
}

/// It is restarted, and knows nothing for a moment.
TEST_F(GateProperty, a_restart_changes_no_verdict) {
  for_worlds([](World& world, Maker&) {
    const std::string phase = decide(world).phase();
    for (const char* about : all_objects) world.objects[about] = {answer(KONDUCTOR_UNSYNCED)};
    const std::string after = decide(world).phase();
    ASSERT_EQ(after, phase);
  });
}

}  // namespace
}  // namespace konductor::gate_test

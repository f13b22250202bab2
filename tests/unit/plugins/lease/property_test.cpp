#include "lease/codec.hpp"
#include "scene.hpp"

#include <gtest/gtest.h>

#include <random>

/// What must hold whatever is asked, released, preempted and handed over. A failure names its seed.
namespace konductor::lease {
namespace {

using Random = std::mt19937_64;

std::int64_t pick(Random& random, std::int64_t lowest, std::int64_t highest) {
  return lowest + static_cast<std::int64_t>(random() % static_cast<std::uint64_t>(highest - lowest + 1));
}

Scene make_scene(Random& random) {
  Spec spec{.preempts = random() % 2 == 0};
  if (random() % 3 == 0) spec.order.priority_aging = pick(random, 1, 20) * Scene::second;
  if (random() % 3 == 0) spec.order.max_priority = static_cast<std::int32_t>(pick(random, -1, 3));
  return Scene(spec);
}

std::string any_name(Random& random) {
  return "c" + std::to_string(pick(random, 0, 9));
}

/// How the holders of two namespaces are called.
enum class Called { alike, apart };

/// Somebody asks, gives up, releases, or hands over.
void disturb(Scene& scene, Random& random, Called called = Called::alike) {
  const std::string name = any_name(random);
  const bool known = std::ranges::any_of(scene.claims(), [&](const auto& claim) { return claim.name == name; });
  const auto what = pick(random, 0, 9);
  if (what == 0) {
    scene.hand_over("*");
  } else if (what == 1) {
    scene.hand_over(name);
  } else if (known && what < 6) {
    scene.end(name);
  } else if (!known) {
    const std::string ns = name < "c5" ? "team-a" : "team-b";
    scene.ask(name, {.priority = pick(random, -2, 5),
                     .no_wait = random() % 8 == 0,
                     .preemptible = random() % 5 != 0,
                     .holder = (called == Called::apart ? ns : "pod") + "-" + std::to_string(pick(random, 0, 5)),
                     .ns = ns});
  }
  scene.wait(pick(random, 0, 5) * Scene::second);
}

template <class Check>
void for_scenes(Check check) {
  for (std::uint64_t seed = 1; seed <= 150 && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Random random(seed);
    Scene scene = make_scene(random);
    for (int step = 0; step < 50 && !testing::Test::HasFailure(); ++step) {
      disturb(scene, random);
      check(scene);
    }
  }
}

TEST(LeaseProperty, nobody_is_granted_while_one_holds) {
  int granted = 0;
  for_scenes([&granted](Scene& scene) {
    const auto* holder = scene.holding();
    const std::string held = holder == nullptr ? "" : holder->name;
    const Decision decision = scene.decide();
    ASSERT_FALSE(decision.grant && !held.empty());
    const auto holding = std::ranges::count_if(scene.claims(), [](const auto& claim) { return claim.request.holds; });
    ASSERT_EQ(holding, decision.status.phase == Phase::available ? 0 : 1);
    granted += decision.grant ? 1 : 0;
  });
  EXPECT_GT(granted, 300);  // else the scenes prove nothing
}

TEST(LeaseProperty, deciding_again_says_nothing_new) {
  int revoked = 0;
  for_scenes([&revoked](Scene& scene) {
    scene.settle();
    revoked += scene.is_revoking() ? 1 : 0;
    const State before = scene.state();
    const Decision one = scene.decide();
    const Decision other = scene.decide();
    ASSERT_FALSE(one.grant || one.revoke || other.grant || other.revoke);
    ASSERT_EQ(one.state, before);
    ASSERT_EQ(one.status, other.status);
  });
  EXPECT_GT(revoked, 500);
}

TEST(LeaseProperty, holders_of_two_namespaces_are_others_whatever_they_are_called) {
  int transitions = 0;
  for (std::uint64_t seed = 1; seed <= 150; ++seed) {
    Random random(seed);
    Random same_random(seed);
    Scene alike = make_scene(random);
    Scene apart = make_scene(same_random);
    for (int step = 0; step < 50; ++step) {
      SCOPED_TRACE("seed " + std::to_string(seed) + ", step " + std::to_string(step));
      disturb(alike, random, Called::alike);
      disturb(apart, same_random, Called::apart);
      const Decision one = alike.decide();
      const Decision other = apart.decide();
      ASSERT_EQ(one.grant, other.grant);
      ASSERT_EQ(one.revoke, other.revoke);
      ASSERT_EQ(one.status.transitions, other.status.transitions);
    }
    transitions += static_cast<int>(alike.state().transitions);
  }
  EXPECT_GT(transitions, 100);  // else the scenes prove nothing
}

TEST(LeaseProperty, its_state_is_bounded_stored_whole_and_goes_with_the_last_claim) {
  for_scenes([](Scene& scene) {
    scene.settle();
    ASSERT_LE(scene.state().hand_overs.size(), max_hand_overs);
    ASSERT_EQ(parse_state(to_json(scene.state())), scene.state());
    Scene empty = scene;
    for (const auto& claim : scene.claims()) empty.end(claim.name);
    empty.settle();
    ASSERT_TRUE(empty.state().hand_overs.empty());
  });
}

TEST(LeaseProperty, all_that_wait_are_served_in_the_end) {
  for_scenes([](Scene& scene) {
    Scene rest = scene;
    std::size_t left = rest.claims().size();
    for (std::string held = rest.settle(); !held.empty(); held = rest.settle()) {
      rest.end(held);
      ASSERT_LE(left--, scene.claims().size());
    }
    ASSERT_TRUE(rest.claims().empty());
  });
}

TEST(LeaseProperty, without_hand_overs_the_most_important_of_the_waiting_comes_next) {
  for (std::uint64_t seed = 1; seed <= 500; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Random random(seed);
    Scene scene({.preempts = random() % 2 == 0});
    for (int i = 0; i < 10; ++i) scene.ask("c" + std::to_string(i), pick(random, 0, 3));
    std::int64_t last = 3;
    for (std::string held = scene.settle(); !held.empty(); held = scene.settle()) {
      ASSERT_LE(scene.holding()->request.priority, last);
      ASSERT_FALSE(scene.is_revoking());
      last = scene.holding()->request.priority;
      scene.end(held);
    }
  }
}

}  // namespace
}  // namespace konductor::lease

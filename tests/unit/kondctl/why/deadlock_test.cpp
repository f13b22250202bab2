#include "graph_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <set>
#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::set<std::string> deadlocked(const GraphWorld& world) {
  const Graph graph = world.graph();
  std::set<std::string> labels;
  for (const Node& node : graph.nodes)
    if (node.is_deadlocked && node.is<WorkerNode>()) labels.insert(graph.label(node.ref));
  return labels;
}

/// `a` holds x and waits for y, `b` the other way round.
GraphWorld crossed(int size_of_y, int asked_of_y = 1) {
  GraphWorld world;
  world.widget("x", 1);
  world.widget("y", size_of_y);
  world.holds("a", "x");
  world.holds("b", "y");
  world.waits("a", "y", asked_of_y);
  world.waits("b", "x");
  return world;
}

TEST(Deadlock, has_all_of_the_circle_and_none_who_only_wait_behind_it) {
  GraphWorld world = crossed(1);
  world.waits("late", "x");
  EXPECT_THAT(deadlocked(world), ElementsAre("holder/a", "holder/b"));
  EXPECT_THAT(world.reasons("holder/late"), ElementsAre("Deadlock"));
}

TEST(Deadlock, is_none_if_a_holder_outside_can_free_enough) {
  GraphWorld enough = crossed(2);
  enough.holds("outside", "y");
  EXPECT_THAT(deadlocked(enough), IsEmpty());
  EXPECT_THAT(enough.reasons("holder/a"), ElementsAre("Circle", "InUse"));

  GraphWorld too_little = crossed(2, 2);
  too_little.holds("outside", "y");
  EXPECT_THAT(deadlocked(too_little), ElementsAre("holder/a", "holder/b"));
}

TEST(Deadlock, counts_a_large_claim_that_blocks_the_queue) {
  GraphWorld world = crossed(2);
  world.waits("large", "y", 2)["spec"]["priority"] = 1;
  EXPECT_THAT(deadlocked(world), ElementsAre("holder/a", "holder/b"));
}

TEST(Deadlock, takes_processes_of_one_user_for_independent_unless_one_runs_inside_another) {
  GraphWorld world;
  world.widget("x", 1);
  const std::string outer = world.holds("ann@desk", "x")["metadata"]["uid"];
  nlohmann::json& inner = world.waits("ann@desk", "x");
  EXPECT_THAT(deadlocked(world), IsEmpty());
  inner["metadata"]["annotations"]["sync.konductor.io/inside"] = "no uid," + outer;
  EXPECT_THAT(deadlocked(world), ElementsAre("holder/ann@desk"));
}

TEST(Deadlock, is_found_between_a_job_and_its_own_pod_but_not_between_threads_of_a_pod) {
  GraphWorld world;
  world.widget("x", 1);
  world.job("j");
  world.pod("j-1", "j");
  world.holds("job/j", "x");
  world.waits("pod/j-1", "x");
  world.widget("y", 1);
  world.pod("threads");
  world.holds("pod/threads", "y");
  world.waits("pod/threads", "y");
  EXPECT_THAT(deadlocked(world), ElementsAre("job/j", "pod/j-1"));
}

TEST(Deadlock, does_not_take_a_former_job_for_its_namesake) {
  GraphWorld world;
  world.widget("x", 1);
  world.widget("y", 1);
  world.job("j", "widget/y");
  world.holds("job/j", "x")["metadata"]["labels"]["sync.konductor.io/job-uid"] = "of-last-night";
  world.waits("job/j", "y");
  world.holds("b", "y");
  world.waits("b", "x");
  EXPECT_THAT(deadlocked(world), IsEmpty());
}

TEST(Deadlock, is_none_if_a_waiting_job_will_give_its_claim_back) {
  for (const auto& [held, awaited] : {std::pair("y", "x"), std::pair("x", "y")}) {
    GraphWorld world;
    world.widget("x", 1);
    world.widget("y", 1);
    world.job("j", "widget/x, widget/y");
    world.holds("job/j", held);
    world.waits("job/j", awaited);
    world.holds("b", awaited);
    world.waits("b", held);
    EXPECT_EQ(deadlocked(world).empty(), std::string(held) > awaited) << "a Job may only keep earlier grants";
  }
}

TEST(Deadlock, goes_through_dependencies_only_if_nothing_else_can_open_them) {
  for (const bool has_another : {false, true}) {
    GraphWorld world;
    world.job("running");
    world.mobile("after-b", has_another ? std::vector<std::string>{"b", "running"} : std::vector<std::string>{"b"});
    world.mobile("after-a", {"a"});
    world.job("a", "mobile/after-b");
    world.job("b", "mobile/after-a");
    EXPECT_EQ(world.reasons("job/a").front(), has_another ? "Circle" : "Deadlock");
  }
}

TEST(Deadlock, is_found_in_a_circle_of_a_thousand) {
  constexpr int count = 1000;
  GraphWorld world;
  for (int i = 0; i < count; ++i) {
    world.widget("w" + std::to_string(i), 1);
    world.holds("p" + std::to_string(i), "w" + std::to_string(i));
    world.waits("p" + std::to_string(i), "w" + std::to_string((i + 1) % count));
  }
  EXPECT_EQ(deadlocked(world).size(), count);
  EXPECT_LT(world.why("holder/p0").size(), 10'000U);
}

/// Workers that hold some units, wait for at most one more claim, and then end.
struct Workshop {
  struct Claim {
    std::size_t worker;
    std::size_t widget;
    int units;
    bool holds;
  };
  std::vector<int> sizes;
  std::vector<Claim> claims;  // in the order of their arrival

  [[nodiscard]] int free_of(std::size_t widget) const {
    int free = sizes[widget];
    for (const Claim& claim : claims) free -= claim.widget == widget && claim.holds ? claim.units : 0;
    return free;
  }

  /// Returns whether some still wait when nothing more can happen.
  [[nodiscard]] bool gets_stuck() {
    for (std::size_t before = claims.size() + 1; claims.size() < std::exchange(before, claims.size());) {
      std::set<std::size_t> closed;
      std::set<std::size_t> waiting;
      for (Claim& claim : claims) {
        if (claim.holds) continue;
        claim.holds = !closed.contains(claim.widget) && claim.units <= free_of(claim.widget);
        if (claim.holds) continue;
        closed.insert(claim.widget);
        waiting.insert(claim.worker);
      }
      std::erase_if(claims, [&waiting](const Claim& claim) { return !waiting.contains(claim.worker); });
    }
    return !claims.empty();
  }
};

Workshop random_run(std::mt19937& random) {
  constexpr std::size_t workers = 5;
  Workshop run;
  const auto up_to = [&random](int most) { return 1 + static_cast<int>(random() % static_cast<unsigned>(most)); };
  for (int i = 0; i < 3; ++i) run.sizes.push_back(up_to(3));
  std::vector<std::size_t> held(workers);
  for (std::size_t worker = 0; worker < workers; ++worker) {
    held[worker] = random() % 3;
    if (const int free = run.free_of(held[worker]); free > 0)
      run.claims.push_back({worker, held[worker], up_to(free), true});
  }
  for (std::size_t worker = 0; worker < workers; ++worker) {
    const std::size_t other = (held[worker] + 1 + random() % 2) % 3;
    if (random() % 4 != 0) run.claims.push_back({worker, other, up_to(run.sizes[other]), false});
  }
  return run;
}

TEST(Deadlock, is_reported_exactly_if_a_run_of_the_world_gets_stuck) {
  constexpr unsigned seeds = 200;
  unsigned stuck = 0;
  for (unsigned seed = 0; seed < seeds; ++seed) {
    std::mt19937 random(seed);
    auto run = random_run(random);
    GraphWorld world;
    for (std::size_t i = 0; i < run.sizes.size(); ++i) world.widget("w" + std::to_string(i), run.sizes[i]);
    for (const auto& [worker, widget, units, holds] : run.claims)
      (world.*(holds ? &GraphWorld::holds : &GraphWorld::waits))("p" + std::to_string(worker),
                                                                 "w" + std::to_string(widget), units);
    const bool gets_stuck = run.gets_stuck();
    EXPECT_EQ(!deadlocked(world).empty(), gets_stuck) << "seed " << seed;
    stuck += gets_stuck ? 1 : 0;
  }
  EXPECT_GT(stuck, seeds / 10);
  EXPECT_LT(stuck, seeds * 9 / 10);
}

}  // namespace
}  // namespace konductor::kondctl::test

#include "tests/unit/plugins/built_kind.hpp"

#include <algorithm>
#include <cstdint>
#include <iostream>
#include <map>
#include <string>
#include <vector>

/// How keys share a Semaphore with `perKey.order: Turns`, and namespaces with `fairness: Namespace`.
namespace konductor::kind_test {
namespace {

constexpr std::int64_t max_deferral = 300 * second;

/// Gives the plugin `last_served`, which a World does not fill, as the host does.
std::map<std::string, std::int64_t, std::less<>> last_tokens;  // a konductor_decide has no context

const konductor_kind& semaphore_with_tokens() {
  static const konductor_kind& built = built_kind("semaphore");
  static konductor_kind kind = built;
  kind.decide = [](const konductor_input* given, const konductor_sink* sink) noexcept {
    std::vector<konductor_claim> claims;
    for (std::size_t i = 0; i < given->claim_count; ++i) claims.push_back(*given->claims[i]);
    std::vector<const konductor_claim*> pointers;
    for (konductor_claim& claim : claims) {
      const auto last = last_tokens.find(plugin::Claim(claim, 0).namespace_name());
      if (last != last_tokens.end()) claim.last_served = last->second;
      pointers.push_back(&claim);
    }
    konductor_input input = *given;
    input.claims = pointers.data();
    return built.decide(&input, sink);
  };
  return kind;
}

/// Commands that each request permits again as soon as their work has finished.
struct Commands {
  char tenant = 'a';
  int count = 8;
  std::int64_t work = second;
  std::int64_t units = 1;
};

struct Usage {
  std::int64_t permit_time = 0;
  std::int64_t longest_gap = 0;  // between two grants, or at either end of the run
};

/// The first letter of a claim's name is its tenant. The parameter says whether a tenant is a key or a namespace.
class SemaphoreShares : public ::testing::TestWithParam<bool> {
 protected:
  SemaphoreShares() {
    last_tokens.clear();
    set_limit(6);
  }

  void set_limit(int permits) {
    const char* rule = GetParam() ? R"("perKey":{"permits":100,"order":"Turns"})" : R"("fairness":"Namespace")";
    world_.spec = R"({"permits":)" + std::to_string(permits) + "," + rule + "}";
  }

  TestClaim& ask(const std::string& name, std::int64_t units = 1) {
    TestClaim& claim = world_.ask(name);
    claim.units = units;
    if (GetParam()) return claim.set("spec.key", name.substr(0, 1));
    claim.namespace_name = name.substr(0, 1);
    return claim;
  }

  Names step() {
    Names granted = world_.step().granted();
    for (const auto& name : granted) last_tokens[name.substr(0, 1)] = world_.claim(name).token;
    return granted;
  }

  void hold(const Names& names) {
    for (const auto& name : names) {
      ask(name);
      ASSERT_EQ(step(), Names{name});
    }
  }

  Names release(const std::string& name) {
    world_.release(name);
    return step();
  }

  /// Runs the commands in virtual time. Each piece of work takes up to a tenth more or less than `work`.
  std::map<char, Usage> run(const std::vector<Commands>& all, std::int64_t duration, std::uint64_t seed) {
    Dice dice(seed);
    std::map<std::string, const Commands*> commands;
    int made = 0;
    const auto request = [&](const Commands& of) {
      commands[ask(of.tenant + std::to_string(++made), of.units).name] = &of;
    };
    std::map<char, std::int64_t> last_grant;
    for (const Commands& of : all) {
      last_grant[of.tenant] = world_.now;
      for (int i = 0; i < of.count; ++i) request(of);
    }
    std::map<char, Usage> usage;
    std::multimap<std::int64_t, std::string> finishes;
    const std::int64_t end = world_.now + duration;
    while (world_.now < end) {
      for (const auto& name : step()) {
        const Commands& of = *commands.at(name);
        const std::int64_t work = of.work + dice.from(-of.work / 10, of.work / 10);
        finishes.emplace(world_.now + work, name);
        Usage& used = usage[of.tenant];
        used.permit_time += of.units * std::min(work, end - world_.now);
        used.longest_gap = std::max(used.longest_gap, world_.now - last_grant[of.tenant]);
        last_grant[of.tenant] = world_.now;
      }
      if (finishes.empty()) break;
      const auto finished = finishes.extract(finishes.begin());
      world_.now = finished.key();
      world_.release(finished.mapped());
      request(*commands.at(finished.mapped()));
    }
    for (const auto& [tenant, at] : last_grant)
      usage[tenant].longest_gap = std::max(usage[tenant].longest_gap, end - at);
    return usage;
  }

  /// Returns the percentage of the permits' time that the long work gets beside work that is ten times shorter.
  double share_of_long_work(std::int64_t work, std::uint64_t seed) {
    auto usage = run({{.tenant = 'a', .work = work}, {.tenant = 'b', .work = work / 10}}, 20 * work, seed);
    const std::int64_t used = usage['a'].permit_time + usage['b'].permit_time;
    EXPECT_EQ(used, work * 6 * 20) << "no permit is idle";
    for (const Names& names : {world_.holders(), world_.waiting()})
      for (const auto& name : names) world_.release(name);
    return 100.0 * static_cast<double>(usage['a'].permit_time) / static_cast<double>(used);
  }

  World world_{semaphore_with_tokens()};
};
INSTANTIATE_TEST_SUITE_P(, SemaphoreShares, ::testing::Bool(),
                         [](const auto& test) { return test.param ? "keys" : "namespaces"; });

TEST_P(SemaphoreShares, the_tenant_with_the_fewest_permits_is_next) {
  hold({"a1", "a2", "a3", "a4", "b1", "b2"});
  ask("a5");
  ask("b3");
  EXPECT_EQ(release("b1"), Names{"b3"}) << "although it was served last";
}

TEST_P(SemaphoreShares, the_grants_of_one_decision_count_and_turns_break_ties) {
  hold({"a1", "a2"});
  for (const char* name : {"b1", "b2", "b3", "b4", "a3", "a4"}) ask(name);
  EXPECT_EQ(step(), (Names{"b1", "b2", "a3", "b3"}));
}

TEST_P(SemaphoreShares, permits_count_and_not_claims) {
  ask("a1", 3);
  for (const char* name : {"a2", "b1", "b2", "b3"}) ask(name);
  EXPECT_EQ(step(), (Names{"a1", "b1", "b2", "b3"}));
}

TEST_P(SemaphoreShares, a_tenant_alone_takes_all_and_a_higher_priority_is_first) {
  hold({"a1", "a2", "a3", "a4", "a5", "a6"});
  ask("b1");
  ask("a7").priority = 1;
  EXPECT_EQ(release("a1"), Names{"a7"});
}

TEST_P(SemaphoreShares, an_old_backlog_does_not_delay_a_new_tenant) {
  set_limit(1);
  hold({"a1"});
  ask("a2");
  world_.now += 2 * max_deferral;
  ask("b1");
  EXPECT_EQ(release("a1"), Names{"b1"});
}

TEST_P(SemaphoreShares, a_claim_stays_first_once_permits_are_left_free_for_it) {
  hold({"a1", "a2", "b1", "b2", "b3", "b4"});
  ask("a-large", 4);
  ask("b5");
  for (const char* name : {"b1", "b2", "b3"}) EXPECT_EQ(release(name), Names{});
  EXPECT_FALSE(world_.decide().state) << "deciding again stores nothing";
  EXPECT_EQ(release("b4"), Names{"a-large"});
  EXPECT_FALSE(world_.state.contains("firstClaim"));
}

TEST_P(SemaphoreShares, a_higher_priority_passes_the_first_claim_and_leaves_it_first) {
  hold({"a1", "a2", "b1", "b2", "b3", "b4"});
  ask("a-large", 4);
  ask("c1").priority = -1;
  EXPECT_EQ(release("b1"), Names{});
  ask("c-urgent").priority = 1;
  ask("d1");
  EXPECT_EQ(step(), Names{"c-urgent"});
  EXPECT_EQ(release("c-urgent"), Names{});
  EXPECT_EQ(release("a-large"), Names{"d1"});
}

TEST_P(SemaphoreShares, long_and_short_work_get_equal_shares) {
  for (const std::int64_t work : {8 * second, 600 * second}) {
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      const double share = share_of_long_work(work, seed);
      std::cout << "work of " << work / second << " s has " << share << " %\n";
      EXPECT_NEAR(share, 50, 10);
    }
  }
}

TEST_P(SemaphoreShares, a_tenant_with_permanent_holders_is_still_served) {
  hold({"a-1", "a-2", "a-3", "a-4"});
  auto usage = run({{.tenant = 'a', .work = 8 * second}, {.tenant = 'b', .work = 8 * second}}, 3 * max_deferral, 1);
  EXPECT_LE(usage['a'].longest_gap, max_deferral + 20 * second);
  EXPECT_LE(usage['b'].longest_gap, 20 * second);
}

TEST_P(SemaphoreShares, a_large_request_does_not_starve) {
  hold({"a-permanent"});
  auto usage = run({{.tenant = 'a', .count = 1, .units = 5}, {.tenant = 'b'}, {.tenant = 'c'}}, 60 * second, 1);
  for (const char tenant : {'a', 'b', 'c'}) EXPECT_LE(usage[tenant].longest_gap, 5 * second) << tenant;
}

TEST_P(SemaphoreShares, no_tenant_starves_in_random_worlds) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Dice dice(seed);
    world_ = World(semaphore_with_tokens());
    last_tokens.clear();
    set_limit(8);
    for (std::int64_t i = dice.from(0, 4); i > 0; --i) hold({"a-" + std::to_string(i)});
    std::vector<Commands> all;
    for (const char tenant : {'a', 'b', 'c', 'd'})
      all.push_back({tenant, static_cast<int>(dice.from(1, 4)), dice.from(10, 30) * second, dice.from(1, 4)});
    for (const auto& [tenant, used] : run(all, 4 * max_deferral, seed))
      EXPECT_LE(used.longest_gap, max_deferral + second * 5 * 33) << "seed " << seed << ", tenant " << tenant;
  }
}

TEST_P(SemaphoreShares, one_decision_grants_as_a_decision_for_each_grant_does) {
  Dice dice(7);
  for (int round = 0; round < 400; ++round) {
    world_.now += dice.from(0, 100) * second;
    for (int i = 0; i < 3 && world_.waiting().size() < 15; ++i) {
      const std::string name = static_cast<char>('a' + dice.from(0, 3)) + std::to_string(round * 3 + i);
      ask(name, dice.one_in(4) ? dice.from(1, 7) : 1).priority = dice.one_in(8) ? 1 : 0;
    }
    for (std::int64_t i = dice.from(0, 4); i > 0; --i) dice.release_one(world_, world_.holders());
    if (dice.one_in(2)) dice.release_one(world_, world_.waiting());
    const Names at_once = world_.decide().granted();
    world_.max_grants = 1;
    for (const auto& name : at_once) ASSERT_EQ(step(), Names{name}) << "round " << round;
    world_.max_grants = 128;
    ASSERT_EQ(step(), Names{}) << "round " << round;
    ASSERT_FALSE(world_.decide().state) << "round " << round;
  }
}

TEST(SemaphoreFirstClaim, does_not_stay_first_while_its_key_is_full) {
  World world(built_kind("semaphore"), R"({"permits":4,"perKey":{"permits":3,"order":"Turns"}})");
  world.ask("b1").set("spec.key", "b").units = 2;
  world.ask("large").set("spec.key", "a").units = 3;
  world.ask("b2").set("spec.key", "b");
  ASSERT_EQ(world.step().granted(), Names{"b1"});
  ASSERT_TRUE(world.state.contains("firstClaim"));
  world.ask("urgent").set("spec.key", "a").priority = 1;
  EXPECT_EQ(world.step().granted(), (Names{"urgent", "b2"}));
  EXPECT_FALSE(world.state.contains("firstClaim"));
}

TEST(SemaphoreFirstClaim, is_not_stored_for_the_order_of_age) {
  World world(built_kind("semaphore"), R"({"permits":3,"perKey":{"permits":3}})");
  for (const char* name : {"a", "b"}) world.ask(name).set("spec.key", name).units = 2;
  EXPECT_FALSE(world.step().state);
}

TEST(SemaphoreFairness, claims_of_a_full_key_use_no_turn_of_their_namespace) {
  World world(built_kind("semaphore"), R"({"permits":4,"perKey":{},"fairness":"Namespace"})");
  for (const char* key : {"1", "2"}) world.ask(std::string("b") + key).set("spec.key", key).namespace_name = "b";
  world.ask("a0").set("spec.key", "full");
  ASSERT_EQ(world.step().granted().size(), 3U);
  world.ask("b3").set("spec.key", "3").namespace_name = "b";
  for (const char* name : {"a1", "a2", "a3"}) world.ask(name).set("spec.key", "full");
  world.ask("a4").set("spec.key", "4");
  EXPECT_EQ(world.step().granted(), Names{"a4"});
}

/// The kind, as a host calls it that passes only the sum of the key "a", which holds 17 permits.
const konductor_kind& semaphore_with_sum() {
  static const konductor_kind& built = built_kind("semaphore");
  static konductor_kind kind = built;
  kind.decide = [](const konductor_input* given, const konductor_sink* sink) noexcept {
    const konductor_partition sum{plugin::str("a"), 17};
    konductor_input input = *given;
    input.is_partitioned = 1;
    input.left_out_units = sum.units;
    input.partitions = &sum;
    input.partition_count = 1;
    return built.decide(&input, sink);
  };
  return kind;
}

TEST(SemaphoreSums, count_against_a_key_until_the_times_of_its_grants_matter) {
  World world(semaphore_with_sum(), R"({"permits":18,"perKey":{"permits":18,"order":"Turns"}})");
  for (const char* name : {"a", "b"}) world.ask(name).set("spec.key", name);
  EXPECT_EQ(world.decide().granted(), Names{"b"});
  world.now += max_deferral;
  EXPECT_FALSE(world.decide().is_understood) << "it asks for all claims";
}

}  // namespace
}  // namespace konductor::kind_test

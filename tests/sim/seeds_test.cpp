#include "tests/sim/kinds.hpp"
#include "tests/sim/shrink.hpp"
#include "tests/sim/simulation.hpp"
#include "tests/sim/soak.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <ostream>
#include <string>
#include <string_view>

namespace konductor::sim {
namespace {

constexpr std::size_t most_shown = 8;

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr std::uint64_t share = 32;  // a sanitizer looks at the same code in each world
constexpr std::uint64_t parts = 1;
#else
constexpr std::uint64_t share = 1;
constexpr std::uint64_t parts = 4;  // of each kind of world, so that the runner has several to hand out at once
#endif

std::uint64_t number_from_environment(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

/// A world that is run for many seeds.
struct Case {
  const char* name;
  const char* kind;  // as kind_named() knows it; nullptr: the seed draws kind and scenario
  Scenario scenario;
  std::uint64_t seeds;
  std::uint64_t thorough = 1;  // so many times as many in `make verify`
};

void PrintTo(const Case& one, std::ostream* out) {
  *out << one.name;
}

const Case cases[] = {
    {"semaphore_with_limit_two", "semaphore", {.clients = 6, .limit = 2}, 160},
    {"semaphore_with_limit_one_and_re_creations", "semaphore", {.clients = 5, .limit = 1, .recreate = true}, 160},
    {"semaphore_with_weights_and_a_moving_limit",
     "semaphore",
     {.clients = 8, .limit = 4, .most_units = 3, .recreate = true, .change_limit = true},
     160},
    {"semaphore_with_thirty_clients",
     "semaphore",
     {.operators = 3, .clients = 30, .limit = 5, .most_units = 3, .change_limit = true},
     20},
    {"semaphore_with_priorities_that_age_and_are_capped",
     "aging",
     {.clients = 10, .limit = 3, .most_units = 3, .recreate = true, .change_limit = true},
     120},
    {"readers_and_writers", "bookshelf", {.clients = 7, .limit = 3, .recreate = true}, 100},
    {"lease_that_the_most_urgent_takes",
     "lease",
     {.clients = 8, .limit = 1, .recreate = true, .change_limit = true},
     160},
    {"lease_in_a_storm_of_fifty", "lease", {.operators = 3, .clients = 50, .limit = 1, .storm = true}, 12},
    {"semaphore_held_until_pods_end", "semaphore", {.clients = 7, .limit = 2, .recreate = true, .lasting = 600}, 100},
    {"lease_held_until_pods_end", "lease", {.clients = 7, .limit = 1, .recreate = true, .lasting = 600}, 100},
    {"semaphore_of_several_namespaces",
     "semaphore",
     {.clients = 12, .limit = 3, .most_units = 2, .lasting = 400, .namespaces = 4},
     64,
     10},
    {"lease_of_several_namespaces", "lease", {.clients = 9, .limit = 1, .lasting = 400, .namespaces = 3}, 24, 10},
    {"semaphore_under_kubernetes", "semaphore", {.clients = 9, .limit = 2, .lasting = 400, .kubernetes = true}, 24, 20},
    {"lease_under_kubernetes", "lease", {.clients = 8, .limit = 1, .lasting = 400, .kubernetes = true}, 12, 20},
    {"semaphore_behind_a_proxy", "semaphore", {.clients = 8, .limit = 2, .proxy = true}, 12, 20},
    {"semaphore_with_batches_on_large_versions",
     "semaphore",
     {.clients = 20, .limit = 12, .recreate = true, .storm = true, .large_versions = true, .turbulent_s = 20},
     12,
     20},
    {"once_on_large_versions_behind_a_proxy",
     "once",
     {.clients = 10, .recreate = true, .proxy = true, .large_versions = true},
     12,
     20},
    {"semaphore_with_a_long_ttl", "semaphore", {.clients = 10, .limit = 2, .pods = false, .long_ttl = true}, 32, 20},
    {"lease_with_a_long_ttl", "lease", {.clients = 8, .limit = 1, .long_ttl = true}, 16, 20},
    {"token_bucket", "bucket", {.clients = 8, .limit = 4, .most_units = 3, .recreate = true}, 100},
    {"once", "once", {.clients = 10, .recreate = true, .change_limit = true}, 32, 20},
    {"once_of_several_namespaces", "once", {.clients = 10, .namespaces = 3}, 32, 5},
    {"pool_that_is_edited",
     "pool",
     {.clients = 8, .limit = 3, .most_units = 2, .recreate = true, .change_limit = true},
     16,
     20},
    {"pool_of_several_namespaces", "pool", {.clients = 12, .limit = 3, .lasting = 400, .namespaces = 4}, 8, 20},
    {"rate_limit", "ratelimit", {.clients = 8, .most_units = 2, .recreate = true, .change_limit = true}, 24, 20},
    {"rate_limit_with_schedules", "schedules", {.clients = 12, .most_units = 2, .recreate = true}, 12, 20},
    {"failures", "failures", {.clients = 10, .limit = 2, .lasting = 400}, 16, 20},
    {"failures_that_pause", "pauses", {.clients = 12, .limit = 2, .lasting = 400}, 32, 20},
    {"rwlock", "rwlock", {.clients = 8, .recreate = true}, 12, 20},
    {"keys", "keys", {.clients = 10, .limit = 4, .most_units = 2, .recreate = true, .change_limit = true}, 16, 20},
    {"keys_in_a_storm", "keys", {.clients = 30, .limit = 5, .most_units = 2, .storm = true, .turbulent_s = 3}, 4, 20},
    {"keys_that_keep_the_newest", "keep-newest", {.clients = 10, .recreate = true, .turbulent_s = 40}, 12, 20},
    {"keys_that_replace", "replace", {.clients = 12, .limit = 3, .lasting = 300, .namespaces = 2}, 12, 20},
    {"drawn_from_the_seed", nullptr, {}, 200},
};

std::string report(const RandomWorld& world, const KindUnderTest& kind, const Outcome& outcome, std::uint64_t seed) {
  std::string text = "seed " + std::to_string(seed) + ":\n";
  for (std::size_t i = 0; i < std::min(outcome.violations.size(), most_shown); ++i)
    text += outcome.violations[i] + "\n";
  text += outcome.trace + "rerun: " + replay_command(world.kind, world.scenario, seed) + "\n";
  const Shrunk shrunk = shrink(
      world.scenario, [&](const Scenario& step) { return !run_simulation(step, kind, seed).violations.empty(); });
  return text + "shrunk: " + replay_command(world.kind, shrunk.scenario, seed);
}

class Worlds : public testing::TestWithParam<std::tuple<Case, std::uint64_t>> {};

/// Each seed is a world of its own. SIM_SEED=n runs only that one, SIM_TIMES=n that many times as many.
TEST_P(Worlds, keep_all_promises) {
  const auto& [one, part] = GetParam();
  const std::uint64_t only = number_from_environment("SIM_SEED", 0);
  const std::uint64_t usual = std::getenv("KONDUCTOR_THOROUGH") == nullptr ? 1 : one.thorough;
  const std::uint64_t seeds = std::max(one.seeds * number_from_environment("SIM_TIMES", usual) / share, parts);
  Outcome total;
  std::uint64_t worlds = 0;
  for (std::uint64_t seed = only != 0 ? only : 1 + part; seed <= std::max(seeds, only); seed += parts) {
    if (only != 0 && seed != only) break;
    const RandomWorld world = one.kind == nullptr ? random_world(seed) : RandomWorld{one.kind, one.scenario};
    const KindUnderTest kind = kind_named(world.kind).value();
    const Outcome outcome = run_simulation(world.scenario, kind, seed);
    ASSERT_TRUE(outcome.violations.empty()) << report(world, kind, outcome, seed);
    ++worlds;
    total.grants += outcome.grants;
    total.expiries += outcome.expiries;
    total.unconfirmed += outcome.unconfirmed;
    total.revocations += outcome.revocations;
    total.denials += outcome.denials;
    total.crashes += outcome.crashes;
    total.elections += outcome.elections;
    total.recreations += outcome.recreations;
    total.operations += outcome.operations;
    total.faults += outcome.faults;
    total.deleted_namespaces += outcome.deleted_namespaces;
    total.left_behind += outcome.left_behind;
  }
  std::cout << "[ worlds   ] " << worlds << ": grants " << total.grants << ", expiries " << total.expiries
            << ", unconfirmed " << total.unconfirmed << ", asked back " << total.revocations << ", done or superseded "
            << total.denials << ", operator crashes " << total.crashes << ", elections " << total.elections
            << ", re-creations " << total.recreations << ", operations " << total.operations << ", faults "
            << total.faults << ", deleted namespaces " << total.deleted_namespaces << ", places of their Pods "
            << total.left_behind << "\n";
  // A run in which nothing happens would prove nothing.
  EXPECT_GE(total.grants, worlds);
  EXPECT_GE(total.elections, worlds);
  const std::string_view name = one.kind == nullptr ? "" : one.kind;
  const bool asks_back = (name == "lease" || name == "replace") && !one.scenario.long_ttl;
  EXPECT_GE(total.denials, name == "once" || name == "keep-newest" ? worlds / 2 : 0);
  EXPECT_GE(total.revocations, asks_back ? worlds / 4 : 0);
  EXPECT_GE(total.unconfirmed, one.scenario.long_ttl && !one.scenario.pods ? worlds / 4 : 0);
  // Users mostly delete a namespace in which a Pod holds. Claims that are done or superseded seldom hold.
  const bool several = one.scenario.namespaces > 0 && name != "once" && name != "replace";
  EXPECT_GE(total.deleted_namespaces, several ? worlds / 2 : 0);
  EXPECT_GE(total.left_behind, several ? worlds / 8 : 0);
}

INSTANTIATE_TEST_SUITE_P(Simulation, Worlds,
                         testing::Combine(testing::ValuesIn(cases), testing::Range<std::uint64_t>(0, parts)),
                         [](const auto& test) {
                           return std::string{std::get<0>(test.param).name} + "_" +
                                  std::to_string(std::get<1>(test.param));
                         });

TEST(Simulation, repeats_itself_for_the_same_seed) {
  const Scenario scenario{.recreate = true, .change_limit = true};
  const KindUnderTest kind = semaphore_kind();
  const Outcome first = run_simulation(scenario, kind, 7);
  const Outcome second = run_simulation(scenario, kind, 7);
  EXPECT_EQ(first.writes, second.writes);
  EXPECT_EQ(first.operations, second.operations);
  EXPECT_EQ(first.grants, second.grants);
  EXPECT_EQ(first.violations, second.violations);
}

}  // namespace
}  // namespace konductor::sim

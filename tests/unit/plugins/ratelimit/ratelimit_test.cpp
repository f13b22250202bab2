#include "tests/unit/plugins/built_kind.hpp"

#include <limits>
#include <utility>
#include <vector>

namespace konductor::kind_test {
namespace {

class RateLimit : public ::testing::Test {
 protected:
  /// Returns whether a claim that does not wait gets so many units now.
  bool takes(std::int64_t count) {
    TestClaim& claim = world_.ask("take");
    claim.units = count;
    claim.no_wait = true;
    const bool is_granted = !world_.step().granted().empty();
    world_.release("take");
    return is_granted;
  }

  World world_{built_kind("ratelimit"), R"({"limit":3,"per":"1s","burst":2})"};
};

TEST_F(RateLimit, grants_the_burst_and_then_at_the_first_microsecond_that_the_rate_allows) {
  for (const char* name : {"a", "b", "c", "d", "e"}) world_.ask(name);
  const std::int64_t start = world_.now;
  Decision decision = world_.step();
  EXPECT_EQ(decision.with(KONDUCTOR_GRANT_CONSUME), (Names{"a", "b"}));
  EXPECT_EQ(decision.of("c").reason, "Throttled");
  for (const std::int64_t after : {333'334, 666'667, 1'000'000}) {
    ASSERT_EQ(decision.look_again_at, start + after);
    world_.now = start + after - 1;
    const Decision early = world_.step();
    EXPECT_EQ(early.granted(), Names{});
    EXPECT_FALSE(early.state) << "time alone causes no write";
    EXPECT_EQ(early.status, decision.status);
    ++world_.now;
    decision = world_.step();
    EXPECT_EQ(decision.granted().size(), 1U);
  }
  EXPECT_FALSE(decision.look_again_at);
}

TEST_F(RateLimit, lets_nobody_overtake_a_claim_that_waits_and_can_be_granted) {
  EXPECT_TRUE(takes(1));
  world_.ask("too-large").units = 3;
  world_.ask("large").units = 2;
  world_.ask("small");
  EXPECT_EQ(world_.decide().granted(), Names{});
  EXPECT_EQ(world_.decide().of("too-large").reason, "ExceedsLimit");
  world_.claim("large").no_wait = true;
  EXPECT_EQ(world_.decide().granted(), Names{"small"});
  EXPECT_EQ(world_.decide().of("large").message, "the rate of 3 per 1s is used up; try again in 1s");
}

TEST_F(RateLimit, grants_nothing_at_a_limit_of_0) {
  world_.spec = R"({"limit":0,"burst":5})";
  world_.ask("a");
  const Decision decision = world_.step();
  EXPECT_EQ(decision.of("a").reason, "Paused");
  EXPECT_EQ(decision.shown("phase"), "Paused");
  EXPECT_FALSE(decision.look_again_at);
}

TEST_F(RateLimit, counts_no_time_twice_after_the_clock_has_stepped_back) {
  EXPECT_TRUE(takes(1));
  world_.now -= 60 * second;
  EXPECT_TRUE(takes(1));
  world_.now += 60 * second;
  EXPECT_FALSE(takes(1));
}

TEST_F(RateLimit, keeps_what_is_used_through_a_change_of_the_spec) {
  world_.spec = R"({"limit":1,"per":"1h","burst":1000})";
  EXPECT_TRUE(takes(1000));
  world_.spec = R"({"limit":1,"per":"1s","burst":1})";
  EXPECT_FALSE(takes(1));
  world_.now += second;
  EXPECT_TRUE(takes(1)) << "at most the new burst is owed";
}

TEST_F(RateLimit, does_not_overflow_at_its_bounds) {
  world_.spec = R"({"limit":1000000000,"per":"744h","burst":1000000000})";
  EXPECT_TRUE(takes(1'000'000'000));
  world_.ask("all").units = 1'000'000'000;
  EXPECT_EQ(world_.decide().look_again_at, world_.now + second * 3600 * 744);
  world_.spec = R"({"limit":1,"per":"744h","burst":1000000000})";
  EXPECT_EQ(world_.decide().look_again_at, std::numeric_limits<std::int64_t>::max());
}

TEST_F(RateLimit, does_not_understand_a_bad_spec_or_a_damaged_state) {
  for (const char* state :
       {"", R"({"at":1})", R"({"at":1,"used":-1,"part":0,"per":1000000})", R"({"at":1,"used":1,"part":0,"per":0})"}) {
    world_.state = state;
    EXPECT_FALSE(world_.decide().is_understood) << state;
  }
  world_.state = "{}";
  for (const char* spec : {"{}", R"({"limit":-1})", R"({"limit":1,"burst":0})", R"({"limit":1,"per":"1d"})",
                           R"({"limit":1,"per":"999ms"})", R"({"limit":1,"per":"745h"})", R"({"limit":1,"per":1})"}) {
    world_.spec = spec;
    EXPECT_FALSE(world_.decide().is_understood) << spec;
  }
}

TEST_F(RateLimit, asks_for_more_claims_only_if_a_left_out_one_is_next) {
  World world(with_left_out(built_kind("ratelimit"), 0, 5, 1), world_.spec);
  world.ask("first");
  world.ask("behind-the-left-out");
  EXPECT_EQ(world.decide().granted(), Names{"first"});
  EXPECT_EQ(last_answer(), KONDUCTOR_SHOW_MORE);
  EXPECT_TRUE(takes(2));
  world.state = world_.state;
  EXPECT_EQ(world.decide().shown("waiting"), "7");
  EXPECT_EQ(last_answer(), 0);
}

TEST_F(RateLimit, never_grants_more_than_the_burst_and_the_share_of_any_span) {
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    Dice dice(seed);
    const std::int64_t limit = dice.from(1, 40);
    const std::int64_t per = dice.from(1, 7);
    const std::int64_t burst = dice.from(1, 5);
    World world(built_kind("ratelimit"), plugin::JsonWriter()
                                             .integer("limit", limit)
                                             .integer("burst", burst)
                                             .string("per", std::to_string(per) + "s")
                                             .text());
    std::vector<std::pair<std::int64_t, std::int64_t>> grants;  // time, units
    for (int round = 0; round < 150; ++round) {
      if (world.waiting().size() < 6) world.ask(std::to_string(round)).units = dice.from(1, burst);
      world.max_grants = static_cast<std::uint32_t>(dice.from(0, 4));
      const Decision decision = world.decide();
      for (const auto& name : decision.granted()) grants.emplace_back(world.now, world.claim(name).units);
      world.apply(decision);
      for (const auto& name : world.holders()) world.release(name);
      world.now =
          decision.look_again_at && dice.one_in(2) ? *decision.look_again_at : world.now + dice.from(0, 200'000);
    }
    ASSERT_GT(grants.size(), 20U);
    for (auto first = grants.begin(); first != grants.end(); ++first) {
      std::int64_t units = 0;
      for (auto last = first; last != grants.end(); ++last) {
        units += last->second;
        ASSERT_LE((units - burst) * per * second, (last->first - first->first) * limit) << "seed " << seed;
      }
    }
  }
}

}  // namespace
}  // namespace konductor::kind_test

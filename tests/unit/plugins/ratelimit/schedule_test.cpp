#include "ratelimit/codec.hpp"
#include "tests/unit/plugins/built_kind.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace konductor::kind_test {
namespace {

constexpr std::int64_t ms = 1000;
constexpr std::int64_t ns_per_us = 1000;
constexpr std::int64_t ns_per_ms = ms * ns_per_us;

class RateLimitSchedule : public ::testing::Test {
 protected:
  TestClaim& ask(const std::string& name, std::int64_t up_to, const std::string& key = {}) {
    TestClaim& claim = world_.ask(name);
    if (up_to > 0) claim.set_number("spec.upTo", up_to);
    return key.empty() ? claim : claim.set("spec.key", key);
  }
  /// Returns the interval of the grant of a new claim, in nanoseconds.
  std::int64_t interval_for(std::int64_t up_to, const std::string& key = {}) {
    ask("now", up_to, key).priority = 1;
    const auto verdict = world_.step().of("now");
    EXPECT_EQ(verdict.kind, KONDUCTOR_GRANT_CONSUME);
    world_.release("now");
    return verdict.interval_nanoseconds;
  }
  /// Returns how long a new claim waits.
  std::int64_t wait_of(const std::string& key = {}) {
    ask("next", 0, key);
    const Decision decision = world_.decide();
    world_.release("next");
    return decision.of("next").kind == KONDUCTOR_WAIT ? decision.look_again_at.value_or(0) - world_.now : 0;
  }

  World world_{built_kind("ratelimit"), R"({"limit":50})"};
};

TEST_F(RateLimitSchedule, has_the_units_of_half_a_second_and_the_next_claim_follows_it) {
  EXPECT_EQ(interval_for(100), 20 * ns_per_ms);
  EXPECT_EQ(wait_of(), 520 * ms);
  EXPECT_EQ(world_.describe().summary, "0 of 1 left, next in 1s, 50 per 1s");
  world_.now += 520 * ms - 1;
  EXPECT_EQ(wait_of(), 1);
  ++world_.now;
  EXPECT_EQ(interval_for(3), 20 * ns_per_ms);
  EXPECT_EQ(wait_of(), 60 * ms);
}

TEST_F(RateLimitSchedule, is_only_for_a_claim_that_requests_more_at_a_rate_that_has_more) {
  for (const std::int64_t up_to : {0, 1}) {
    EXPECT_EQ(interval_for(up_to), 0);
    EXPECT_EQ(wait_of(), 20 * ms);
    world_.now += second;
  }
  world_.spec = R"({"limit":119,"per":"1m"})";
  EXPECT_EQ(interval_for(100), 0);
  ask("large", 100).units = 2;
  EXPECT_EQ(world_.decide().of("large").reason, "ExceedsLimit");
}

TEST_F(RateLimitSchedule, leaves_the_units_in_the_bucket_and_the_whole_debt_to_charges) {
  world_.spec = R"({"limit":50,"burst":2,"maxDebt":10})";
  EXPECT_EQ(interval_for(100), 20 * ns_per_ms);
  EXPECT_EQ(wait_of(), 0) << "so a reservation stays";
  world_.ask("charge").set_number("spec.charge", 12);
  EXPECT_EQ(world_.step().of("charge").remainder, 1);
  EXPECT_EQ(wait_of(), (500 + 220) * ms);
}

TEST_F(RateLimitSchedule, begins_after_a_running_schedule) {
  world_.spec = R"({"limit":50,"burst":3})";
  EXPECT_EQ(interval_for(6), 20 * ns_per_ms);
  EXPECT_EQ(interval_for(100), 120 * ns_per_ms);
}

TEST_F(RateLimitSchedule, is_shared_with_the_claims_that_can_be_granted) {
  ask("job", 0);
  ask("too-large", 0).units = 2;
  EXPECT_EQ(interval_for(100), 40 * ns_per_ms);
  EXPECT_EQ(world_.decide().look_again_at, world_.now + 260 * ms);
  world_.now += second;
  for (int i = 0; i < 25; ++i) ask(std::to_string(i), 0);
  EXPECT_EQ(interval_for(100), 0);
}

TEST_F(RateLimitSchedule, of_a_slow_key_takes_only_its_units_from_the_total) {
  world_.spec = R"({"limit":1000,"perKey":{"limit":10}})";
  EXPECT_EQ(interval_for(100, "a"), 100 * ns_per_ms);
  EXPECT_EQ(wait_of("a"), 600 * ms);
  EXPECT_EQ(wait_of("b"), 6 * ms);
  world_.now += 6 * ms;
  for (int i = 0; i < 500; ++i) ask(std::to_string(i), 0, "a");
  EXPECT_EQ(interval_for(100, "b"), 100 * ns_per_ms) << "the claims of a throttled key have no share";
}

TEST_F(RateLimitSchedule, is_given_to_only_as_many_keys_as_the_state_has_room_for) {
  world_.spec = R"({"limit":1000000,"burst":1000,"perKey":{"limit":10}})";
  for (std::size_t key = 0; key < ratelimit::max_key_schedules; ++key)
    ASSERT_GT(interval_for(100, std::to_string(key)), 0);
  EXPECT_EQ(interval_for(100, "last"), 0);
  world_.now += ratelimit::max_schedule_time;
  EXPECT_GT(interval_for(100, "later"), 0);
}

TEST_F(RateLimitSchedule, neither_shortens_nor_prolongs_a_pause) {
  world_.spec = R"({"limit":50,"burst":5,"maxPause":"1m"})";
  EXPECT_GT(interval_for(100), 0);
  world_.ask("pause").set_number("spec.pause", second);
  world_.step();
  EXPECT_EQ(wait_of(), second);
  world_.now += second;
  EXPECT_EQ(wait_of(), 0);
}

TEST_F(RateLimitSchedule, does_not_overflow_at_its_bounds) {
  world_.spec = R"({"limit":1000000000})";
  EXPECT_EQ(interval_for(ratelimit::max_units), 1);
  world_.spec = R"({"limit":1,"per":"744h"})";
  world_.state = "{}";
  EXPECT_EQ(interval_for(ratelimit::max_units), 0);
}

TEST_F(RateLimitSchedule, is_not_understood_in_a_damaged_state) {
  for (const std::string fields : {R"("scheduled":-1)", R"("keys":"0000000000011","keySchedules":"0000000000021")",
                                   R"("keys":"0000000000011","keySchedules":"000000000001")"}) {
    world_.state = R"({"at":1,"used":1,"part":0,"per":1000000,)" + fields + "}";
    EXPECT_FALSE(world_.decide().is_understood) << fields;
  }
}

/// One unit of a grant. The times are in nanoseconds since the start of the test.
struct Unit {
  std::int64_t granted = 0;
  std::int64_t due = 0;
  std::string key;
};

/// Returns whether some span has more units that were granted and are due in it than the burst and the rate allow.
bool exceeds(std::vector<Unit> units, std::int64_t limit, std::int64_t burst) {
  std::ranges::sort(units, {}, &Unit::due);
  for (const Unit& first : units) {
    std::int64_t count = 0;
    for (const Unit& last : units) {
      if (last.granted < first.granted) continue;
      if ((++count - burst) * second * ns_per_us > (last.due - first.granted) * limit) return true;
    }
  }
  return false;
}

TEST_F(RateLimitSchedule, never_makes_more_units_due_than_the_burst_and_the_share_of_any_span) {
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    Dice dice(seed);
    const std::int64_t limit = dice.from(10, 90);
    const std::int64_t burst = dice.from(1, 5);
    const std::int64_t key_limit = dice.one_in(2) ? dice.from(8, limit) : 0;
    plugin::JsonWriter spec;
    spec.integer("limit", limit).integer("burst", burst);
    if (key_limit > 0) spec.json("perKey", plugin::JsonWriter().integer("limit", key_limit).text());
    world_ = World(built_kind("ratelimit"), spec.text());
    const std::int64_t start = world_.now;
    std::vector<Unit> units;
    for (int round = 0; round < 100; ++round) {
      const std::string key = key_limit > 0 ? std::to_string(dice.from(1, 3)) : "";
      if (world_.waiting().size() < 3) ask(std::to_string(round), dice.from(1, 30), key);
      const Decision decision = world_.step();
      const std::int64_t now = (world_.now - start) * ns_per_us;
      for (const auto& name : decision.granted()) {
        auto& fields = world_.claim(name).fields;
        const std::int64_t interval = decision.of(name).interval_nanoseconds;
        const std::int64_t count = 1 + decision.of(name).scheduled_units;
        ASSERT_LE(count, fields["spec.upTo"].second);
        ASSERT_LE((count - 1) * interval, 500 * ns_per_ms);
        for (std::int64_t i = 0; i < count; ++i) units.push_back({now, now + i * interval, fields["spec.key"].first});
        world_.release(name);
      }
      world_.now =
          decision.look_again_at && dice.one_in(2) ? *decision.look_again_at : world_.now + dice.from(0, 99'000);
    }
    ASSERT_TRUE(std::ranges::any_of(units, [](const Unit& unit) { return unit.due > unit.granted; })) << seed;
    ASSERT_FALSE(exceeds(units, limit, burst)) << "seed " << seed;
    std::erase_if(units, [](const Unit& unit) { return unit.key != "1"; });
    ASSERT_FALSE(exceeds(units, key_limit, 1)) << "seed " << seed;
  }
}

}  // namespace
}  // namespace konductor::kind_test

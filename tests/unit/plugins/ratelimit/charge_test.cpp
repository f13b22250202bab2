#include "ratelimit/codec.hpp"
#include "tests/unit/plugins/built_kind.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kind_test {
namespace {

class RateLimitCharge : public ::testing::Test {
 protected:
  using Answer = plugin::testing::Verdict;
  static constexpr const char* with_keys = R"({"limit":10,"burst":50,"perKey":{"limit":1,"burst":5},"maxDebt":20})";

  Answer answer(TestClaim& claim, const std::string& key = {}) {
    if (!key.empty()) claim.set("spec.key", key);
    claim.no_wait = true;
    last_ = world_.step();
    world_.release("now");
    return last_.of("now");
  }
  Answer charge(std::int64_t units, const std::string& key = {}) {
    return answer(world_.ask("now").set_number("spec.charge", units), key);
  }
  Answer take(std::int64_t units, const std::string& key = {}) {
    TestClaim& claim = world_.ask("now");
    claim.units = units;
    return answer(claim, key);
  }

  World world_{built_kind("ratelimit"), R"({"limit":1,"burst":5,"maxDebt":20,"maxPause":"1h"})"};
  Decision last_;
};

TEST_F(RateLimitCharge, comes_before_the_line_which_then_waits_until_the_debt_is_paid) {
  world_.ask("reserved").reason = "UnitsReserved";
  EXPECT_EQ(charge(15).kind, KONDUCTOR_GRANT_CONSUME);
  EXPECT_EQ(last_.of("reserved").reason, "Throttled");
  EXPECT_EQ(last_.look_again_at, world_.now + 11 * second);
  EXPECT_EQ(world_.describe().summary, "0 of 5 left, 10 in debt after charges, next in 11s, 1 per 1s");
  EXPECT_EQ(world_.describe().blocked.at("reserved").until, world_.now + 11 * second);
  world_.now += 11 * second - 1;
  EXPECT_EQ(world_.step().granted(), Names{});
  ++world_.now;
  EXPECT_EQ(world_.step().granted(), Names{"reserved"});
}

TEST_F(RateLimitCharge, fills_the_debt_and_reports_the_rest) {
  EXPECT_EQ(charge(24).remainder, 0);
  EXPECT_EQ(last_.events, Names{});
  EXPECT_EQ(charge(7).remainder, 6);
  EXPECT_TRUE(last_.events.at(0).starts_with("MaxDebtReached"));
  EXPECT_EQ(take(1).message, "the rate of 1 per 1s is 20 in debt after charges; try again in 21s");
  EXPECT_EQ(world_.describe().remarks.back(), "a debt of 20 stops all callers for 20s");
}

TEST_F(RateLimitCharge, bad_charges_and_one_of_0_change_nothing) {
  EXPECT_EQ(charge(0).kind, KONDUCTOR_GRANT_CONSUME);
  EXPECT_EQ(charge(-1).reason, "InvalidCharge");
  EXPECT_EQ(answer(world_.ask("now").set_number("spec.charge", 1).set_number("spec.pause", second)).reason,
            "InvalidCharge");
  EXPECT_EQ(charge(1, "a").reason, KONDUCTOR_KEY_UNEXPECTED);
  world_.spec = with_keys;
  EXPECT_EQ(charge(1).reason, "KeyMissing");
  world_.spec = R"({"limit":1})";
  EXPECT_EQ(charge(1).reason, "ChargeNotAllowed");
  EXPECT_EQ(world_.state, "{}");
}

TEST_F(RateLimitCharge, the_debt_of_a_key_stops_no_other_and_does_not_spare_the_total) {
  world_.spec = with_keys;
  EXPECT_EQ(charge(40, "a").remainder, 15);
  EXPECT_EQ(take(1, "b").kind, KONDUCTOR_GRANT_CONSUME);
  EXPECT_EQ(world_.describe().summary, "9 of 50 left, next in 1s, 10 per 1s, 1 for each key, 1 key is in debt");
}

TEST_F(RateLimitCharge, with_too_many_keys_it_charges_the_total_and_says_so) {
  ratelimit::State state{world_.now, second, {}, {}};
  for (std::size_t key = 0; key < ratelimit::max_keys; ++key) state.keys[key] = {second, 0};
  world_.spec = with_keys;
  world_.state = ratelimit::to_json(state);
  EXPECT_EQ(charge(71, "new").remainder, 1);
  EXPECT_TRUE(last_.events.at(1).starts_with("KeyNotCharged"));
  EXPECT_EQ(ratelimit::parse_state(world_.state).value().keys.size(), ratelimit::max_keys);
}

TEST_F(RateLimitCharge, a_lower_or_removed_max_debt_cuts_the_present_debt_for_good) {
  charge(25);
  world_.now += 5 * second;
  const std::string before = std::exchange(world_.spec, R"({"limit":1,"burst":5,"maxDebt":10})");
  EXPECT_EQ(take(1).retry_after, 11 * second);
  world_.now += second;
  EXPECT_EQ(take(1).retry_after, 10 * second);
  EXPECT_FALSE(last_.state.has_value());
  world_.spec = R"({"limit":1,"burst":5})";
  EXPECT_EQ(take(1).retry_after, second);
  world_.spec = before;
  EXPECT_EQ(take(1).retry_after, second);
}

TEST_F(RateLimitCharge, a_pause_takes_no_room_of_the_debt_and_the_later_end_counts) {
  answer(world_.ask("now").set_number("spec.pause", 100 * second));
  EXPECT_EQ(charge(25).remainder, 0);
  EXPECT_EQ(take(1).retry_after, 100 * second);
  world_.now += 90 * second;
  EXPECT_EQ(charge(25).remainder, 0);
  EXPECT_EQ(take(1).retry_after, 21 * second);
}

TEST_F(RateLimitCharge, counts_at_a_limit_of_0) {
  const std::string before = std::exchange(world_.spec, R"({"limit":0,"burst":5,"maxDebt":20})");
  EXPECT_EQ(charge(26).remainder, 1);
  EXPECT_EQ(world_.describe().summary, "paused");
  world_.spec = before;
  EXPECT_EQ(take(1).retry_after, 21 * second);
}

TEST_F(RateLimitCharge, the_largest_debt_at_the_slowest_rate_leaves_a_state_that_can_be_read) {
  world_.spec = R"({"limit":1,"per":"744h","perKey":{"limit":1},"maxDebt":1000000000})";
  EXPECT_EQ(charge(ratelimit::max_units, "a").remainder, 0);
  EXPECT_EQ(charge(ratelimit::max_units, "a").remainder, ratelimit::max_units);
  EXPECT_GT(take(1, "a").retry_after, ratelimit::max_period);
  EXPECT_TRUE(world_.describe().is_understood);
}

/// The manual's bounds, from a list of all uses and without a bucket.
struct UsesOfRate {
  std::int64_t limit = 0;  // each second
  std::int64_t burst = 0;
  std::vector<std::pair<std::int64_t, std::int64_t>> uses = {};  // time, units

  /// Returns how many more units keep each span that ends now within burst + extra + limit × span.
  [[nodiscard]] std::int64_t room(std::int64_t now, std::int64_t extra) const {
    std::int64_t least = burst + extra;
    std::int64_t since = 0;
    for (const auto& use : uses) since += use.second;
    for (const auto& [time, units] : uses) {
      least = std::min(least, burst + extra + limit * (now - time) / second - since);
      since -= units;
    }
    return least;
  }
  /// Returns the rest.
  std::int64_t add(std::int64_t now, std::int64_t units, std::int64_t extra) {
    uses.emplace_back(now, std::min(units, room(now, extra)));
    return units - uses.back().second;
  }
};

TEST_F(RateLimitCharge, grants_and_counts_exactly_what_the_bounds_allow) {
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    SCOPED_TRACE(seed);
    Dice dice(seed);
    const std::int64_t max_debt = dice.from(0, 15);
    world_ = World(built_kind("ratelimit"), R"({"limit":7,"burst":5,"perKey":{"limit":3,"burst":3},"maxDebt":)" +
                                                std::to_string(max_debt) + "}");
    UsesOfRate total{7, 5};
    std::map<std::string, UsesOfRate> keys;
    for (int round = 0; round < 300; ++round) {
      const std::int64_t now = world_.now += dice.from(0, second);
      const std::string key = std::to_string(dice.from(0, 3));
      UsesOfRate& own = keys.try_emplace(key, UsesOfRate{3, 3}).first->second;
      const bool charges = dice.one_in(5);
      const std::int64_t units = dice.from(1, charges ? 20 : 3);
      const Answer got = charges ? charge(units, key) : take(units, key);
      const auto fits_at = [&](std::int64_t time) { return units <= std::min(total.room(time, 0), own.room(time, 0)); };
      ASSERT_EQ(got.kind == KONDUCTOR_GRANT_CONSUME, charges || fits_at(now));
      if (got.kind == KONDUCTOR_GRANT_CONSUME) {
        const std::int64_t rest = std::max(total.add(now, units, max_debt), own.add(now, units, max_debt));
        ASSERT_EQ(got.remainder, rest);
      } else {
        ASSERT_TRUE(fits_at(now + got.retry_after) && !fits_at(now + got.retry_after - 1));
      }
    }
  }
}

}  // namespace
}  // namespace konductor::kind_test

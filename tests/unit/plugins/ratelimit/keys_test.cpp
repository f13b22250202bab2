#include "ratelimit/codec.hpp"
#include "tests/unit/plugins/built_kind.hpp"

#include <map>
#include <utility>
#include <vector>

namespace konductor::kind_test {
namespace {

class RateLimitKeys : public ::testing::Test {
 protected:
  TestClaim& ask(const std::string& name, const std::string& key) {
    TestClaim& claim = world_.ask(name);
    return key.empty() ? claim : claim.set("spec.key", key);
  }
  /// Returns the verdict on a claim that does not wait.
  plugin::testing::Verdict answer_to(TestClaim& claim) {
    const std::string name = claim.name;
    claim.no_wait = true;
    const Decision decision = world_.step();
    world_.release(name);
    return decision.of(name);
  }
  bool takes(const std::string& key) { return answer_to(ask("take", key)).kind == KONDUCTOR_GRANT_CONSUME; }
  plugin::testing::Verdict pause(std::int64_t time, const std::string& key = {}) {
    return answer_to(ask("pause", key).set_number("spec.pause", time));
  }

  World world_{built_kind("ratelimit"), R"({"limit":10,"burst":3,"perKey":{"limit":1,"burst":2},"maxPause":"1m"})"};
};

TEST_F(RateLimitKeys, a_key_whose_rate_is_used_up_blocks_no_other_and_the_total_holds) {
  for (const char* name : {"a1", "a2", "a3", "b1", "b2", "b3"}) ask(name, std::string(name, 1));
  const Decision decision = world_.step();
  EXPECT_EQ(decision.granted(), (Names{"a1", "a2", "b1"}));
  EXPECT_EQ(decision.of("a3").reason, "KeyThrottled");
  EXPECT_EQ(decision.of("b2").reason, "Throttled");
  EXPECT_EQ(decision.of("b3").reason, "KeyThrottled");
  EXPECT_EQ(decision.look_again_at, world_.now + second / 10);
  EXPECT_EQ(world_.describe().blocked.at("b2").until, world_.now + second / 10);
  EXPECT_EQ(world_.describe().blocked.at("a3").until, world_.now + second);
}

TEST_F(RateLimitKeys, a_small_claim_does_not_overtake_a_large_one_of_its_key) {
  EXPECT_TRUE(takes("a"));
  ask("large", "a").units = 2;
  ask("too-large", "b").units = 3;
  EXPECT_FALSE(takes("a"));
  EXPECT_TRUE(takes("b"));
  EXPECT_EQ(world_.decide().of("too-large").message, "asks for 3 at once, and the burst is 2 for each key");
}

TEST_F(RateLimitKeys, a_key_with_a_full_burst_has_no_state) {
  EXPECT_TRUE(takes("a"));
  world_.now += second;
  EXPECT_TRUE(takes("b"));
  EXPECT_EQ(ratelimit::parse_state(world_.state).value().keys.size(), 1U);
}

TEST_F(RateLimitKeys, denies_what_does_not_fit_the_spec_but_not_a_claim_that_waited_before) {
  EXPECT_EQ(answer_to(ask("plain", "")).reason, "KeyMissing");
  EXPECT_EQ(pause(60 * second + 1).reason, "PauseTooLong");
  ask("former", "").reason = "Throttled";
  EXPECT_EQ(world_.step().granted(), Names{"former"});
  world_.spec = R"({"limit":10})";
  EXPECT_EQ(answer_to(ask("keyed", "a")).reason, KONDUCTOR_KEY_UNEXPECTED);
  EXPECT_EQ(pause(second).reason, "PauseNotAllowed");
}

TEST_F(RateLimitKeys, the_most_keys_fit_a_state_and_a_new_one_gets_the_room_of_a_busy_one) {
  constexpr std::int64_t most = ratelimit::max_units;
  ratelimit::State state{world_.now, ratelimit::max_period, {}, {}};
  for (std::size_t key = 0; key < ratelimit::max_keys; ++key)
    state.keys[key] = {ratelimit::Wide{most} * state.per, world_.now};
  for (std::size_t key = 0; key < ratelimit::max_key_schedules; ++key) state.keys[key].scheduled = second;
  EXPECT_LT(ratelimit::to_json(state).size(), 64U * 1024);

  world_.spec = R"({"limit":1000,"burst":1000,"perKey":{"limit":1,"burst":9}})";
  state.per = second;
  state.keys.erase(0);
  for (auto& [key, level] : state.keys) level = {ratelimit::Wide{9} * second, 0};
  world_.state = ratelimit::to_json(state);
  EXPECT_TRUE(takes("busy"));
  ask("new", "new");
  const Decision decision = world_.step();
  EXPECT_EQ(decision.of("new").reason, "TooManyKeys");
  EXPECT_EQ(decision.conditions.at("Ready").reason, "TooManyKeys");
  EXPECT_FALSE(takes("busy"));
  ASSERT_EQ(decision.look_again_at, world_.now + second);
  world_.now += second;
  EXPECT_EQ(world_.step().granted(), Names{"new"});
}

TEST_F(RateLimitKeys, a_pause_comes_before_the_line_and_no_burst_follows_it) {
  world_.spec = R"({"limit":10,"burst":3,"maxPause":"1m"})";
  for (const char* name : {"a", "b", "c"}) ask(name, "");
  EXPECT_EQ(pause(30 * second).kind, KONDUCTOR_GRANT_CONSUME);
  EXPECT_EQ(pause(second).kind, KONDUCTOR_GRANT_CONSUME);
  const Decision paused = world_.step();
  EXPECT_EQ(world_.holders(), Names{});
  EXPECT_EQ(paused.shown("pausedUntil"), "2027-01-15T08:00:30Z");
  EXPECT_EQ(paused.look_again_at, world_.now + 30 * second);
  EXPECT_EQ(world_.describe_stored().availability, KONDUCTOR_NOT_YET);
  world_.now += 30 * second;
  const Decision resumed = world_.step();
  EXPECT_EQ(resumed.granted(), Names{"a"});
  EXPECT_EQ(resumed.shown("phase"), "Ready");
  EXPECT_EQ(resumed.look_again_at, world_.now + second / 10);
}

TEST_F(RateLimitKeys, only_the_start_of_a_pause_leaves_an_event) {
  const auto events_of_pauses = [this](const Names& keys) {
    for (std::size_t i = 0; i < keys.size(); ++i)
      ask("p" + std::to_string(i), keys[i]).set_number("spec.pause", 30 * second);
    const Decision decision = world_.step();
    for (std::size_t i = 0; i < keys.size(); ++i) world_.release("p" + std::to_string(i));
    return decision.events;
  };
  EXPECT_EQ(events_of_pauses({"a", "b"}), Names{"KeyPaused: a claim has paused the key a until 2027-01-15T08:00:30Z"});
  EXPECT_EQ(events_of_pauses({"", ""}), Names{"Paused: a claim has paused it until 2027-01-15T08:00:30Z"});
  world_.now += second;
  EXPECT_EQ(events_of_pauses({"", "a"}), Names{});
}

TEST_F(RateLimitKeys, truncate_shortens_only_a_pause_above_max_pause) {
  const auto paused_until = [this](std::int64_t time, bool truncates) {
    answer_to(ask("pause", "").set_number("spec.pause", time).set_number("spec.truncate", truncates ? 1 : 0));
    return ratelimit::parse_state(world_.state).value().total.paused_until - world_.now;
  };
  EXPECT_EQ(paused_until(30 * second, true), 30 * second);
  EXPECT_EQ(paused_until(3600 * second, false), 30 * second);
  EXPECT_EQ(paused_until(3600 * second, true), 60 * second);
}

TEST_F(RateLimitKeys, a_pause_of_all_blames_no_key) {
  pause(30 * second);
  ask("waits", "a");
  EXPECT_EQ(world_.step().of("waits").reason, "Throttled");
}

TEST_F(RateLimitKeys, a_pause_of_one_key_stops_no_other_and_ends_for_good_without_max_pause) {
  pause(30 * second, "a");
  EXPECT_EQ(answer_to(ask("take", "a")).message, "a claim has paused its key; try again in 30s");
  EXPECT_TRUE(takes("b"));
  ask("waits", "a");
  EXPECT_EQ(world_.step().of("waits").reason, "KeyPaused");
  EXPECT_TRUE(world_.describe().summary.ends_with("1 key is paused"));
  world_.release("waits");
  const std::string before = std::exchange(world_.spec, R"({"limit":10,"burst":3,"perKey":{"limit":1}})");
  world_.step();
  world_.spec = before;
  EXPECT_TRUE(takes("a"));
}

TEST_F(RateLimitKeys, a_pause_behind_left_out_claims_needs_all) {
  World world(with_left_out(built_kind("ratelimit"), 0, 5, 1), R"({"limit":1,"maxPause":"1m"})");
  world.ask("first");
  world.ask("pause").set_number("spec.pause", second);
  EXPECT_FALSE(world.decide().is_understood);
  EXPECT_EQ(last_answer(), KONDUCTOR_SHOW_ALL);
}

TEST_F(RateLimitKeys, damaged_keys_do_not_count_as_full_bursts) {
  for (const char* keys : {"1", R"("0123456789ab")", R"("0123456789ab1/x")", R"("0123456789ab1 0123456789ab2")"}) {
    world_.state = std::string(R"({"at":1,"used":0,"part":0,"per":1000000,"keys":)") + keys + "}";
    EXPECT_FALSE(world_.decide().is_understood) << keys;
  }
}

TEST_F(RateLimitKeys, says_what_a_burst_of_1_means) {
  world_.spec = R"({"limit":100,"per":"1m"})";
  EXPECT_EQ(world_.describe().remarks,
            (Names{"it grants 100 per 1m, and up to 1 at once",
                   "with a burst of 1, it grants one unit every 600ms, also after a quiet time; to allow more at once, "
                   "set --burst"}));
}

using Takings = std::vector<std::pair<std::int64_t, std::int64_t>>;  // time, units

void expect_bound(const Takings& takings, const Takings& pauses, std::int64_t limit, std::int64_t burst) {
  const auto expect_from = [&](std::int64_t start, std::int64_t allowed) {
    std::int64_t units = 0;
    for (const auto& [time, count] : takings) {
      if (time < start) continue;
      ASSERT_LE(((units += count) - allowed) * second, (time - start) * limit);
    }
  };
  for (const auto& [time, count] : takings) expect_from(time, burst);
  for (const auto& [begin, end] : pauses) {
    expect_from(end, 1);
    for (const auto& [time, count] : takings) ASSERT_FALSE(time >= begin && time < end);
  }
}

TEST_F(RateLimitKeys, no_key_and_no_total_exceeds_its_bound_and_each_claim_is_served) {
  for (std::uint64_t seed = 0; seed < 5; ++seed) {
    SCOPED_TRACE(seed);
    world_ = World(built_kind("ratelimit"), R"({"limit":9,"burst":5,"perKey":{"limit":3,"burst":3},"maxPause":"1m"})");
    Dice dice(seed);
    std::map<std::string, Takings> takings;  // by key; "": all
    std::map<std::string, Takings> pauses;   // begin and end
    for (int round = 0; round < 200 || !world_.waiting().empty(); ++round) {
      ASSERT_LT(round, 400);
      if (round < 200 && world_.waiting().size() < 8)
        ask(std::to_string(round), std::to_string(dice.from(0, 3))).units = dice.from(1, 3);
      const bool pauses_now = round < 200 && dice.one_in(15);
      const std::string paused_key = dice.one_in(2) ? "" : "0";
      if (pauses_now) {
        const std::int64_t time = dice.from(1000, 3 * second);
        ask("pause", paused_key).set_number("spec.pause", time);
        pauses[paused_key].emplace_back(world_.now, world_.now + time);
      }
      const Decision decision = world_.decide();
      for (const auto& name : decision.granted()) {
        if (name == "pause") continue;
        for (const auto& key : {std::string(), world_.claim(name).fields["spec.key"].first})
          takings[key].emplace_back(world_.now, world_.claim(name).units);
      }
      world_.apply(decision);
      for (const auto& name : world_.holders()) world_.release(name);
      ASSERT_TRUE(world_.waiting().empty() || decision.look_again_at > world_.now);
      const bool is_woken = decision.look_again_at && (round >= 200 || dice.one_in(2));
      world_.now = is_woken ? *decision.look_again_at : world_.now + dice.from(1, 300'000);
    }
    ASSERT_GT(takings[""].size(), 50U);
    expect_bound(takings[""], pauses[""], 9, 5);
    for (const char* key : {"0", "1", "2", "3"}) {
      pauses[key].append_range(pauses[""]);
      expect_bound(takings[key], pauses[key], 3, 3);
    }
  }
}

}  // namespace
}  // namespace konductor::kind_test

#include "once/memory.hpp"
#include "tests/unit/plugins/built_kind.hpp"

#include <konductor/json.hpp>

#include <limits>
#include <set>

namespace konductor::kind_test {
namespace {

class Once : public ::testing::Test {
 protected:
  TestClaim& ask(const std::string& name, const std::string& key) { return world_.ask(name).set("spec.key", key); }
  /// Returns whether a new claim for the key got to run. It succeeds.
  bool runs(const std::string& key) {
    TestClaim& claim = ask("run", key);
    const bool is_granted = !world_.step().granted().empty();
    if (is_granted) claim.outcome = "Succeeded";
    world_.step();
    world_.release("run");
    return is_granted;
  }

  World world_{built_kind("once")};
};

TEST_F(Once, grants_one_claim_whatever_the_keys) {
  ask("a", "7");
  ask("b", "8");
  const Decision decision = world_.step();
  EXPECT_EQ(decision.granted(), Names{"a"});
  EXPECT_EQ(decision.of("b").reason, "Waiting");
  EXPECT_EQ(decision.shown("phase"), "Running");
  EXPECT_EQ(decision.shown("waiting"), "1");
  EXPECT_FALSE(decision.state);
}

TEST_F(Once, records_a_success_before_anybody_goes_on) {
  ask("a", "7");
  ask("same", "7");
  ask("other", "8");
  world_.step();
  world_.claim("a").outcome = "Succeeded";
  const Decision recording = world_.step();
  EXPECT_TRUE(recording.state);
  EXPECT_EQ(recording.granted(), Names{});
  EXPECT_EQ(world_.holders(), Names{"a"});

  world_.now += second;
  const Decision ending = world_.step();
  EXPECT_FALSE(ending.state) << "the same success changes nothing";
  EXPECT_EQ(ending.with(KONDUCTOR_FINISH), Names{"a"});
  EXPECT_EQ(ending.of("same").kind, KONDUCTOR_SATISFIED);
  EXPECT_EQ(ending.of("same").message, R"(the run for the key "7" succeeded at 2027-01-15T08:00:00Z)");
  EXPECT_EQ(ending.shown("phase"), "Done");
  EXPECT_EQ(ending.shown("lastKey"), "7");
  EXPECT_EQ(world_.step().granted(), Names{"other"});
}

TEST_F(Once, lets_the_next_claim_try_after_a_failure) {
  world_.ask("a");
  world_.ask("b");
  world_.step();
  world_.claim("a").outcome = "Failed";
  const Decision decision = world_.step();
  EXPECT_FALSE(decision.state);
  EXPECT_EQ(decision.events, Names{"RunFailed: the run has failed in default/a; the next claim tries again"});
  EXPECT_EQ(world_.step().granted(), Names{"b"});
}

TEST_F(Once, answers_done_already_beside_an_unknown_holder_and_without_room_for_grants) {
  EXPECT_TRUE(runs("7"));
  TestClaim& unknown = world_.ask("unknown");
  unknown.state = KONDUCTOR_GRANTED;
  unknown.is_known = false;
  ask("new", "8");
  ask("done", "7");
  EXPECT_EQ(world_.decide().granted(), Names{});
  world_.release("unknown");
  world_.max_grants = 0;
  EXPECT_EQ(world_.decide().granted(), Names{});
  EXPECT_EQ(world_.decide().with(KONDUCTOR_SATISFIED), Names{"done"});
}

TEST_F(Once, remembers_4000_of_the_longest_keys_and_warns_when_it_forgets_one) {
  const auto key = [](int number) { return std::string(249, '"') + std::to_string(number); };
  once::State state;
  for (int number = 0; number < 3999; ++number) ASSERT_FALSE(once::remember(state, key(number), world_.now));
  world_.state = once::to_json(state);
  world_.now += second;
  const auto events_of_success = [&](int number) {
    TestClaim& claim = ask("run", key(number));
    world_.step();
    claim.outcome = "Succeeded";
    const Decision recording = world_.step();
    world_.release("run");
    return recording.events;
  };
  EXPECT_EQ(events_of_success(3999), Names{});
  EXPECT_EQ(world_.describe_stored(key(0)).availability, KONDUCTOR_AVAILABLE);
  const Names events = events_of_success(4000);
  ASSERT_EQ(events.size(), 1U);
  EXPECT_TRUE(events[0].starts_with("KeyForgotten: the Once remembers at most 4000 keys")) << events[0];
  EXPECT_EQ(world_.decide().shown("successes"), "4000");
  EXPECT_FALSE(runs(key(1)));
  EXPECT_FALSE(runs(key(4000)));
  EXPECT_TRUE(runs(key(0)));

  state = once::parse_state(world_.state).value();
  EXPECT_EQ(state.successes.size(), 10U);
  state.since.assign(40, '0');
  state.token = std::numeric_limits<std::int64_t>::max();
  state.running.assign(once::max_parallel, std::numeric_limits<std::int64_t>::max());
  state.resets.assign(once::max_resets, std::string(24, 'f'));
  EXPECT_LT(once::to_json(state).size(), 64U * 1024);
}

TEST_F(Once, takes_the_dense_form_only_instead_of_forgetting_a_key) {
  const auto key = [](int number) { return std::string(249, '"') + std::to_string(number); };
  once::State state;
  for (int number = 0; number < 1100; ++number) once::remember(state, key(number), world_.now);
  world_.state = once::to_json(state);
  EXPECT_EQ(plugin::JsonObject::parse(world_.state)->string("older").value().size(), 32'000U) << "as 0.7.0 reads it";
  EXPECT_EQ(world_.describe_stored(key(0)).since, "2027-01-15T08:00:00Z");
  state.running.assign(once::max_parallel, std::numeric_limits<std::int64_t>::max());
  state.resets.assign(once::max_resets, std::string(24, 'f'));
  EXPECT_LT(once::to_json(state).size(), 64U * 1024);

  EXPECT_TRUE(runs("new"));
  state = once::parse_state(world_.state).value();
  for (int number = 0; number < 1100; ++number) ASSERT_TRUE(once::find_success(state, key(number))) << number;
  EXPECT_FALSE(once::find_success(state, key(1100)));

  const std::string reset = plugin::JsonWriter().string("key", key(7)).string("since", "a").text();
  world_.spec = R"({"resets":[)" + reset + "]}";
  EXPECT_EQ(world_.step().shown("successes"), "1100");
  for (const int number : {6, 7, 8}) EXPECT_EQ(runs(key(number)), number == 7) << number;
  world_.spec = R"({"since":"b"})";
  EXPECT_EQ(world_.step().shown("successes"), "0");
  EXPECT_EQ(world_.state.find("older"), std::string::npos);
}

TEST_F(Once, forgets_one_key_once_for_each_reset) {
  for (int number = 0; number <= 100; ++number) ASSERT_TRUE(runs(std::to_string(number)));
  world_.spec = R"({"resets":[{"key":"0","since":"a"},{"key":"7","since":"a"},{"key":"never","since":"a"}]})";
  EXPECT_EQ(world_.describe_stored("7").availability, KONDUCTOR_NOT_YET) << "before the operator has decided";
  EXPECT_EQ(world_.step().events,
            Names{R"(NothingToReset: spec.resets names the run for the key "never", which has not succeeded)"});
  EXPECT_FALSE(world_.decide().state);
  EXPECT_FALSE(runs("8"));
  for (const char* key : {"0", "7", "never"}) {
    EXPECT_TRUE(runs(key)) << key;
    EXPECT_FALSE(runs(key)) << key;
  }
  world_.spec = R"({"resets":[{"key":"7","since":"b"}]})";
  EXPECT_TRUE(runs("7"));
  world_.spec = R"({"since":"c","resets":[{"key":"7","since":"b"}]})";
  EXPECT_EQ(world_.step().shown("successes"), "0");
}

TEST_F(Once, runs_different_keys_side_by_side_and_records_their_reports_in_any_order) {
  world_.spec = R"({"parallel":2})";
  for (const char* name : {"a1", "a2", "b1", "c1"}) ask(name, std::string(name, 1));
  const Decision decision = world_.step();
  EXPECT_EQ(decision.granted(), (Names{"a1", "b1"}));
  EXPECT_EQ(decision.of("a2").reason, "KeyBusy");
  EXPECT_EQ(decision.of("c1").reason, "Waiting");
  EXPECT_EQ(world_.describe_stored().used, 2);
  EXPECT_EQ(world_.describe().blocked.at("a2").behind, Names{"a1"});
  for (const char* name : {"b1", "a1"}) {
    world_.claim(name).outcome = "Succeeded";
    EXPECT_TRUE(world_.step().state) << name;
    EXPECT_FALSE(world_.step().state) << name;
  }
  EXPECT_EQ(world_.claim("a2").state, KONDUCTOR_ENDED);
  EXPECT_EQ(world_.holders(), Names{"c1"});
}

TEST_F(Once, grants_no_key_beside_a_holder_that_may_have_any) {
  world_.spec = R"({"parallel":5})";
  TestClaim& unknown = world_.ask("unknown");
  unknown.state = KONDUCTOR_GRANTED;
  unknown.is_known = false;
  ask("new", "8");
  EXPECT_EQ(world_.decide().granted(), Names{});
}

TEST_F(Once, forgets_at_another_since_but_not_if_since_is_removed) {
  EXPECT_TRUE(runs("7"));
  world_.spec = R"({"since":"2027-01-15T08:00:00.000001Z"})";
  const Decision reset = world_.decide();
  EXPECT_EQ(reset.shown("phase"), "Idle");
  EXPECT_NE(reset.status.find(R"("lastKey":null)"), std::string::npos) << "a status is merged";
  EXPECT_TRUE(runs("7"));
  EXPECT_FALSE(runs("7"));
  world_.spec = "{}";
  EXPECT_FALSE(runs("7"));
}

TEST_F(Once, does_not_undo_a_reset_by_a_report_that_is_recorded_already) {
  TestClaim& holder = ask("a", "7");
  world_.step();
  holder.outcome = "Succeeded";
  world_.step();
  world_.spec = R"({"since":"2027-01-15T08:00:01Z"})";
  world_.step();
  EXPECT_EQ(world_.step().with(KONDUCTOR_FINISH), Names{"a"});
  EXPECT_TRUE(runs("7"));
}

TEST_F(Once, runs_nothing_on_a_damaged_state) {
  for (const char* state : {"", "[]", R"({"successes":1})", R"({"successes":[{}]})", R"({"since":1})",
                            R"({"older":"abc"})", R"({"older":{}})", R"({"older":{"digests":"abc"}})",
                            R"({"older":{"digests":"0123456789abc!"}})", R"({"running":["1"]})", R"({"resets":1})"}) {
    world_.state = state;
    EXPECT_FALSE(world_.decide().is_understood) << state;
  }
}

TEST(OnceDigest, is_fnv_1a_for_ever) {
  EXPECT_EQ(once::digest_of(""), "6c62272e07bb014262b821756295c58d");
  EXPECT_EQ(once::digest_of("a"), "d228cb696f1a8caf78912b704e4a8964");
  EXPECT_EQ(once::dense_digest(once::digest_of("a")), "qMr3iRK3BOSolk");
}

TEST_F(Once, keeps_its_limit_and_runs_no_key_twice_at_a_time_or_after_its_success) {
  for (const std::size_t parallel : {1U, 4U}) {
    World world(built_kind("once"), R"({"parallel":)" + std::to_string(parallel) + "}");
    const auto key_of = [&world](const std::string& name) { return world.claim(name).fields["spec.key"].first; };
    Dice dice(parallel);
    std::set<std::string> done;
    std::size_t most_holders = 0;
    for (int round = 0; round < 600; ++round) {
      world.ask(std::to_string(round)).set("spec.key", std::to_string(dice.from(0, 60))).priority = dice.from(0, 2);
      const Decision decision = world.decide();
      if (dice.one_in(4)) continue;  // the write is lost
      world.apply(decision);
      for (const auto& name : decision.with(KONDUCTOR_SATISFIED)) ASSERT_TRUE(done.contains(key_of(name)));
      for (const auto& name : decision.granted()) ASSERT_FALSE(done.contains(key_of(name)));
      std::set<std::string> running;
      for (const auto& name : world.holders()) {
        ASSERT_TRUE(running.insert(key_of(name)).second);
        if (!world.claim(name).outcome.empty() || dice.one_in(2)) continue;
        world.claim(name).outcome = dice.one_in(2) ? "Succeeded" : "Failed";
        if (world.claim(name).outcome == "Succeeded") done.insert(key_of(name));
      }
      most_holders = std::max(most_holders, running.size());
    }
    EXPECT_EQ(most_holders, parallel);
    EXPECT_GT(done.size(), 30U);
  }
}

}  // namespace
}  // namespace konductor::kind_test

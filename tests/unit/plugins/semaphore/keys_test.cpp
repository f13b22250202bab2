#include "tests/unit/plugins/built_kind.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace konductor::kind_test {
namespace {

std::string keys_spec(std::int64_t permits, std::int64_t per_key, const char* when_busy = "Queue") {
  const auto keys = plugin::JsonWriter().integer("permits", per_key).string("whenBusy", when_busy).text();
  return plugin::JsonWriter().integer("permits", permits).json("perKey", keys).text();
}

class SemaphoreKeys : public ::testing::Test {
 protected:
  TestClaim& ask(const std::string& name, const std::string& key) { return world_.ask(name).set("spec.key", key); }
  TestClaim& hold(const std::string& name, const std::string& key) {
    TestClaim& claim = ask(name, key);
    claim.state = KONDUCTOR_GRANTED;
    return claim;
  }

  World world_{built_kind("semaphore"), keys_spec(10, 1)};
};

TEST_F(SemaphoreKeys, a_full_key_blocks_no_other_key_and_permits_limits_all) {
  world_.spec = R"({"permits":2,"perKey":{}})";
  ask("a1", "a");
  ask("a2", "a");
  ask("b1", "b");
  ask("c1", "c");
  ask("c2", "c");
  const Decision decision = world_.step();
  EXPECT_EQ(decision.granted(), (Names{"a1", "b1"}));
  EXPECT_EQ(decision.of("a2").reason, "KeyBusy");
  EXPECT_EQ(decision.of("c1").reason, "Waiting");
  EXPECT_EQ(decision.of("c2").reason, "KeyBusy");
  world_.release("a1");
  EXPECT_EQ(world_.step().granted(), Names{"a2"}) << "it has kept its place";
}

TEST_F(SemaphoreKeys, an_announced_claim_displaces_older_work_and_blocks_nobody) {
  ask("announced", "a").is_announced = true;
  ask("later", "a");
  EXPECT_EQ(world_.step().granted(), Names{"later"});
  world_.spec = keys_spec(10, 1, "Replace");
  ask("newest", "a").is_announced = true;
  const Decision decision = world_.step();
  EXPECT_EQ(decision.with(KONDUCTOR_DENY), Names{"announced"});
  EXPECT_EQ(decision.with(KONDUCTOR_REVOKE), Names{"later"});
  world_.release("later");
  EXPECT_EQ(world_.step().of("newest").reason, "Announced");
}

TEST_F(SemaphoreKeys, the_age_of_the_work_says_which_claim_is_newer) {
  struct Case {
    std::int64_t holder_sequence, seconds_later, sequence;
    const char* reason;
    bool replaces;
  };
  world_.spec = keys_spec(10, 1, "Replace");
  TestClaim& holder = hold("holder", "a");
  TestClaim& waiter = ask("waiter", "a");
  holder.work_created = world_.now - 10'000'000;
  for (const Case& one :
       {Case{5, -1, 9, "Superseded", false}, Case{5, 0, 4, "Superseded", false}, Case{5, 0, 6, "KeyBusy", true},
        Case{-1, 1, -1, "KeyBusy", true}, Case{-1, 0, -1, "OrderUnknown", false}, Case{5, 0, -1, "OrderUnknown", false},
        Case{-1, 0, 5, "OrderUnknown", false}, Case{5, 0, 0, "OrderUnknown", false}}) {
    holder.work_sequence = one.holder_sequence;
    waiter.work_created = holder.work_created + one.seconds_later * 1'000'000;
    waiter.work_sequence = one.sequence;
    const Decision decision = world_.decide();
    EXPECT_EQ(decision.of("waiter").reason, one.reason) << one.holder_sequence << " " << one.sequence;
    EXPECT_EQ(decision.of("holder").kind == KONDUCTOR_REVOKE, one.replaces)
        << one.holder_sequence << " " << one.sequence;
  }
}

TEST_F(SemaphoreKeys, work_that_nobody_can_end_only_queues_and_displaces_nobody) {
  hold("holder", "a");
  ask("older", "a");
  ask("pod", "a").is_irrevocable = true;
  EXPECT_EQ(world_.step().of("pod").reason, "KeyBusy");
  for (const char* when_busy : {"KeepNewest", "Replace"}) {
    world_.spec = keys_spec(10, 1, when_busy);
    const Decision decision = world_.decide();
    EXPECT_EQ(decision.with(KONDUCTOR_DENY), Names{"pod"}) << when_busy;
    EXPECT_EQ(decision.of("pod").reason, "CannotBeDisplaced");
  }
}

TEST_F(SemaphoreKeys, overtaken_work_is_denied_unless_it_queues) {
  ask("old", "a").is_overtaken = true;
  EXPECT_EQ(world_.decide().granted(), Names{"old"});
  world_.spec = keys_spec(10, 1, "KeepNewest");
  EXPECT_EQ(world_.decide().of("old").reason, "Superseded");
}

TEST_F(SemaphoreKeys, a_command_that_has_ended_overtakes_older_work_of_the_last_250_keys) {
  world_.spec = keys_spec(10, 1, "KeepNewest");
  for (int key = 0; key <= 250; ++key) {
    ask("command", std::to_string(key)).work_created = world_.now;
    ASSERT_EQ(world_.step().granted(), Names{"command"});
    world_.release("command");
  }
  struct Case {
    const char* key;
    std::int64_t seconds_later, sequence;
    bool is_granted;
  };
  for (const Case& one :
       {Case{"1", -1, 7, false}, Case{"250", -1, -1, false}, Case{"1", 0, 7, true}, Case{"1", -1, 0, false},
        Case{"1", 0, 0, true}, Case{"other", -1, 7, true}, Case{"0", -1, 7, true}}) {
    TestClaim& late = ask("late", one.key);
    late.work_created = world_.now + one.seconds_later * 1'000'000;
    late.work_sequence = one.sequence;
    EXPECT_EQ(world_.decide().of("late").kind, one.is_granted ? KONDUCTOR_GRANT : KONDUCTOR_DENY)
        << one.key << " " << one.seconds_later << " " << one.sequence;
    world_.release("late");
  }
}

TEST_F(SemaphoreKeys, a_command_that_says_no_age_is_never_overtaken_by_one_that_has_ended) {
  world_.spec = keys_spec(10, 1, "KeepNewest");
  ask("first", "a");
  world_.step();
  world_.release("first");
  ask("second", "a").created = world_.now - 60'000'000;  // the clock was set back
  EXPECT_EQ(world_.step().granted(), Names{"second"});
}

TEST_F(SemaphoreKeys, nobody_overtakes_a_claim_of_its_key_that_waits_and_can_be_granted) {
  world_.spec = keys_spec(10, 2);
  hold("holder", "a");
  ask("too-large", "a").units = 3;
  ask("large", "a").units = 2;
  ask("small", "a");
  const Decision decision = world_.decide();
  EXPECT_EQ(decision.granted(), Names{});
  EXPECT_EQ(decision.of("too-large").reason, "ExceedsLimit");
  EXPECT_EQ(decision.of("too-large").message, "asks for 3 permits, and the limit is 2 for each key");
  world_.claim("large").no_wait = true;
  EXPECT_EQ(world_.decide().granted(), Names{"small"});
}

TEST_F(SemaphoreKeys, an_unknown_holder_counts_against_every_key_and_one_without_a_key_against_none) {
  TestClaim& holder = world_.ask("holder");
  holder.state = KONDUCTOR_GRANTED;
  ask("a", "a");
  EXPECT_EQ(world_.decide().granted(), Names{"a"});
  holder.is_known = false;
  EXPECT_EQ(world_.decide().of("a").reason, "KeyBusy");
}

TEST_F(SemaphoreKeys, only_new_claims_are_denied_for_a_missing_or_unexpected_key) {
  world_.spec = R"({"permits":0})";
  world_.ask("old");
  ask("unexpected", "a");
  EXPECT_EQ(world_.step().of("unexpected").reason, "KeyUnexpected");
  world_.spec = keys_spec(1, 1);
  ask("keyed", "a");
  world_.ask("missing");
  world_.max_grants = 0;
  EXPECT_EQ(world_.decide().with(KONDUCTOR_DENY), Names{"missing"});
  world_.max_grants = 9;
  const Decision decision = world_.step();
  EXPECT_EQ(decision.of("missing").reason, "KeyMissing");
  EXPECT_EQ(decision.granted(), Names{"old"});
  EXPECT_EQ(decision.shown("waiting"), "1");
  world_.spec = R"({"permits":2})";
  EXPECT_EQ(world_.step().granted(), Names{"keyed"});
}

TEST_F(SemaphoreKeys, keep_newest_denies_older_waiters_of_the_key_and_namespace) {
  world_.spec = keys_spec(10, 1, "KeepNewest");
  hold("holder", "a");
  ask("old", "a").priority = 5;
  ask("elsewhere", "a").namespace_name = "other";
  ask("new", "a");
  ask("tries", "a").no_wait = true;
  ask("too-large", "a").units = 2;
  const Decision decision = world_.step();
  EXPECT_EQ(decision.with(KONDUCTOR_DENY, KONDUCTOR_REVOKE), Names{"old"});
  EXPECT_EQ(decision.of("old").reason, "Superseded");
  world_.release("holder");
  EXPECT_EQ(world_.step().granted(), Names{"elsewhere"}) << "namespaces share a key";
}

TEST_F(SemaphoreKeys, keep_newest_keeps_as_many_as_the_key_has_room_for) {
  world_.spec = keys_spec(10, 2, "KeepNewest");
  for (const char* name : {"1", "2", "3"}) ask(name, "a");
  const Decision decision = world_.step();
  EXPECT_EQ(decision.with(KONDUCTOR_DENY), Names{"1"});
  EXPECT_EQ(decision.granted(), (Names{"2", "3"}));
}

TEST_F(SemaphoreKeys, a_claim_that_is_seen_after_a_newer_one_was_granted_is_denied) {
  world_.spec = keys_spec(10, 1, "Replace");
  ask("late", "a");
  hold("holder", "a");
  EXPECT_EQ(world_.step().with(KONDUCTOR_DENY, KONDUCTOR_REVOKE), Names{"late"});
}

TEST_F(SemaphoreKeys, replace_asks_the_oldest_holder_to_leave_and_waits_for_its_end) {
  world_.spec = keys_spec(10, 3, "Replace");
  hold("elsewhere", "a").namespace_name = "other";
  hold("oldest", "a");
  hold("older", "a");
  hold("other-key", "b");
  ask("new", "a");
  const Decision decision = world_.step();
  EXPECT_EQ(decision.with(KONDUCTOR_REVOKE), Names{"oldest"});
  EXPECT_EQ(decision.of("oldest").reason, "Superseded");
  EXPECT_EQ(decision.of("oldest").grace, 30 * second);
  EXPECT_EQ(world_.step().with(KONDUCTOR_REVOKE, KONDUCTOR_GRANT), Names{});
  world_.release("oldest");
  EXPECT_EQ(world_.step().with(KONDUCTOR_REVOKE, KONDUCTOR_GRANT), Names{"new"});
}

TEST_F(SemaphoreKeys, replace_stops_nobody_while_paused_or_for_a_claim_that_does_not_wait) {
  hold("holder", "a");
  TestClaim& next = ask("next", "a");
  world_.spec = keys_spec(0, 1, "Replace");
  EXPECT_EQ(world_.decide().with(KONDUCTOR_REVOKE), Names{});
  EXPECT_EQ(world_.decide().of("next").reason, "Paused");
  world_.spec = keys_spec(1, 1, "Replace");
  EXPECT_EQ(world_.decide().with(KONDUCTOR_REVOKE), Names{"holder"});
  next.no_wait = true;
  EXPECT_EQ(world_.decide().with(KONDUCTOR_REVOKE), Names{});
}

TEST_F(SemaphoreKeys, only_a_semaphore_with_keys_asks_for_partitions) {
  World world(with_left_out(built_kind("semaphore"), 1, 0, 0), R"({"permits":2})");
  EXPECT_TRUE(world.decide().is_understood);
  world.spec = keys_spec(2, 1);
  EXPECT_FALSE(world.decide().is_understood);
  EXPECT_EQ(last_answer(), KONDUCTOR_SHOW_PARTITIONS);
}

TEST_F(SemaphoreKeys, a_bad_per_key_does_not_count_as_absent) {
  for (const std::string& spec : {keys_spec(1, 0), keys_spec(1, 1'000'001), keys_spec(1, 1, "Drop"),
                                  std::string(R"({"permits":1,"perKey":1})")}) {
    world_.spec = spec;
    EXPECT_FALSE(world_.decide().is_understood) << spec;
  }
}

TEST_F(SemaphoreKeys, nothing_that_is_written_grows_with_10000_keys) {
  world_.spec = keys_spec(20'000, 1);
  for (int i = 0; i < 10'000; ++i) hold("holder-" + std::to_string(i), std::to_string(i));
  for (int i = 0; i < 1'000; ++i) ask("next-" + std::to_string(i), std::to_string(i));
  world_.release("holder-999");
  const Decision decision = world_.decide();
  EXPECT_EQ(decision.granted(), Names{"next-999"});
  EXPECT_FALSE(decision.state);
  EXPECT_LT(decision.status.size(), 100U);
}

TEST_F(SemaphoreKeys, parks_a_claim_only_if_nothing_but_its_key_can_end_its_wait) {
  world_.spec = R"({"permits":10,"perKey":{"permits":2}})";
  hold("holder", "a");
  ask("large", "a").units = 2;
  ask("small", "a");
  EXPECT_EQ(world_.decide().with(KONDUCTOR_PARK), (Names{"large", "small"}));
  world_.spec.insert(1, R"("priorityAging":"1m",)");
  EXPECT_EQ(world_.decide().with(KONDUCTOR_PARK), Names{"large"});
  hold("unknown", "b").is_known = false;
  EXPECT_EQ(world_.decide().with(KONDUCTOR_PARK), Names{});
}

TEST_F(SemaphoreKeys, an_override_gives_a_key_its_own_limit_and_0_pauses_it) {
  world_.spec = R"({"permits":9,"perKey":{"overrides":[{"key":"a","permits":2},{"key":"c","permits":0}]}})";
  for (const char* name : {"c1", "a1", "a2", "a3", "b1", "b2"}) ask(name, std::string(name, 1));
  ask("large", "a").units = 3;
  const Decision decision = world_.step();
  EXPECT_EQ(decision.granted(), (Names{"a1", "a2", "b1"}));
  EXPECT_EQ(decision.of("c1").reason, "KeyPaused");
  EXPECT_EQ(decision.of("large").message, "asks for 3 permits, and the limit is 2 for its key");
  EXPECT_EQ(world_.describe().blocked.at("a3").behind, (Names{"a1", "a2"}));
  EXPECT_EQ(world_.describe().blocked.at("c1").behind, Names{});
}

TEST_F(SemaphoreKeys, replace_stops_no_holder_of_a_paused_key) {
  world_.spec = R"({"permits":9,"perKey":{"whenBusy":"Replace","overrides":[{"key":"a","permits":0}]}})";
  hold("holder", "a");
  ask("older", "a");
  ask("newer", "a");
  EXPECT_EQ(world_.decide().with(KONDUCTOR_REVOKE, KONDUCTOR_DENY), Names{"older"});
}

TEST_F(SemaphoreKeys, bad_overrides_and_orders_do_not_count_as_absent) {
  for (const char* member : {R"("overrides":[{"key":"a","permits":1},{"key":"a","permits":2}])", R"("overrides":1)",
                             R"("overrides":[{"key":"a"}])", R"("overrides":[{"permits":1}])", R"("order":"Random")"}) {
    world_.spec = std::string(R"({"permits":1,"perKey":{)") + member + "}}";
    EXPECT_FALSE(world_.decide().is_understood) << member;
  }
}

TEST_F(SemaphoreKeys, keys_take_turns_within_a_priority) {
  world_.spec = R"({"permits":1,"perKey":{"order":"Turns"}})";
  ask("announced", "b").is_announced = true;
  for (const char* name : {"a1", "a2", "a3", "b1", "b2", "c1"}) ask(name, std::string(name, 1));
  ask("a4", "a").priority = 1;
  for (const char* name : {"a4", "b1", "c1", "a1", "b2", "a2", "a3"}) {
    ASSERT_EQ(world_.step().granted(), Names{name});
    world_.release(name);
  }
}

TEST_F(SemaphoreKeys, the_state_of_turns_is_bounded) {
  world_.spec = R"({"permits":5000,"perKey":{"order":"Turns"}})";
  world_.max_grants = 5000;
  for (int i = 0; i < 2000; ++i) ask(std::to_string(i), std::to_string(i));
  EXPECT_LT(world_.step().state.value().size(), 8100U);
}

class SemaphoreKeyPolicies : public SemaphoreKeys, public ::testing::WithParamInterface<const char*> {};
INSTANTIATE_TEST_SUITE_P(, SemaphoreKeyPolicies, ::testing::Values("Queue", "KeepNewest", "Replace"),
                         [](const auto& test) { return std::string(test.param); });

TEST_P(SemaphoreKeyPolicies, no_limit_is_exceeded_and_deciding_again_grants_and_denies_nothing) {
  Dice dice(4);
  world_.spec = keys_spec(5, 3, GetParam());
  std::size_t grants = 0;
  for (int round = 0; round < 400; ++round) {
    for (std::int64_t i = dice.from(0, 3); i > 0 && world_.waiting().size() < 10; --i) {
      TestClaim& claim = ask(std::to_string(round) + "-" + std::to_string(i), std::to_string(dice.from(0, 2)));
      claim.units = dice.from(1, 3);
      claim.priority = dice.from(0, 1);
      claim.no_wait = dice.one_in(6);
      claim.namespace_name = dice.one_in(3) ? "other" : "default";
    }
    dice.release_one(world_, world_.holders());
    grants += world_.step().granted().size();
    ASSERT_EQ(world_.decide().with(KONDUCTOR_GRANT, KONDUCTOR_DENY), Names{}) << "round " << round;
    std::map<std::string, std::int64_t> in_use;
    for (const TestClaim& claim : world_.claims()) {
      if (!claim.holds()) continue;
      ASSERT_LE(in_use[claim.fields.at("spec.key").first] += claim.units, 3);
      ASSERT_LE(in_use["all"] += claim.units, 5);
    }
  }
  EXPECT_GT(grants, 200U);
}

}  // namespace
}  // namespace konductor::kind_test

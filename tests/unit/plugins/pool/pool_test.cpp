#include "tests/unit/plugins/built_kind.hpp"

#include <konductor/text.hpp>

#include <set>

namespace konductor::kind_test {
namespace {

std::string items_spec(const Names& items) {
  Names quoted;
  for (const auto& item : items) quoted.push_back(plugin::JsonWriter::quoted(item));
  return plugin::JsonWriter().json("items", plugin::JsonWriter::list(quoted)).text();
}

Names numbered_items(int count, std::size_t length) {
  Names items;
  for (int i = 0; i < count; ++i) items.push_back(std::to_string(1000 + i).append(length - 4, 'x'));
  return items;
}

class Pool : public ::testing::Test {
 protected:
  World world_{built_kind("pool"), items_spec({"a", "b", "c"})};
};

TEST_F(Pool, asks_for_all_claims_only_if_a_left_out_claim_could_be_next) {
  for (const int items : {KONDUCTOR_FEW - 1, KONDUCTOR_FEW}) {
    World world(with_left_out(built_kind("pool"), 0, 100, KONDUCTOR_FEW), items_spec(numbered_items(items, 4)));
    for (int i = 0; i < KONDUCTOR_FEW; ++i) world.ask(std::to_string(i));
    const Decision decision = world.decide();
    EXPECT_EQ(last_answer(), items == KONDUCTOR_FEW ? KONDUCTOR_SHOW_ALL : 0);
    if (items < KONDUCTOR_FEW) {
      EXPECT_EQ(decision.shown("waiting"), "101");
    }
  }
}

// A World keeps the order of age, so an older claim stands for a namespace that the host has moved ahead.
TEST_F(Pool, with_fairness_keeps_a_claim_first_once_items_are_left_free_for_it) {
  world_.spec = R"({"items":["a","b","c"],"order":"Rotate","fairness":"Namespace"})";
  world_.ask("holder").units = 2;
  world_.ask("large").units = 2;
  ASSERT_EQ(world_.step().granted(), Names{"holder"});
  world_.ask("small").created = 1;
  EXPECT_EQ(world_.step().granted(), Names{});
  EXPECT_FALSE(world_.decide().state) << "deciding again stores nothing";
  world_.ask("urgent").priority = 1;
  EXPECT_EQ(world_.step().granted(), Names{"urgent"});
  world_.release("holder");
  EXPECT_EQ(world_.step().granted(), Names{"large"});
  EXPECT_EQ(world_.state, R"({"last":"b","next":"c"})");
}

TEST_F(Pool, gives_the_first_free_items) {
  world_.ask("one");
  world_.ask("two").units = 2;
  world_.ask("late");
  const Decision decision = world_.step();
  EXPECT_EQ(decision.of("one").given, "a");
  EXPECT_EQ(decision.of("two").given, "b,c");
  EXPECT_EQ(decision.of("late").reason, "Waiting");
  EXPECT_EQ(decision.status, R"({"phase":"Ready","size":3,"inUse":3,"available":0,"waiting":1})");
  EXPECT_FALSE(decision.state);
  world_.release("two");
  EXPECT_EQ(world_.step().of("late").given, "b");
}

TEST_F(Pool, lets_nobody_overtake_a_claim_that_waits_and_can_be_granted) {
  world_.ask("holder");
  world_.ask("too-large").units = 4;
  TestClaim& large = world_.ask("large");
  large.units = 3;
  world_.ask("small");
  const Decision decision = world_.decide();
  EXPECT_EQ(decision.granted(), Names{"holder"});
  EXPECT_EQ(decision.of("too-large").reason, "ExceedsLimit");
  EXPECT_EQ(decision.of("too-large").message, "asks for 4 items, and the pool has 3");
  large.no_wait = true;
  EXPECT_EQ(world_.decide().granted(), (Names{"holder", "small"}));
  EXPECT_EQ(world_.decide().of("large").message, "asks for 3 items, and 1 of 3 are in use");
}

TEST_F(Pool, does_not_give_a_held_item_that_was_removed_and_added_again) {
  world_.ask("holder");
  world_.step();
  world_.ask("next");
  world_.spec = items_spec({});
  EXPECT_EQ(world_.step().of("next").reason, "Paused");
  world_.spec = items_spec({"a"});
  EXPECT_EQ(world_.step().granted(), Names{});
  world_.spec = items_spec({"d"});
  const Decision decision = world_.step();
  EXPECT_EQ(decision.of("next").given, "d");
  EXPECT_EQ(decision.conditions.at("Ready").message, "serves 1 item; a removed item is still held");
}

TEST_F(Pool, grants_nothing_while_the_item_of_a_holder_is_unknown) {
  world_.ask("gone").state = KONDUCTOR_GRANTED;
  world_.ask("next");
  const Decision decision = world_.step();
  EXPECT_EQ(decision.of("next").reason, "ItemUnknown");
  EXPECT_EQ(decision.shown("phase"), "Blocked");
  EXPECT_EQ(decision.conditions.at("Ready").status, KONDUCTOR_FALSE);
  world_.release("gone");
  EXPECT_EQ(world_.step().granted(), Names{"next"});
}

TEST_F(Pool, fits_16_of_the_longest_items_into_a_grant) {
  world_.spec = items_spec(numbered_items(1000, 127));
  world_.ask("17").units = 17;
  world_.ask("16").units = 16;
  const Decision decision = world_.step();
  EXPECT_EQ(decision.of("17").reason, "ExceedsLimit");
  EXPECT_EQ(decision.of("16").given.size(), 2047U);
}

TEST_F(Pool, does_not_understand_bad_items) {
  for (const Names& items : {Names{"a", "a"}, Names{""}, Names{"a,b"}, Names{"a b"}, Names{"a\n"}, Names{"\xc3\xa9"},
                             numbered_items(1, 128), numbered_items(1001, 4)}) {
    world_.spec = items_spec(items);
    EXPECT_FALSE(world_.decide().is_understood) << items[0];
  }
  for (const char* spec : {"", "{}", R"({"items":[1]})", R"({"items":"a"})"}) {
    world_.spec = spec;
    EXPECT_FALSE(world_.decide().is_understood) << spec;
  }
}

TEST_F(Pool, never_gives_an_item_twice_while_it_is_edited) {
  Dice dice(2);
  std::size_t grants = 0;
  for (int round = 0; round < 600; ++round) {
    Names items;
    for (const char* item : {"a", "ab", "b", "c", "d", "e"}) {
      if (!dice.one_in(4)) items.emplace_back(item);
    }
    world_.spec = items_spec(items);
    world_.max_grants = static_cast<std::uint32_t>(dice.from(0, 3));
    if (world_.waiting().size() < 5) world_.ask(std::to_string(round)).units = dice.from(1, 3);
    if (dice.one_in(2)) dice.release_one(world_, world_.holders());
    const Names granted = world_.step().granted();
    ASSERT_LE(granted.size(), world_.max_grants);
    grants += granted.size();
    std::set<std::string_view> held;
    for (const TestClaim& claim : world_.claims()) {
      const bool is_new = std::ranges::contains(granted, claim.name);
      std::int64_t count = 0;
      for (std::string_view rest = claim.given; !rest.empty(); ++count) {
        const std::string_view item = plugin::take_until(',', rest);
        ASSERT_TRUE(held.insert(item).second) << item;
        ASSERT_TRUE(!is_new || std::ranges::count(items, item) == 1) << item;
      }
      ASSERT_EQ(count, claim.holds() ? claim.units : 0);
    }
  }
  EXPECT_GT(grants, 100U);
}

TEST_F(Pool, rotates_from_the_last_granted_item_also_if_that_was_removed) {
  const auto next_of = [this](const Names& items) {
    world_.spec = items_spec(items).insert(1, R"("order":"Rotate",)");
    world_.ask("try");
    const std::string given = world_.step().of("try").given;
    world_.release("try");
    return given;
  };
  EXPECT_EQ(next_of({"a", "b", "c"}), "a");
  EXPECT_EQ(next_of({"a", "b", "c"}), "b");
  EXPECT_EQ(next_of({"a", "c"}), "c");
  EXPECT_EQ(next_of({"a", "c", "d"}), "d");
  EXPECT_EQ(next_of({"a", "c", "d"}), "a");
  EXPECT_EQ(next_of({"x", "y"}), "x");
  EXPECT_FALSE(world_.decide().state) << "only a grant causes a write";
}

TEST_F(Pool, with_rotate_each_grant_has_the_next_free_item_after_the_last_granted) {
  const Names items{"a", "b", "c", "d", "e"};
  world_.spec = items_spec(items).insert(1, R"("order":"Rotate",)");
  Dice dice(3);
  std::size_t next = 0;
  std::size_t count = 0;
  for (int round = 0; round < 300; ++round) {
    if (world_.waiting().size() < 3) world_.ask(std::to_string(round)).units = dice.from(1, 2);
    dice.release_one(world_, world_.holders());
    std::string held;
    for (const auto& name : world_.holders()) held += world_.claim(name).given;
    const Decision decision = world_.step();
    for (const auto& name : decision.granted()) {
      for (std::string_view rest = world_.claim(name).given; !rest.empty(); ++count) {
        while (held.contains(items[next % items.size()])) ++next;
        ASSERT_EQ(plugin::take_until(',', rest), items[next % items.size()]) << "round " << round;
        held += items[next++ % items.size()];
      }
    }
  }
  EXPECT_GT(count, 200U);
}

}  // namespace
}  // namespace konductor::kind_test

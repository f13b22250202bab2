#include "told.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace konductor::barrier {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(BarrierDecide, rounds_open_one_after_another) {
  Told told{reusable(waits_for(2))};
  EXPECT_EQ(told(indexes({0, 1}, 2) + indexes({0}, 1)).summary.message, "round 1: 1 of 2 have arrived; waiting for 1");
  const auto both = indexes({0, 1}, 2) + indexes({0, 1}, 1);
  const Decision first = told(both);
  EXPECT_EQ(first.opened, "round 1: 2 of 2 have arrived");
  EXPECT_EQ(first.state,
            (State{.round = 2, .opened = 1, .first = minute, .in_time = max_time, .since = {}, .verdict = {}}));
  EXPECT_EQ(first.summary.message, "round 2: 2 of 2 have arrived") << "counted, and judged by the next decision";
  EXPECT_EQ(first.summary.reason, "Waiting");
  EXPECT_THAT(first.discards, ElementsAre(2, 3));
  const Decision next = told(both);
  EXPECT_EQ(next.opened, "round 2: 2 of 2 have arrived");
  EXPECT_EQ(next.state.phase(), Phase::open);
  EXPECT_EQ(next.state.opened, 2);
  EXPECT_THAT(next.discards, ElementsAre(0, 1, 2, 3));
}

TEST(BarrierDecide, a_round_stays_open_until_somebody_arrives_for_the_next) {
  Told told{reusable(waits_for(2))};
  const auto done = indexes({0, 1}, 1);
  told(done);
  EXPECT_EQ(told(done + indexes({0}, 3)).state.phase(), Phase::open) << "for the one after the next";
  EXPECT_EQ(told({}).summary, (RoundSummary{2, 2, "AllArrived", "round 1: 2 of 2 have arrived"}));
  const Decision next = told(done + indexes({1}, 2, 5 * minute), 5 * minute);
  EXPECT_EQ(next.state,
            (State{.round = 2, .opened = 1, .first = 5 * minute, .in_time = max_time, .since = {}, .verdict = {}}));
  EXPECT_EQ(next.summary.message, "round 2: 1 of 2 have arrived; waiting for 0");
  EXPECT_THAT(next.discards, ElementsAre(0, 1));
}

TEST(BarrierDecide, who_comes_early_for_a_round_does_not_start_its_timeout) {
  Told told{reusable(with_timeout(waits_for(2)))};
  const auto early = indexes({0}, 1) + indexes({0}, 2, minute);
  EXPECT_EQ(told(early, 2 * minute).deadline, 10 * minute);
  const auto all = early + indexes({1}, 1, 9 * minute);
  EXPECT_EQ(told(all, 9 * minute).deadline, 19 * minute) << "counted from when round 1 opened";
  EXPECT_EQ(told(all + indexes({1}, 2, 18 * minute), 18 * minute).state.opened, 2);
}

// It took until then to find out who it was, or the operator was away.
TEST(BarrierDecide, who_came_early_for_a_round_and_is_seen_late_does_not_start_its_timeout_either) {
  Told told{reusable(with_timeout(waits_for(2)))};
  told(indexes({0}, 1, 0) + indexes({1}, 1, 9 * minute), 20 * minute);
  ASSERT_EQ(told.state.opened, 1);
  const Decision next = told(indexes({0}, 2, minute), 21 * minute);
  EXPECT_EQ(next.state.phase(), Phase::waiting);
  EXPECT_EQ(next.deadline, 30 * minute) << "counted from when round 1 opened";
}

/// While it is not known yet who somebody is, the present is just before he arrived.
TEST(BarrierDecide, a_round_that_opens_while_time_stands_still_takes_no_time_from_the_next) {
  const auto spec = reusable(with_timeout(waits_for(2), minute));
  const auto arrivals = indexes({0}, 1, 0) + indexes({1}, 1, 3 * minute) + indexes({0}, 2, second);
  const auto opens = decide(spec, {}, arrivals, 2 * second);
  EXPECT_FALSE(opens.opened) << "the second was late for the first round";
  const auto in_time = indexes({0}, 1, 0) + indexes({1}, 1, 50 * second) + indexes({0}, 2, second);
  const auto next = decide(spec, {}, in_time, 2 * second);
  EXPECT_TRUE(next.opened);
  EXPECT_EQ(next.deadline, 50 * second + minute);
}

TEST(BarrierDecide, each_round_has_its_own_deadline_and_a_failed_one_is_the_last) {
  Told told{reusable(with_timeout(waits_for(2)))};
  told(indexes({0, 1}, 1));
  const auto second_round = indexes({0}, 2, 30 * minute);
  EXPECT_EQ(told(second_round, 30 * minute).deadline, 40 * minute);
  const Decision over = told(second_round + indexes({0, 1}, 3, 31 * minute), 40 * minute);
  EXPECT_EQ(over.state.phase(), Phase::failed);
  EXPECT_EQ(over.state.opened, 1) << "round 1 stays served";
  EXPECT_EQ(over.summary.message, "round 2: 1 of 2 had arrived when the timeout of 10m was over; missing: 1");
  const Decision later = told(indexes({0, 1}, 2, 41 * minute) + indexes({0, 1}, 3, 31 * minute), 50 * minute);
  EXPECT_EQ(later.state, over.state);
  EXPECT_THAT(later.discards, IsEmpty());
}

struct BarrierFirstRound : testing::Test {
  static Spec begins_with(std::int64_t round, Spec spec = waits_for(2)) {
    spec = reusable(std::move(spec));
    spec.first_round = round;
    return spec;
  }
  static State open(std::int64_t round) {
    return {.round = round, .opened = round, .first = 0, .since = 0, .verdict = RoundSummary{2, 2, "AllArrived", ""}};
  }
  static State gathers(std::int64_t round, std::int64_t last) {
    return {.round = round, .opened = last, .first = 0, .since = {}, .verdict = {}};
  }
  static State failed(std::int64_t round) {
    return {.round = round, .opened = 0, .first = 0, .since = {}, .verdict = RoundSummary{1, 2, "TimedOut", ""}};
  }
};

TEST_F(BarrierFirstRound, skips_what_is_before_it_and_takes_nothing_back) {
  struct Case {
    const char* what;
    State before;
    std::int64_t first_round;
    std::vector<Arrival> arrivals;
    std::int64_t round;
    std::int64_t opened;
    Phase phase;
  };
  const Case cases[] = {
      {"rounds begin with 1 if nobody says otherwise", {}, 1, indexes({0, 1}, 2), 1, 0, Phase::waiting},
      {"however far ahead somebody arrives", {}, 1, indexes({0, 1}, 7), 1, 0, Phase::waiting},
      {"a new one begins where it is told to", {}, 7, {}, 7, 0, Phase::waiting},
      {"it opens there", {}, 7, indexes({0, 1}, 7), 7, 7, Phase::open},
      {"later rounds wait for it", {}, 7, indexes({0, 1}, 8), 7, 0, Phase::waiting},
      {"arrivals for earlier rounds do not count", {}, 7, indexes({0, 1}, 6) + indexes({0}, 7), 7, 0, Phase::waiting},
      {"an open round stays open", open(7), 7, {}, 7, 7, Phase::open},
      {"also if the first one is lowered", open(7), 3, indexes({0, 1}, 3), 7, 7, Phase::open},
      {"the next release is waited for", open(7), 8, {}, 8, 7, Phase::waiting},
      {"a release in which nobody arrived is skipped", open(7), 9, indexes({0, 1}, 9), 9, 9, Phase::open},
      {"also if somebody arrived for it", gathers(8, 7), 9, indexes({0}, 8), 9, 7, Phase::waiting},
      {"what was skipped stays so", gathers(9, 7), 8, indexes({0, 1}, 8), 9, 7, Phase::waiting},
      {"a failure is final", failed(7), 8, indexes({0, 1}, 8), 7, 0, Phase::failed},
  };
  for (const Case& given : cases) {
    const State after = decide(begins_with(given.first_round), given.before, given.arrivals, minute).state;
    EXPECT_EQ(after.round, given.round) << given.what;
    EXPECT_EQ(after.opened, given.opened) << given.what;
    EXPECT_EQ(after.phase(), given.phase) << given.what;
  }
}

TEST_F(BarrierFirstRound, waits_for_each_release_in_turn) {
  Told told{begins_with(7, waits_for(1))};
  EXPECT_EQ(told({}).summary.message, "round 7: 0 of 1 have arrived");
  EXPECT_EQ(told(indexes({0}, 7)).opened, "round 7: 1 of 1 have arrived");
  told.spec.first_round = 8;
  EXPECT_EQ(told(indexes({0}, 7)).summary.message, "round 8: 0 of 1 have arrived");
  EXPECT_EQ(told.state.opened, 7) << "restarted Pods of release 7 pass";
  EXPECT_EQ(told(indexes({0}, 8)).opened, "round 8: 1 of 1 have arrived");
}

TEST_F(BarrierFirstRound, discards_arrivals_of_skipped_rounds_when_a_later_one_opens) {
  Told told{begins_with(7)};
  const auto skipped = indexes({0, 1}, 3);
  EXPECT_THAT(told(skipped + indexes({0}, 7)).discards, IsEmpty()) << "they wait too";
  EXPECT_THAT(told(skipped + indexes({0, 1}, 7)).discards, ElementsAre(0, 1, 2, 3));
}

TEST_F(BarrierFirstRound, takes_no_time_from_a_round_that_it_lets_begin) {
  Told told{reusable(with_timeout(waits_for(2)))};
  const auto early = indexes({0}, 7, minute);
  EXPECT_FALSE(told(early, 30 * minute).deadline);
  told.spec.first_round = 7;
  EXPECT_EQ(told(early, 30 * minute).deadline, 40 * minute);
  EXPECT_EQ(told(early, 31 * minute).deadline, 40 * minute) << "it does not move";
}

TEST_F(BarrierFirstRound, a_timeout_counts_from_the_first_arrival_also_if_that_is_seen_late) {
  Told told{begins_with(7, with_timeout(waits_for(2)))};
  told({}, minute);
  EXPECT_EQ(told(indexes({0}, 7, 5 * minute), 9 * minute).deadline, 15 * minute);
}

TEST_F(BarrierFirstRound, is_proposed_if_a_round_waits_for_one_that_nobody_arrives_for) {
  Told told{reusable(waits_for(1))};
  const auto seventh = indexes({0}, 7) + indexes({0}, 9);
  EXPECT_EQ(
      told(seventh).summary.message,
      "round 1: 0 of 1 have arrived; round 7 waits for round 1 (if there is no round 1, set spec.firstRound to 7)");
  told.spec.first_round = 7;
  EXPECT_EQ(told(seventh).opened, "round 7: 1 of 1 have arrived");
  EXPECT_EQ(
      told(seventh).summary.message,
      "round 7: 1 of 1 have arrived; round 9 waits for round 8 (if there is no round 8, set spec.firstRound to 9)");
  EXPECT_EQ(told.state.verdict->message, "round 7: 1 of 1 have arrived");
  told(seventh + indexes({0}, 8));
  EXPECT_EQ(told(seventh).summary.message, "round 9: 1 of 1 have arrived");
}

}  // namespace
}  // namespace konductor::barrier

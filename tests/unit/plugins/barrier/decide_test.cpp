#include "told.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace konductor::barrier {
namespace {

using testing::IsEmpty;

TEST(BarrierDecide, waits_for_the_first_arrival_without_a_deadline) {
  Told told{with_timeout(waits_for(3))};
  const Decision decision = told({}, 1000 * minute);
  EXPECT_EQ(decision.state, State{});
  EXPECT_FALSE(decision.deadline);
  EXPECT_EQ(decision.summary, (RoundSummary{0, 3, "Waiting", "0 of 3 have arrived"}));
}

TEST(BarrierDecide, opens_exactly_at_the_last_expected) {
  Told told{waits_for(3)};
  EXPECT_EQ(told(indexes({0, 1})).summary, (RoundSummary{2, 3, "Waiting", "2 of 3 have arrived; waiting for 2", "2"}));
  EXPECT_EQ(told.state.phase(), Phase::waiting);
  const Decision decision = told(indexes({0, 1, 2}));
  EXPECT_EQ(decision.state.phase(), Phase::open);
  EXPECT_EQ(decision.state.opened, 1);
  EXPECT_EQ(decision.summary, (RoundSummary{3, 3, "AllArrived", "3 of 3 have arrived"}));
  EXPECT_EQ(decision.opened, "3 of 3 have arrived");
  EXPECT_EQ(told(indexes({0, 1, 2})).opened, std::nullopt) << "opens once";
}

TEST(BarrierDecide, counts_participants_and_not_arrivals) {
  Told told{waits_for(3)};
  const auto retried = indexes({0, 1}) + indexes({1, 1, 0}, 1, 9 * second);
  EXPECT_EQ(told(retried).summary.arrived, 2);
  EXPECT_EQ(told.state.phase(), Phase::waiting);
  EXPECT_EQ(told(retried + indexes({2})).state.phase(), Phase::open);
}

TEST(BarrierDecide, stays_open_whatever_is_deleted_edited_or_arrives) {
  Told told{with_timeout(waits_for(3))};
  told(indexes({0, 1, 2}));
  const State latched = told.state;
  EXPECT_EQ(told({}).summary, (RoundSummary{3, 3, "AllArrived", "3 of 3 have arrived"})) << "all were deleted";
  told.spec = with_timeout(waits_for(50, 20), minute, true);
  EXPECT_EQ(told(indexes({0}), 1000 * minute).summary.expected, 3) << "what was decided names what it was decided by";
  EXPECT_EQ(told(indexes({0, 1, 2, 3, 4})).summary.arrived, 5) << "who is late is shown too";
  EXPECT_EQ(told.state, latched);
  EXPECT_FALSE(told({}).deadline);
}

TEST(BarrierDecide, opens_at_a_quorum_at_once) {
  Told told{waits_for(10, 8)};
  EXPECT_EQ(told(indexes({0, 1})).summary.message,
            "2 of 10 have arrived, quorum 8; waiting for 2, 3, 4, 5, 6, 7, 8, 9");
  const Decision decision = told(indexes({0, 1, 2, 4, 5, 6, 8, 9}));
  EXPECT_EQ(decision.summary, (RoundSummary{8, 10, "QuorumReached", "8 of 10 have arrived, quorum 8"}));
  EXPECT_EQ(decision.state.phase(), Phase::open);
}

TEST(BarrierDecide, a_quorum_at_the_timeout_opens_then_and_all_open_before) {
  const Spec spec = with_timeout(waits_for(3, 2), 10 * minute, true);
  Told told{spec};
  const Decision reached = told(indexes({0, 1}), minute);
  EXPECT_EQ(reached.state.phase(), Phase::waiting);
  EXPECT_EQ(reached.deadline, 10 * minute);
  EXPECT_EQ(reached.summary.message, "2 of 3 have arrived, quorum 2 at the timeout; waiting for 2");
  EXPECT_EQ(told(indexes({0, 1}), 10 * minute - 1).state.phase(), Phase::waiting);
  const Decision over = told(indexes({0, 1}), 10 * minute);
  EXPECT_EQ(over.state.phase(), Phase::open);
  EXPECT_EQ(over.summary.reason, "QuorumAtTimeout");
  EXPECT_EQ(over.summary.message, "2 of 3 (quorum 2) had arrived when the timeout of 10m was over; missing: 2");

  Told all{spec};
  EXPECT_EQ(all(indexes({0, 1, 2}), minute).summary.reason, "AllArrived");
}

TEST(BarrierDecide, fails_at_the_timeout_for_ever_and_says_how_many_had_come) {
  Told told{with_timeout(waits_for(10, 8))};
  told(indexes({0, 1, 2, 4, 5, 6, 8}));
  const Decision decision = told(indexes({0, 1, 2, 4, 5, 6, 8}), 10 * minute);
  EXPECT_EQ(decision.state.phase(), Phase::failed);
  EXPECT_EQ(
      decision.summary,
      (RoundSummary{7, 10, "TimedOut",
                    "7 of 10 (quorum 8) had arrived when the timeout of 10m was over; missing: 3, 7, 9", "3, 7, 9"}));
  EXPECT_EQ(decision.opened, std::nullopt);
  EXPECT_FALSE(decision.deadline);
  told.spec = waits_for(1);
  EXPECT_EQ(told(indexes({0, 1, 2, 3, 4, 5, 6, 7, 8, 9}), 11 * minute).summary, decision.summary);
  EXPECT_EQ(told({}, 11 * minute).state, decision.state);
}

TEST(BarrierDecide, a_failed_one_changes_nothing_of_its_state_even_without_a_first_arrival) {
  const State failed{
      .round = 1, .opened = 0, .first = {}, .since = {}, .verdict = RoundSummary{1, 2, "TimedOut", "words"}};
  EXPECT_EQ(decide(waits_for(2), failed, indexes({0, 1}), minute).state, failed);
}

TEST(BarrierDecide, says_nothing_of_a_quorum_where_none_is_asked) {
  Told told{with_timeout(waits_for(3))};
  told({{"ann", 0, {}}});
  EXPECT_EQ(told({{"ann", 0, {}}}, 10 * minute).summary.message, "1 of 3 had arrived when the timeout of 10m was over");
}

TEST(BarrierDecide, only_who_arrived_until_the_deadline_counts_however_late_somebody_looks) {
  struct Case {
    const char* what;
    std::int64_t last_created;
    Phase phase;
  };
  for (const Case& given : {Case{"before", 10 * minute - 1, Phase::open}, Case{"at", 10 * minute, Phase::open},
                            Case{"after", 10 * minute + 1, Phase::failed}}) {
    Told told{with_timeout(waits_for(3))};
    const auto arrivals = indexes({0, 1}) + indexes({2}, {}, given.last_created);
    EXPECT_EQ(told(arrivals, 50 * minute).state.phase(), given.phase) << given.what;
    EXPECT_EQ(told.state.verdict->arrived, given.phase == Phase::open ? 3 : 2) << given.what;
  }
  Told quorum{with_timeout(waits_for(3, 2), 10 * minute, true)};
  EXPECT_EQ(quorum(indexes({0, 1}) + indexes({2}, {}, 11 * minute), 50 * minute).summary.reason, "QuorumAtTimeout");
}

TEST(BarrierDecide, a_participant_is_in_time_if_it_first_came_in_time) {
  Told told{with_timeout(waits_for(2))};
  const auto retried_late = indexes({0, 1}) + indexes({1}, 1, 20 * minute);
  EXPECT_EQ(told(retried_late, 30 * minute).state.phase(), Phase::open);
}

TEST(BarrierDecide, the_first_arrival_starts_the_clock_once) {
  Told told{with_timeout(waits_for(3))};
  EXPECT_EQ(told(indexes({0}, {}, 2 * minute), 2 * minute).deadline, 12 * minute);
  EXPECT_EQ(told.state.first, 2 * minute);
  EXPECT_EQ(told({}, 3 * minute).deadline, 12 * minute) << "it was deleted";
  EXPECT_EQ(told(indexes({1}, {}, minute), 4 * minute).deadline, 12 * minute) << "an earlier one is seen later";
  EXPECT_EQ(told({}, 12 * minute).state.phase(), Phase::failed);
}

TEST(BarrierDecide, edits_while_waiting_are_honoured) {
  Told lowered{waits_for(5)};
  lowered(indexes({0, 1}));
  lowered.spec = waits_for(2);
  EXPECT_EQ(lowered(indexes({0, 1})).state.phase(), Phase::open);

  Told raised{waits_for(3)};
  raised(indexes({0, 1}));
  raised.spec = waits_for(4);
  EXPECT_EQ(raised(indexes({0, 1, 2})).summary.message, "3 of 4 have arrived; waiting for 3");

  Told quorum{waits_for(5)};
  quorum(indexes({0, 1}));
  quorum.spec = waits_for(5, 2);
  EXPECT_EQ(quorum(indexes({0, 1})).summary.reason, "QuorumReached");

  Told timeout{waits_for(5)};
  EXPECT_FALSE(timeout(indexes({0, 1})).deadline);
  timeout.spec = with_timeout(waits_for(5), 20 * minute);
  EXPECT_EQ(timeout(indexes({0, 1})).deadline, 20 * minute) << "counted from the first arrival, which was before";
  timeout.spec = with_timeout(waits_for(5), minute);
  EXPECT_EQ(timeout(indexes({0, 1}), 2 * minute).state.phase(), Phase::failed);
}

/// Two of the eight came after what is to be the deadline, before anybody said so.
struct BarrierShortened : testing::Test {
  Decision shortened_at(std::int64_t now) {
    told.spec = with_timeout(waits_for(10, 8), 10 * minute, true);
    return told(eight, now);
  }
  std::vector<Arrival> eight = indexes({0, 1, 2, 3, 4, 5}) + indexes({6, 7}, {}, 12 * minute);
  Told told{with_timeout(waits_for(10, 8), 30 * minute, true)};
};

TEST_F(BarrierShortened, counts_all_who_are_there) {
  told(eight, 13 * minute);
  const Decision decision = shortened_at(13 * minute);
  EXPECT_EQ(decision.summary.reason, "QuorumAtTimeout");
  EXPECT_EQ(decision.summary.arrived, 8);
}

TEST_F(BarrierShortened, counts_all_who_are_there_where_there_was_no_timeout) {
  told.spec = waits_for(10);
  told(eight, 13 * minute);
  EXPECT_EQ(shortened_at(13 * minute).summary.reason, "QuorumAtTimeout");
}

TEST_F(BarrierShortened, counts_them_also_where_time_stands_still_at_first) {
  told(eight, 13 * minute);
  EXPECT_EQ(shortened_at(9 * minute).summary.reason, "Waiting");
  EXPECT_EQ(told(eight, 13 * minute).summary.reason, "QuorumAtTimeout");
}

TEST_F(BarrierShortened, counts_nobody_who_came_late_since) {
  told(indexes({0, 1, 2, 3, 4, 5}), 5 * minute);
  told.spec = with_timeout(waits_for(10, 8), 10 * minute, true);
  told(indexes({0, 1, 2, 3, 4, 5}), 6 * minute);
  EXPECT_EQ(told(eight, 13 * minute).summary.reason, "TimedOut");
}

TEST_F(BarrierShortened, goes_by_the_timeout_alone_where_the_state_is_of_an_older_version) {
  told.state = {.round = 1, .opened = 0, .first = 0, .since = {}, .verdict = {}};
  EXPECT_EQ(shortened_at(13 * minute).summary.reason, "TimedOut");
}

TEST(BarrierDecide, arrivals_for_rounds_that_there_cannot_be_are_denied_and_not_counted) {
  Told once{waits_for(2)};
  const Decision other = once(indexes({0}, 1) + indexes({1}, 2) + indexes({2}, 7));
  ASSERT_EQ(other.denials.size(), 2U);
  EXPECT_EQ(other.denials[0].claim, 1U);
  EXPECT_EQ(other.denials[0].reason, "NotReusable");
  EXPECT_THAT(std::string(other.denials[0].message), testing::HasSubstr("leave out spec.round"));
  EXPECT_EQ(other.summary.arrived, 1);

  Told many{reusable(waits_for(2))};
  const Decision none = many(indexes({0}) + indexes({1}, 1));
  ASSERT_EQ(none.denials.size(), 1U);
  EXPECT_EQ(none.denials[0].claim, 0U);
  EXPECT_EQ(none.denials[0].reason, "RoundMissing");
  EXPECT_THAT(std::string(none.denials[0].message), testing::HasSubstr("--round N"));
  EXPECT_EQ(none.summary.arrived, 1);
}

TEST(BarrierDecide, what_was_denied_is_not_counted_and_hears_no_more) {
  Told told{waits_for(2)};
  auto arrivals = indexes({0, 1});
  arrivals[1].counts = false;
  arrivals.push_back({"5c1f/9", 0, 9, false});
  const Decision decision = told(arrivals);
  EXPECT_EQ(decision.summary.arrived, 1);
  EXPECT_THAT(decision.denials, IsEmpty());
  EXPECT_THAT(decision.discards, IsEmpty());
}

TEST(BarrierDecide, a_barrier_for_one_use_keeps_its_arrivals) {
  Told told{waits_for(2)};
  EXPECT_THAT(told(indexes({0, 1})).discards, IsEmpty());
  EXPECT_THAT(told(indexes({0, 1})).discards, IsEmpty());
}

TEST(BarrierDecide, knows_who_is_missing_where_all_are_numbers) {
  struct Case {
    std::int64_t expected;
    std::vector<const char*> arrived;
    std::optional<std::string> missing;
  };
  const Case cases[] = {
      {4, {}, std::nullopt},
      {4, {"0", "2"}, "1, 3"},
      {4, {"a1/0", "a1/3"}, "1, 2"},
      {4, {"a1/0", "b2/1"}, std::nullopt},
      {4, {"0", "a1/1"}, std::nullopt},
      {4, {"0", "ann"}, std::nullopt},
      {4, {"0", "4"}, std::nullopt},
      {4, {"00"}, std::nullopt},
      {4, {"01"}, std::nullopt},
      {4, {"+1"}, std::nullopt},
      {4, {"-1"}, std::nullopt},
      {4, {""}, std::nullopt},
      {4, {"a1/"}, std::nullopt},
      {4, {"1 "}, std::nullopt},
      {4, {"99999999999999999999"}, std::nullopt},
      {11, {"0"}, "1, 2, 3, 4, 5, 6, 7, 8, 9, 10"},
      {12, {"0"}, "1, 2, 3, 4, 5, 6, 7, 8, 9, 10 and 1 more"},
      {10'000, {"7", "3"}, "0, 1, 2, 4, 5, 6, 8, 9, 10, 11 and 9988 more"},
  };
  for (const Case& given : cases) {
    std::vector<Arrival> arrivals;
    for (const char* name : given.arrived) arrivals.push_back({name, 0, {}});
    const Decision decision = decide(waits_for(given.expected), {}, arrivals, 0);
    EXPECT_EQ(decision.summary.missing, given.missing)
        << given.expected << " " << testing::PrintToString(given.arrived);
  }
}

}  // namespace
}  // namespace konductor::barrier

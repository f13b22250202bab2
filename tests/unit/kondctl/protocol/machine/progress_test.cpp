#include "kondctl/protocol/machine/progress.hpp"

#include "kondctl/protocol/machine/outage.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr MonoTime wait_began{seconds{1000}};

ProgressReporter progress(Duration every, bool again) {
  MachineSettings settings;
  settings.progress_every = every;
  settings.repeats_progress = again;
  return {settings, wait_began};
}

/// Returns the messages from one time to another, if the machine wakes up whenever next() says.
std::vector<std::string> said(ProgressReporter& progress, MonoTime from, Duration time) {
  std::vector<std::string> all;
  for (MonoTime now = from; now < from + time;) {
    if (const auto words = progress.take_due(now)) all.push_back(*words);
    const auto next = progress.next();
    if (!next) break;
    EXPECT_GT(*next, now) << "it would be asked without end";
    now = *next;
  }
  return all;
}

TEST(OutageTracker, is_said_once_when_it_has_lasted_for_3_seconds) {
  OutageTracker outage;
  EXPECT_EQ(outage.next(), std::nullopt);
  outage.begin(wait_began, {Errc::unavailable, "cut"});
  outage.end();
  EXPECT_EQ(outage.take_due(wait_began + seconds{5}), std::nullopt) << "it is over";
  EXPECT_FALSE(outage.error());
  outage.begin(wait_began + seconds{10}, {Errc::unavailable, "cut"});
  outage.begin(wait_began + seconds{12}, {Errc::unavailable, "refused"});
  EXPECT_EQ(outage.next(), wait_began + seconds{13}) << "it counts from the first failure";
  EXPECT_EQ(outage.take_due(wait_began + seconds{12}), std::nullopt);
  EXPECT_EQ(outage.take_due(wait_began + seconds{13}), "refused; trying again");
  EXPECT_EQ(outage.next(), std::nullopt) << "once";
}

TEST(ProgressReporter, says_nothing_without_a_reason) {
  ProgressReporter one = progress(seconds{1}, true);
  EXPECT_THAT(said(one, wait_began, seconds{100}), IsEmpty());
  one.set("Waiting", "waiting");
  one.clear();
  EXPECT_THAT(said(one, wait_began, seconds{100}), IsEmpty());
}

TEST(ProgressReporter, says_the_first_words_at_once_and_the_same_once_a_minute_with_the_time) {
  ProgressReporter one = progress(seconds{60}, true);
  one.set("Waiting", "waiting");
  EXPECT_THAT(said(one, wait_began + seconds{5}, seconds{130}),
              ElementsAre("waiting", "waiting (for 1m5s so far)", "waiting (for 2m5s so far)"));
}

TEST(ProgressReporter, says_only_the_newest_words_when_the_time_is_over) {
  ProgressReporter one = progress(seconds{60}, true);
  one.set("Waiting", "0 of 3");
  EXPECT_EQ(one.take_due(wait_began), "0 of 3");
  one.set("Waiting", "1 of 3");
  EXPECT_FALSE(one.take_due(wait_began + seconds{1}));
  one.set("Waiting", "2 of 3");
  EXPECT_FALSE(one.take_due(wait_began + seconds{60} - milliseconds{1}));
  EXPECT_EQ(one.next(), wait_began + seconds{60});
  EXPECT_EQ(one.take_due(wait_began + seconds{60}), "2 of 3");
}

TEST(ProgressReporter, says_another_reason_at_once) {
  ProgressReporter one = progress(seconds{60}, true);
  one.set("Waiting", "0 of 3");
  EXPECT_EQ(one.take_due(wait_began), "0 of 3");
  one.set("Missing", "it is gone");
  EXPECT_EQ(one.take_due(wait_began + seconds{1}), "it is gone");
  EXPECT_FALSE(one.take_due(wait_began + seconds{60}));
}

TEST(ProgressReporter, says_the_same_words_once_for_two_reasons) {
  ProgressReporter one = progress(seconds{60}, true);
  one.set("Queued", "waiting");
  EXPECT_EQ(one.take_due(wait_began), "waiting");
  one.set("Waiting", "waiting");
  EXPECT_FALSE(one.take_due(wait_began + seconds{1}));
  EXPECT_EQ(one.next(), wait_began + seconds{60});
  one.set("Waiting", "held by ann");
  EXPECT_EQ(one.take_due(wait_began + seconds{2}), "held by ann");
}

TEST(ProgressReporter, says_nothing_again_at_a_terminal) {
  ProgressReporter one = progress(seconds{1}, false);
  one.set("Waiting", "0 of 3");
  EXPECT_THAT(said(one, wait_began, seconds{100}), ElementsAre("0 of 3"));
  one.set("Waiting", "1 of 3");
  EXPECT_THAT(said(one, wait_began + seconds{50}, seconds{100}), ElementsAre("1 of 3"));
}

}  // namespace
}  // namespace konductor::kondctl::test

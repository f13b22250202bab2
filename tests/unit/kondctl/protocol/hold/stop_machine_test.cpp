#include "kondctl/protocol/hold/stop_machine.hpp"

#include "kondctl/protocol/hold/stdio_lines.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <fmt/format.h>
#include <random>
#include <string>
#include <vector>

namespace konductor::kondctl::test::stdio {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr Duration ttl = seconds{60};

MonoTime at(double second) {
  return MonoTime{milliseconds{static_cast<int>(second * 1000)}};
}

double second_of(MonoTime time) {
  return std::chrono::duration<double>(time.time_since_epoch()).count();
}

std::vector<std::string> words_of(const StopStep& step) {
  std::vector<std::string> words;
  for (const HoldNotice& notice : step.notices) {
    constexpr std::array names{"granted", "renewed", "expiring", "revoking", "lost", "overdue"};
    std::string& word = words.emplace_back(names.at(static_cast<std::size_t>(notice.state)));
    if (notice.allows_work()) word += fmt::format(" {:g}", second_of(notice.times.terminate));
    if (notice.state != HoldNotice::State::overdue) word += fmt::format(" by {:g}", second_of(notice.times.kill));
  }
  if (step.release)
    words.emplace_back(step.release->end.result == core::WorkResult::succeeded ? "succeeded" : "release");
  return words;
}

class StdioHolder : public testing::Test {
 protected:
  void SetUp() override { ASSERT_THAT(tell(Woken{}, 0), ElementsAre("granted 49 by 59")); }
  std::vector<std::string> tell(const StopEvent& event, double second) {
    const StopStep step = machine.resume(event, at(second));
    if (!step.notices.empty()) last = step.notices.back();
    return words_of(step);
  }

  StopMachine machine{{}, {ttl, at(60)}};
  HoldNotice last;
};

TEST_F(StdioHolder, moves_both_times_with_a_renewal_and_releases_when_the_work_has_ended) {
  EXPECT_THAT(tell(ClaimRenewed{at(80)}, 20), ElementsAre("renewed 69 by 79"));
  EXPECT_THAT(tell(Woken{}, 68), IsEmpty());
  EXPECT_THAT(tell(WorkEnded{core::WorkResult::succeeded}, 68), ElementsAre("succeeded"));
  EXPECT_THAT(tell(WorkEnded{}, 99), IsEmpty());
  EXPECT_EQ(last.message, "");
}

TEST_F(StdioHolder, reports_a_loss_in_time_and_never_takes_it_back) {
  EXPECT_THAT(tell(Woken{}, 49), ElementsAre("lost by 59"));
  EXPECT_THAT(tell(ClaimRenewed{at(110)}, 50), IsEmpty());
  EXPECT_THAT(tell(Woken{}, 59), ElementsAre("overdue"));
  EXPECT_THAT(tell(ClaimLoss{"expired", at(60)}, 60), IsEmpty());
  EXPECT_THAT(tell(WorkEnded{core::WorkResult::succeeded}, 500), ElementsAre("release"));
  EXPECT_THAT(last.message, testing::HasSubstr("could not be renewed"));
}

TEST_F(StdioHolder, believes_the_clock_before_an_answer_that_waited_during_a_freeze) {
  EXPECT_THAT(tell(ClaimRenewed{at(80)}, 50), ElementsAre("lost by 59"));
}

TEST_F(StdioHolder, records_no_success_and_sends_no_signal_for_work_that_ended_during_a_freeze) {
  EXPECT_THAT(tell(WorkEnded{core::WorkResult::succeeded}, 70), ElementsAre("lost by 59", "release"));
}

TEST_F(StdioHolder, leaves_no_time_if_the_claim_was_deleted) {
  EXPECT_THAT(tell(Woken{}, 49), ElementsAre("lost by 59"));
  EXPECT_THAT(tell(ClaimLoss{"deleted", at(51)}, 51), ElementsAre("lost by 50", "overdue"));
}

TEST_F(StdioHolder, keeps_a_revoked_claim_until_the_work_has_ended) {
  EXPECT_THAT(tell(ClaimLoss{"hand-over", at(35), false, true}, 5), ElementsAre("revoking by 15"));
  EXPECT_THAT(tell(Woken{}, 15), ElementsAre("lost by 15", "overdue"));
  EXPECT_THAT(tell(WorkEnded{}, 30), ElementsAre("release"));
  EXPECT_EQ(last.message, "hand-over");
}

class RecoveringHolder : public StdioHolder {
 protected:
  RecoveringHolder() { machine = StopMachine({.recovers = true}, {ttl, at(60)}); }
};

TEST_F(RecoveringHolder, holds_again_after_a_late_renewal_that_leaves_time_to_stop) {
  EXPECT_THAT(tell(Woken{}, 49), ElementsAre("expiring by 59"));
  EXPECT_THAT(tell(ClaimRenewed{at(61)}, 51), IsEmpty());
  EXPECT_THAT(tell(ClaimRenewed{at(110)}, 59.5), ElementsAre("renewed 99 by 109"));
}

TEST_F(RecoveringHolder, loses_the_claim_at_its_deadline) {
  EXPECT_THAT(tell(ClaimRenewed{at(110)}, 59), ElementsAre("expiring by 59", "lost by 58", "overdue"));
  EXPECT_EQ(last.ends_at, at(59));
}

TEST_F(RecoveringHolder, stays_revoked_when_another_claim_is_renewed) {
  tell(Woken{}, 49);
  EXPECT_THAT(tell(ClaimLoss{"hand-over", at(80), false, true}, 50), ElementsAre("revoking by 59"));
  EXPECT_THAT(tell(ClaimRenewed{at(110)}, 51), IsEmpty());
  EXPECT_EQ(last.ends_at, at(60));
}

TEST(StopMachine, promises_no_time_beyond_the_claim_and_is_overdue_before_its_end) {
  for (unsigned seed = 0; seed < 500; ++seed) {
    std::mt19937 random(seed);
    const Duration life = seconds{1 + random() % 120};
    MonoTime now;
    MonoTime lost_at = now + life;
    StopMachine machine({.stop_grace = seconds{random() % 20}, .recovers = seed % 2 == 0}, {life, lost_at});
    StopStep step = machine.resume(Woken{}, now);
    while (step.notices.empty() || step.notices.back().state != HoldNotice::State::overdue) {
      ASSERT_TRUE(step.wake_at && !step.release) << "seed " << seed;
      const MonoTime next = now + life * static_cast<int>(random() % 90) / 100;
      now = std::min(next, *step.wake_at);
      StopEvent event = Woken{};
      if (now == next) event = ClaimRenewed{lost_at = now + life};
      if (now == next && random() % 8 == 0) event = ClaimLoss{"hand-over", now + life / 2, false, true};
      step = machine.resume(event, now);
      for (const HoldNotice& notice : step.notices)
        ASSERT_TRUE(notice.times.kill < notice.times.guard && notice.times.guard < lost_at) << "seed " << seed;
    }
  }
}

TEST(StdioLines, are_read_as_programs_write_them) {
  for (const char* line : {"succeeded", "Succeeded\r", "  SUCCEEDED\t", "\xEF\xBB\xBFsucceeded"})
    EXPECT_EQ(parse_stdio_line(line).value().result, core::WorkResult::succeeded) << line;
  EXPECT_EQ(parse_stdio_line("release\r").value().result, core::WorkResult::unknown);
  EXPECT_EQ(parse_stdio_line("Failed").value().result, core::WorkResult::failed);
  for (const char* line : {"", "broken", "not succeeded", "release now"}) EXPECT_FALSE(parse_stdio_line(line)) << line;
}

TEST(StdioLines, say_when_to_try_again_as_a_number) {
  EXPECT_EQ(line_fields(CallOutcome{.retry_after_s = 40}).value("retryAfter", -1), 40);
  EXPECT_FALSE(line_fields(CallOutcome{.errors = "the key \"; try again in 1s\" is held"}).contains("retryAfter"));
}

TEST(StdioBacklog, keeps_the_first_notes_and_the_last) {
  StdioBacklog backlog;
  for (int i = 0; i < 1000; ++i) backlog.add(line_fields(Note{std::to_string(i), Topic::deadlock}), at(0));
  std::string messages;
  while (!backlog.is_empty()) messages += nlohmann::json::parse(backlog.take()).value("message", "") + " ";
  EXPECT_EQ(messages, "0 1 2 3 4 5 6 999 ");
}

TEST(StdioBacklog, keeps_only_the_newest_of_many_renewals_and_writes_one_line_of_ascii) {
  StdioBacklog backlog;
  backlog.add({{"event", "granted"}, {"given", "\u00e4\n\x1b\xff"}}, at(0.5));
  for (int second = 1; second <= 1000; ++second) backlog.add({{"event", "renewed"}}, at(second));
  backlog.add({{"event", "lost"}}, at(1001));
  EXPECT_EQ(backlog.take(), R"({"event":"granted","given":"\u00e4\n\u001b\ufffd","now":0.5,"version":1})"
                            "\n");
  EXPECT_EQ(backlog.take(), "{\"event\":\"renewed\",\"now\":1000.0,\"version\":1}\n");
  EXPECT_THAT(backlog.take(), testing::HasSubstr("lost"));
  EXPECT_EQ(backlog.take(), "");
}

}  // namespace
}  // namespace konductor::kondctl::test::stdio

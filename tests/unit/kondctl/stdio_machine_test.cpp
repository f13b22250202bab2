#include "kondctl/acquire/stdio_machine.hpp"

#include "kondctl/acquire/stdio_lines.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <algorithm>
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

std::vector<std::string> words_of(const StdioStep& step) {
  std::vector<std::string> words;
  for (const Notice& notice : step.notices) {
    const std::string stop = notice.stop_at ? fmt::format(" {:g}", second_of(*notice.stop_at)) : "";
    words.push_back(
        fmt::format("{}{} by {:g}", members_of(notice).value("event", ""), stop, second_of(notice.deadline)));
  }
  if (step.is_overdue) words.emplace_back("overdue");
  if (step.release) words.emplace_back(step.release->succeeded ? "succeeded" : "release");
  return words;
}

class StdioHolder : public testing::Test {
 protected:
  void SetUp() override { ASSERT_THAT(tell(TimeCame{}, 0), ElementsAre("granted 49 by 59")); }
  std::vector<std::string> tell(const StdioEvent& event, double second) {
    return words_of(machine.resume(event, at(second)));
  }

  StdioMachine machine{{}, ttl, at(60)};
};

TEST_F(StdioHolder, moves_both_times_with_a_renewal_and_releases_when_the_work_has_ended) {
  EXPECT_THAT(tell(ClaimRenewed{at(80)}, 20), ElementsAre("renewed 69 by 79"));
  EXPECT_THAT(tell(TimeCame{}, 68), IsEmpty());
  EXPECT_THAT(tell(WorkEnded{true}, 68), ElementsAre("succeeded"));
  EXPECT_THAT(tell(WorkEnded{}, 99), IsEmpty());
  EXPECT_EQ(machine.loss(), "");
}

TEST_F(StdioHolder, reports_a_loss_in_time_and_never_takes_it_back) {
  EXPECT_THAT(tell(TimeCame{}, 49), ElementsAre("lost by 59"));
  EXPECT_THAT(tell(ClaimRenewed{at(110)}, 50), IsEmpty());
  EXPECT_THAT(tell(TimeCame{}, 59), ElementsAre("overdue"));
  EXPECT_THAT(tell(ClaimLost{"expired", at(60)}, 60), IsEmpty());
  EXPECT_THAT(tell(WorkEnded{true}, 500), ElementsAre("release"));
  EXPECT_THAT(machine.loss(), testing::HasSubstr("could not be renewed"));
}

TEST_F(StdioHolder, believes_the_clock_before_an_answer_that_waited_during_a_freeze) {
  EXPECT_THAT(tell(ClaimRenewed{at(80)}, 50), ElementsAre("lost by 59"));
}

TEST_F(StdioHolder, records_no_success_and_sends_no_signal_for_work_that_ended_during_a_freeze) {
  EXPECT_THAT(tell(WorkEnded{true}, 70), ElementsAre("lost by 59", "release"));
}

TEST_F(StdioHolder, leaves_no_time_if_the_claim_was_deleted) {
  EXPECT_THAT(tell(TimeCame{}, 49), ElementsAre("lost by 59"));
  EXPECT_THAT(tell(ClaimLost{"deleted", at(51)}, 51), ElementsAre("lost by 50", "overdue"));
}

TEST_F(StdioHolder, keeps_a_revoked_claim_until_the_work_has_ended) {
  EXPECT_THAT(tell(ClaimLost{"hand-over", at(35), true}, 5), ElementsAre("revoking by 15"));
  EXPECT_THAT(tell(TimeCame{}, 15), ElementsAre("lost by 15", "overdue"));
  EXPECT_THAT(tell(WorkEnded{}, 30), ElementsAre("release"));
  EXPECT_EQ(machine.loss(), "hand-over");
}

TEST(StdioMachine, promises_no_time_beyond_the_claim_and_is_overdue_before_its_end) {
  for (unsigned seed = 0; seed < 500; ++seed) {
    std::mt19937 random(seed);
    const Duration life = seconds{1 + random() % 120};
    MonoTime now;
    MonoTime lost_at = now + life;
    StdioMachine machine({.stop_grace = seconds{random() % 20}}, life, lost_at);
    StdioStep step = machine.resume(TimeCame{}, now);
    while (!step.is_overdue) {
      ASSERT_TRUE(step.wake_at && !step.release) << "seed " << seed;
      const MonoTime next = now + life * static_cast<int>(random() % 90) / 100;
      now = std::min(next, *step.wake_at);
      StdioEvent event = TimeCame{};
      if (now == next) event = ClaimRenewed{lost_at = now + life};
      if (now == next && random() % 8 == 0) event = ClaimLost{"hand-over", now + life / 2, true};
      step = machine.resume(event, now);
      for (const Notice& notice : step.notices) ASSERT_LT(notice.deadline, lost_at) << "seed " << seed;
      ASSERT_LT(step.guard_at.value_or(now), lost_at) << "seed " << seed;
    }
  }
}

TEST(StdioLines, are_read_as_programs_write_them) {
  for (const char* line : {"succeeded", "Succeeded\r", "  SUCCEEDED\t", "\xEF\xBB\xBFsucceeded"})
    EXPECT_TRUE(parse_stdio_line(line).value_or(WorkEnded{false}).succeeded) << line;
  EXPECT_FALSE(parse_stdio_line("release\r").value_or(WorkEnded{true}).succeeded);
  for (const char* line : {"", "failed", "not succeeded", "release now"}) EXPECT_FALSE(parse_stdio_line(line)) << line;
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

#include "core/loader/child_timeout.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <string_view>
#include <utility>

namespace konductor::core {
namespace {

using Finding = ChildTimeout::Finding;

TEST(ProcessStat, is_read_behind_the_name) {
  const auto sample = parse_process_stat("12 (a) Z (b.so) S 1 12 12 0 -1 4194304 90 0 0 0 130 20 0 0 20 0 1\n", 100);
  EXPECT_EQ(sample.state, 'S');
  EXPECT_EQ(sample.used, std::chrono::milliseconds{1500});
  for (const char* text : {"", "12 (a", "12 (a) S 1 2"}) EXPECT_EQ(parse_process_stat(text, 100).state, '?') << text;
}

TEST(ChildTimeout, blames_the_plugin_only_if_it_computes_or_sleeps) {
  struct Case {
    std::string_view states;  // repeated, one for each slice
    int used_ms;              // in each slice
    Finding finding;
    int slices;
  };
  const Case cases[] = {
      {"R", 100, Finding::computes, 12}, {"R", 10, Finding::computes, 102}, {"S", 0, Finding::sleeps, 40},
      {"RS", 1, Finding::sleeps, 80},    {"R", 0, Finding::stalled, 300},   {"D", 0, Finding::stalled, 300},
      {"?", 0, Finding::stalled, 300},   {"T", 0, Finding::stalled, 30},    {"RZ", 0, Finding::ended, 2},
  };
  for (const auto& test : cases) {
    ChildTimeout timeout;
    kube::Duration used = std::chrono::hours{1};  // by earlier decisions
    auto finding = Finding::none;
    int slices = 0;
    for (; finding == Finding::none; ++slices) {
      used += std::chrono::milliseconds{test.used_ms};
      finding = timeout.after_slice({test.states[static_cast<std::size_t>(slices) % test.states.size()], used});
    }
    EXPECT_EQ(std::pair(finding, slices), std::pair(test.finding, test.slices)) << test.states << test.used_ms;
  }
}

TEST(RestartBudget, allows_a_burst_and_then_four_starts_a_second) {
  RestartBudget budget;
  int starts = 0;
  for (int ms = 0; ms < 10'000; ++ms) {
    const kube::MonoTime now{std::chrono::milliseconds{ms}};
    for (; budget.allows(now); ++starts) budget.note_start(now);
  }
  EXPECT_EQ(starts, 8 + 40);
}

TEST(RestartBudget, pauses_after_a_slow_failure_but_not_for_ever) {
  const auto at = [](int second) { return kube::MonoTime{std::chrono::seconds{second}}; };
  RestartBudget budget;
  budget.note_failure(at(0), at(2));
  EXPECT_FALSE(budget.allows(at(7)));
  EXPECT_TRUE(budget.allows(at(8)));
  budget.note_failure(at(10), at(1000));
  EXPECT_TRUE(budget.allows(at(1030)));
}

}  // namespace
}  // namespace konductor::core

#include "kube/http/server_clock.hpp"

#include "kube/os/clock.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <string_view>

namespace konductor::kube {
namespace {

using namespace std::chrono_literals;

constexpr kube::MonoTime start{1h};
constexpr kube::WallTime own{100000h};
// 2024-01-15T10:30:00Z
constexpr kube::WallTime server{1705314600s};
constexpr const char* date = "Mon, 15 Jan 2024 10:30:00 GMT";

/// An answer that took no time.
void learn(ServerClock& clock, std::string_view header, MonoTime now) {
  clock.learn(header, now, now);
}

TEST(ServerClock, is_our_own_before_the_server_spoke) {
  ServerClock clock;
  EXPECT_EQ(clock.now(start, own), own);
  learn(clock, "yesterday", start);
  EXPECT_EQ(clock.now(start, own), own);
}

TEST(ServerClock, goes_on_with_the_monotonic_clock) {
  ServerClock clock;
  learn(clock, date, start);
  EXPECT_EQ(clock.now(start, own), server + 500ms);
  EXPECT_EQ(clock.now(start + 90s, own), server + 90s + 500ms);
}

TEST(ServerClock, is_not_shaken_by_the_coarseness_of_dates) {
  ServerClock clock;
  learn(clock, date, start);
  learn(clock, date, start + 900ms);
  EXPECT_EQ(clock.now(start + 1s, own), server + 1500ms);
}

TEST(ServerClock, follows_the_server_forward) {
  ServerClock clock;
  learn(clock, date, start);
  learn(clock, "Mon, 15 Jan 2024 10:31:00 GMT", start + 1s);
  EXPECT_EQ(clock.now(start + 1s, own), server + 60s + 500ms);
}

// A frozen proxy holds an answer back, or the process was suspended before it read the answer.
TEST(ServerClock, is_not_set_back_by_a_late_answer) {
  for (const Duration delay : {Duration{1500ms}, Duration{5s}, Duration{13s}, Duration{10min}}) {
    ServerClock clock;
    learn(clock, date, start);
    clock.learn(date, start, start + delay);
    EXPECT_EQ(clock.now(start + delay, own), server + delay + 500ms);
    EXPECT_EQ(clock.now(start + delay + 3s, own), server + delay + 3500ms);
  }
}

TEST(ServerClock, corrects_a_late_first_answer_by_the_next) {
  ServerClock clock;
  clock.learn(date, start, start + 8s);
  learn(clock, "Mon, 15 Jan 2024 10:30:09 GMT", start + 9s);
  EXPECT_EQ(clock.now(start + 9s, own), server + 9500ms);
}

TEST(ServerClock, learns_of_a_correction_from_a_slow_answer_too) {
  ServerClock clock;
  learn(clock, "Mon, 15 Jan 2024 11:30:00 GMT", start);
  clock.learn(date, start, start + 5s);
  EXPECT_EQ(clock.now(start + 5s, own), server + 500ms);
}

// Two renewals must differ, whatever the server's clock does: one that changes nothing is none for the operator.
TEST(ServerClock, creeps_rather_than_going_back_or_standing) {
  ServerClock clock;
  learn(clock, date, start);
  const auto before = clock.now(start, own);
  learn(clock, "Mon, 15 Jan 2024 10:29:00 GMT", start + 1s);
  const auto later = clock.now(start + 1s, own);
  EXPECT_GT(later, before);
  EXPECT_LT(later, before + 1ms);
  EXPECT_GT(clock.now(start + 2s, own), later);
  EXPECT_GT(clock.now(start + 2min, own), before);
}

TEST(ServerClock, follows_a_large_correction_once_a_later_answer_confirms_it) {
  ServerClock clock;
  learn(clock, "Mon, 15 Jan 2024 11:30:00 GMT", start);
  const auto ahead = clock.now(start, own);
  learn(clock, date, start + 1s);
  learn(clock, date, start + 1s + 1ms);
  EXPECT_GT(clock.now(start + 2s, own), ahead) << "both answers may be from a server with a wrong clock";
  learn(clock, "Mon, 15 Jan 2024 10:30:02 GMT", start + 3s);
  EXPECT_EQ(clock.now(start + 3s, own), server + 2500ms);
}

TEST(MonotonicClock, does_not_go_back) {
  const auto first = mono_now();
  EXPECT_LE(first, mono_now());
}

}  // namespace
}  // namespace konductor::kube

#include "operator/claims/pod_tracker.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace konductor::engine {
namespace {

using namespace core;
using namespace kube;

PodTracker watching(const std::string& alive, std::uint64_t rv) {
  PodTracker pods;
  pods.begin();
  if (!alive.empty()) pods.apply(alive, 10);
  pods.finish_list(rv);
  return pods;
}

TEST(PodTracker, concludes_nothing_before_the_first_list) {
  PodTracker pods;
  pods.refer("u");
  EXPECT_FALSE(pods.needs_lookup("u"));
  EXPECT_EQ(pods.state("u"), PodState::unknown);
}

TEST(PodTracker, asks_about_what_the_watch_does_not_show) {
  auto pods = watching("u", 100);
  pods.refer("u");
  pods.refer("v");
  EXPECT_EQ(pods.state("u"), PodState::alive);
  EXPECT_FALSE(pods.needs_lookup("u"));
  EXPECT_TRUE(pods.needs_lookup("v"));
}

TEST(PodTracker, asks_nothing_about_who_has_left_the_watch) {
  auto pods = watching("u", 100);
  pods.refer("u");
  pods.remove("u", 101);
  EXPECT_EQ(pods.state("u"), PodState::gone);
  EXPECT_FALSE(pods.needs_lookup("u"));
  pods.begin();
  pods.apply("u", 90);
  pods.finish_list(90);
  EXPECT_EQ(pods.state("u"), PodState::gone) << "a list from the past brings nothing back";
}

TEST(PodTracker, believes_no_answer_from_before_the_end) {
  auto pods = watching("", 100);
  pods.refer("u");
  pods.apply("u", 101);
  pods.remove("u", 102);
  pods.set_state("u", PodState::alive, 101);
  EXPECT_EQ(pods.state("u"), PodState::gone);
}

TEST(PodTracker, asks_about_who_had_left_the_watch_before_a_claim_named_it) {
  auto pods = watching("u", 100);
  pods.remove("u", 101);
  pods.refer("u");
  EXPECT_TRUE(pods.needs_lookup("u"));
}

TEST(PodTracker, believes_an_end_for_ever) {
  for (const auto end : {PodState::gone, PodState::succeeded, PodState::failed}) {
    auto pods = watching("", 100);
    pods.refer("u");
    pods.set_state("u", end, 0);
    EXPECT_EQ(pods.state("u"), end);
    EXPECT_FALSE(pods.needs_lookup("u"));
    pods.apply("u", 101);
    EXPECT_EQ(pods.state("u"), end);
  }
}

TEST(PodTracker, asks_again_once_the_watch_has_passed_an_answer_of_alive) {
  auto pods = watching("", 100);
  pods.refer("u");
  pods.set_state("u", PodState::alive, 110);
  EXPECT_EQ(pods.state("u"), PodState::alive);
  EXPECT_FALSE(pods.needs_lookup("u"));
  pods.progress(110);
  EXPECT_TRUE(pods.needs_lookup("u"));
}

TEST(PodTracker, forgets_a_pod_with_its_last_claim) {
  auto pods = watching("", 100);
  pods.refer("u");
  pods.refer("u");
  pods.set_state("u", PodState::gone, 0);
  EXPECT_FALSE(pods.forget("u"));
  EXPECT_TRUE(pods.is_referenced("u"));
  EXPECT_TRUE(pods.forget("u"));
  EXPECT_FALSE(pods.is_referenced("u"));
  EXPECT_FALSE(pods.forget("u"));
  pods.set_state("u", PodState::gone, 0);
  EXPECT_FALSE(pods.is_referenced("u")) << "a late answer brings nothing back";
}

TEST(PodTracker, counts_each_claim_once_however_often_it_is_seen) {
  auto pods = watching("", 100);
  pods.refer("u", "claim-1");
  pods.refer("u", "claim-1");
  pods.refer("u", "claim-2");
  pods.forget_claim("claim-1");
  pods.forget_claim("claim-1");
  EXPECT_TRUE(pods.is_referenced("u"));
  pods.forget_claim("claim-2");
  EXPECT_FALSE(pods.is_referenced("u"));
}

TEST(PodTracker, asks_one_question_at_a_time_and_waits_after_one_that_failed) {
  const MonoTime now{std::chrono::seconds{50}};
  auto pods = watching("", 100);
  pods.refer("u", "claim");
  EXPECT_EQ(pods.next_lookup("u", now), now);
  pods.begin_lookup("u");
  EXPECT_EQ(pods.next_lookup("u", now), MonoTime::max()) << "an answer comes first";
  pods.end_lookup("u");
  pods.retry("u").not_before = now + std::chrono::seconds{3};
  EXPECT_EQ(pods.next_lookup("u", now), now + std::chrono::seconds{3});
  pods.retry("u") = {};
  pods.set_state("u", PodState::alive, 110);
  EXPECT_GT(pods.next_lookup("u", now), now) << "the watch has yet to show it";
}

TEST(PodTracker, a_new_list_replaces_the_old_one) {
  auto pods = watching("u", 100);
  pods.refer("u");
  pods.begin();
  EXPECT_EQ(pods.state("u"), PodState::alive) << "until the list is complete";
  pods.finish_list(200);
  EXPECT_TRUE(pods.needs_lookup("u"));
}

TEST(PodTracker, has_no_state_for_a_claim_without_a_pod) {
  EXPECT_EQ(watching("", 1).state(""), PodState::none);
}

}  // namespace
}  // namespace konductor::engine

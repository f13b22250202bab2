#include "operator/primitives/forbidden_tracker.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace konductor::engine {
namespace {

using namespace kube;

using std::chrono::seconds;

const Error no_answer{Errc::timeout, "no answer came in time", 0};

MonoTime at_second(int second) {
  return MonoTime{seconds{second}};
}

/// The server refuses a request of this namespace, and the next one may be sent at `until`.
void refuse(ForbiddenTracker& refusals, const char* ns, const char* words, MonoTime until) {
  const Error error{Errc::forbidden, words, 0};
  EXPECT_FALSE(refusals.on_result(ns, &error, until));
}

TEST(ForbiddenTracker, hold_up_their_namespace_and_no_other) {
  ForbiddenTracker refusals;
  EXPECT_TRUE(refusals.may_send("a", at_second(0)));
  refuse(refusals, "a", "you may not", at_second(5));
  EXPECT_FALSE(refusals.may_send("a", at_second(4)));
  EXPECT_EQ(refusals.next_probe("a", at_second(0)), at_second(5));
  EXPECT_EQ(refusals.message("a"), "you may not");
  EXPECT_TRUE(refusals.may_send("b", at_second(0)));
  EXPECT_EQ(refusals.message("b"), std::nullopt);
}

TEST(ForbiddenTracker, are_tried_by_one_at_a_time) {
  ForbiddenTracker refusals;
  refuse(refusals, "a", "no", at_second(5));
  EXPECT_TRUE(refusals.may_send("a", at_second(5)));
  refusals.begin_attempt("a");
  EXPECT_FALSE(refusals.may_send("a", at_second(9)));
  EXPECT_GT(refusals.next_probe("a", at_second(9)), at_second(9));
  refuse(refusals, "a", "still no", at_second(14));
  EXPECT_FALSE(refusals.may_send("a", at_second(13)));
  EXPECT_TRUE(refusals.may_send("a", at_second(14)));
}

TEST(ForbiddenTracker, end_with_the_first_that_is_not_refused) {
  ForbiddenTracker refusals;
  EXPECT_FALSE(refusals.on_result("a", nullptr, at_second(5))) << "there were none";
  refuse(refusals, "a", "no", at_second(5));
  refusals.begin_attempt("a");
  EXPECT_TRUE(refusals.on_result("a", nullptr, at_second(5)));
  EXPECT_TRUE(refusals.may_send("a", at_second(0)));
}

TEST(ForbiddenTracker, are_tried_by_another_where_the_first_got_no_answer) {
  ForbiddenTracker refusals;
  refuse(refusals, "a", "no", at_second(5));
  refusals.begin_attempt("a");
  EXPECT_FALSE(refusals.on_result("a", &no_answer, at_second(9)));
  EXPECT_TRUE(refusals.may_send("a", at_second(5)));
}

TEST(ForbiddenTracker, of_which_none_is_known_do_not_begin_with_what_is_sent) {
  ForbiddenTracker refusals;
  refusals.begin_attempt("a");
  EXPECT_FALSE(refusals.on_result("a", &no_answer, at_second(9)));
  EXPECT_TRUE(refusals.may_send("a", at_second(0)));
}

}  // namespace
}  // namespace konductor::engine

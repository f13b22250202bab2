#include "kube/client/concurrency_limit.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace konductor::kube {
namespace {

using namespace std::chrono_literals;

constexpr MonoTime refused_at{1000s};

Response no_seat(int retry_after_s) {
  return {429, "Too many requests, please try again later.\n", retry_after_s, {}};
}

TEST(ConcurrencyLimit, stays_at_its_most_without_an_overload) {
  ConcurrencyLimit limit(32);
  for (const Response& answer : {Response{200, "{}", 0, {}}, Response{503, "", 1, {}},
                                 Response{429, R"({"message":"admission webhook \"x\" denied the request"})", 1, {}},
                                 Response{429, R"({"message":"storage is (re)initializing"})", 1, {}}}) {
    limit.on_answer(answer, 7, refused_at);
    EXPECT_EQ(limit.at(refused_at), 32U) << answer.body;
  }
}

TEST(ConcurrencyLimit, halves_what_was_in_flight_down_to_one) {
  ConcurrencyLimit limit(256);
  for (const unsigned expected : {8U, 4U, 2U, 1U, 1U}) {
    limit.on_answer(no_seat(1), 15, refused_at);
    EXPECT_EQ(limit.at(refused_at), expected);
  }
}

TEST(ConcurrencyLimit, grows_by_one_a_second_after_the_pause) {
  ConcurrencyLimit limit(32);
  limit.on_answer(no_seat(4), 3, refused_at);
  EXPECT_EQ(limit.at(refused_at + 4999ms), 2U);
  EXPECT_EQ(limit.at(refused_at + 7s), 5U);
  EXPECT_EQ(limit.at(refused_at + 1h), 32U);
}

}  // namespace
}  // namespace konductor::kube

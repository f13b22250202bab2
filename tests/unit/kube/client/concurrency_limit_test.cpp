#include "kube/client/concurrency_limit.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <utility>
#include <vector>

namespace konductor::kube {
namespace {

using namespace std::chrono_literals;

constexpr MonoTime refused_at{1000s};

Response no_seat(int retry_after_s) {
  return {429, "Too many requests, please try again later.\n", retry_after_s, {}};
}

TEST(ConcurrencyLimit, falls_only_if_the_server_is_overloaded) {
  const std::vector<std::pair<Response, bool>> cases{
      {no_seat(1), true},
      {{429, "<html>rate limit of a proxy</html>", 0, {}}, true},
      {{429, R"({"kind":"Status","message":"rate limit of a gateway"})", 1, {}}, true},
      {{200, "{}", 0, {}}, false},
      {{503, "", 1, {}}, false},
      {{429, R"({"kind":"Status","message":"Too many requests: limit reached on type Server for key "})", 0, {}},
       false},
      {{429, R"({"kind":"Status","message":"admission webhook \"x\" denied the request"})", 1, {}}, false},
      {{429, R"({"kind":"Status","message":"storage is (re)initializing"})", 1, {}}, false},
      {{429, "The apiserver is shutting down, please try again later.\n", 5, {}}, false}};
  for (const auto& [answer, falls] : cases) {
    ConcurrencyLimit limit(32);
    limit.on_response(answer, 7, refused_at);
    EXPECT_EQ(limit.at(refused_at), falls ? 4U : 32U) << answer.body;
  }
}

TEST(ConcurrencyLimit, halves_what_was_in_flight_down_to_one) {
  ConcurrencyLimit limit(256);
  for (const unsigned expected : {8U, 4U, 2U, 1U, 1U}) {
    limit.on_response(no_seat(1), 15, refused_at);
    EXPECT_EQ(limit.at(refused_at), expected);
  }
}

TEST(ConcurrencyLimit, grows_by_one_a_second_after_the_pause) {
  ConcurrencyLimit limit(32);
  limit.on_response(no_seat(4), 3, refused_at);
  EXPECT_EQ(limit.at(refused_at + 4999ms), 2U);
  EXPECT_EQ(limit.at(refused_at + 7s), 5U);
  EXPECT_EQ(limit.at(refused_at + 1h), 32U);
}

}  // namespace
}  // namespace konductor::kube

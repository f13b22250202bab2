#include "kube/client/retry.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace konductor::kube {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

TEST(Retry, waits_longer_after_each_failure_and_longest_where_it_was_refused) {
  const MonoTime now{seconds{100}};
  const Retry::Pauses pauses{milliseconds{50}, seconds{5}};
  Retry retry;
  for (const int pause : {50, 100, 200}) {
    retry.fail(Error{Errc::unavailable, "", 0}, pauses, now);
    EXPECT_EQ(retry.not_before, now + milliseconds{pause});
  }
  retry.fail(Error{Errc::unavailable, "", 9}, pauses, now);
  EXPECT_EQ(retry.not_before, now + seconds{9}) << "as long as the server asks for";
  retry = {};
  retry.fail(Error{Errc::invalid, "", 0}, pauses, now);
  EXPECT_EQ(retry.not_before, now + seconds{5});
}

}  // namespace
}  // namespace konductor::kube

#include "kube/client/exact_time.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace konductor::kube {
namespace {

TEST(ExactTime, is_our_own_only_if_the_server_agrees) {
  using std::chrono::milliseconds;
  struct Case {
    milliseconds own_is_ahead;
    bool is_own;
  };
  constexpr Now estimate{.mono = MonoTime{std::chrono::hours{1}}, .server = WallTime{std::chrono::hours{100'000}}};
  for (const auto& [ahead, is_own] :
       {Case{milliseconds{499}, true}, Case{milliseconds{-499}, true}, Case{milliseconds{2000}, true},
        Case{milliseconds{2001}, false}, Case{milliseconds{-2001}, false}, Case{std::chrono::hours{1}, false}}) {
    const WallTime own = estimate.server + ahead;
    const Now now = with_exact_time(estimate, own);
    EXPECT_EQ(now.server, is_own ? own : estimate.server) << ahead.count();
    EXPECT_EQ(now.mono, estimate.mono);
  }
}

}  // namespace
}  // namespace konductor::kube

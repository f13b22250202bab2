#include "tests/sim/store_move.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::sim {
namespace {

TEST(StoreMove, grants_continue_within_the_limit_and_tokens_grow) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) EXPECT_THAT(play_store_move(seed), testing::IsEmpty()) << seed;
}

}  // namespace
}  // namespace konductor::sim

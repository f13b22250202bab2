#include "tests/sim/replacements.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::sim {
namespace {

TEST(ReplacedWorkers, never_open_a_barrier_early) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed)
    ASSERT_THAT(play_replacements(seed), testing::IsEmpty()) << "seed " << seed;
}

}  // namespace
}  // namespace konductor::sim

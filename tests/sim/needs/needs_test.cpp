#include "tests/sim/needs/play.hpp"

#include <gtest/gtest.h>

namespace konductor::sim::needs {
namespace {

TEST(SeveralNeeds, keep_all_promises_in_random_worlds) {
  std::uint64_t grants = 0;
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    const Outcome outcome = play(seed);
    grants += outcome.grants;
    ASSERT_TRUE(outcome.violations.empty()) << outcome.violations.front() << "\n"
                                            << outcome.trace << "replay: sim_soak --kind needs --seed " << seed;
  }
  EXPECT_GT(grants, 100U);
}

}  // namespace
}  // namespace konductor::sim::needs

#include "tests/sim/lagging_leader.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

namespace konductor::sim {
namespace {

TEST(LaggingLeader, keeps_the_place_of_a_claim_that_it_never_saw_until_the_pod_has_ended) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    LaggingLeader story(seed);
    story.run();
    ASSERT_EQ(story.oracle().left_behind(), 1U) << "the claim went with its namespace while its Pod worked";
    EXPECT_EQ(story.phase_of_next(), "Pending");
    story.end_pod();
    EXPECT_EQ(story.phase_of_next(), "Granted");
    EXPECT_THAT(story.oracle().violations(), testing::IsEmpty());
  }
}

}  // namespace
}  // namespace konductor::sim

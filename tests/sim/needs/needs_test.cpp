#include "tests/sim/needs/play.hpp"

#include <gtest/gtest.h>

#include <iostream>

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

TEST(SeveralNeeds, waits_for_two_rates_add_up) {
  EXPECT_EQ(play(7572).violations, std::vector<std::string>{});
}

/// Returns whether the judges find this promise broken. `first_seed` only saves time, as long as the draws stay.
bool is_found(const Typo& typo, const std::string& promise, std::uint64_t first_seed) {
  for (std::uint64_t seed = first_seed; seed < first_seed + 1000; ++seed) {
    for (const std::string& violation : play(seed, false, typo).violations) {
      if (!violation.contains(promise)) continue;
      if (seed != first_seed) std::cout << "the first seed for " << typo.written << " is now " << seed << "\n";
      return true;
    }
  }
  return false;
}

TEST(SeveralNeeds, judges_notice_a_quota_that_is_not_applied) {
  EXPECT_TRUE(is_found({R"("pause":"20s")", R"("pause":"10s")"}, "during a pause", 7));
  EXPECT_TRUE(is_found({R"("pause":"20s")", R"("pause":"19s")"}, "burst after a pause", 7));
  EXPECT_TRUE(is_found({R"("limit":1})", R"("limit":2})"}, "exceeds its key's rate", 7));
  EXPECT_TRUE(is_found({R"("permits":0)", R"("permits":1)"}, "for a paused key", 30));
  EXPECT_TRUE(is_found({R"("permits":2})", R"("permits":1})"}, "has room for it", 30));
  EXPECT_TRUE(is_found({"Turns", "Age"}, "skips a turn", 470));
  EXPECT_TRUE(is_found({"Rotate", "First"}, "skips a free item", 32));
  EXPECT_TRUE(is_found({R"("parallel":2)", R"("parallel":3)"}, "exceeds the limit", 1));
  EXPECT_TRUE(is_found({R"("parallel":2)", R"("parallel":1)"}, "has room for it", 1));
}

TEST(Windows, keep_all_promises_in_random_worlds) {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    const Outcome outcome = play_with_windows(seed);
    ASSERT_TRUE(outcome.violations.empty()) << outcome.violations.front() << "\n"
                                            << outcome.trace << "replay: sim_soak --kind windows --seed " << seed;
  }
}

TEST(Windows, judges_notice_a_closing_that_is_not_applied) {
  std::string found;
  for (std::uint64_t seed = 1; seed <= 4; ++seed)
    for (const std::string& violation : play_with_windows(seed, false, {R"("closed":)", R"("unread":)"}).violations)
      found += violation + "\n";
  for (const char* promise : {"comes while it is closed", "more than 5 s after", "has a claim on"})
    EXPECT_NE(found.find(promise), std::string::npos) << promise;
}

}  // namespace
}  // namespace konductor::sim::needs

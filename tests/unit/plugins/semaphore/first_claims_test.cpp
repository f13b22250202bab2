#include "semaphore/decide.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <utility>
#include <vector>

namespace konductor::semaphore {
namespace {

/// A line of claims, and what a host shows of it: no holders, so many of the first, and some of the others.
struct Crowd {
  Spec spec;
  Limits limits;
  std::vector<ClaimIn> all;
  std::vector<ClaimIn> shown;
  std::vector<std::size_t> place;  // of each that is shown, in `all`
  LeftOut left_out;
};

Crowd make_crowd(std::mt19937_64& random) {
  const auto below = [&random](std::size_t bound) { return static_cast<std::size_t>(random() % bound); };
  Crowd sample;
  sample.spec.permits = static_cast<std::int32_t>(below(12));
  if (below(10) == 0) sample.spec.order.priority_aging = 10;
  sample.limits.max_grants = below(2) == 0 ? 128 : below(4);
  const auto first = 1 + below(6);
  for (std::size_t i = below(24); i > 0; --i)
    sample.all.push_back({below(3) == 0, below(4) == 0 ? static_cast<std::int64_t>(below(14)) : 1, below(12) == 0});
  bool cut = false;
  for (std::size_t i = 0; i < sample.all.size(); ++i) {
    const ClaimIn& claim = sample.all[i];
    if (claim.holds) {
      sample.left_out.units += order::units_of(claim);
    } else if (sample.shown.size() < first || below(4) == 0) {
      sample.shown.push_back(claim);
      sample.place.push_back(i);
    } else {
      if (!std::exchange(cut, true)) sample.left_out.from = sample.shown.size();
      ++sample.left_out.waiting;
    }
  }
  return sample;
}

TEST(SemaphoreFirstClaims, are_decided_as_if_all_claims_were_seen_or_more_are_asked_for) {
  std::mt19937_64 random(7);
  int enough = 0;
  int granted = 0;
  for (int round = 0; round < 20'000; ++round) {
    SCOPED_TRACE("round " + std::to_string(round));
    const Crowd sample = make_crowd(random);
    const auto decision = decide(sample.spec, sample.shown, sample.limits, 100, sample.left_out);
    if (decision.needs_more) {
      ASSERT_GT(sample.left_out.waiting, 0);
      continue;
    }
    const auto expected = decide(sample.spec, sample.all, sample.limits, 100);
    std::vector<std::size_t> grants;
    for (const std::size_t index : decision.grants) grants.push_back(sample.place[index]);
    ASSERT_EQ(grants, expected.grants);
    ASSERT_EQ(decision.status, expected.status);
    for (const Wait& wait : decision.waits) {
      const auto same = std::ranges::find(expected.waits, sample.place[wait.claim], &Wait::claim);
      ASSERT_NE(same, expected.waits.end());
      ASSERT_EQ(wait.reason, same->reason);
      ASSERT_EQ(wait.message, same->message);
    }
    if (sample.left_out.waiting == 0) continue;
    ++enough;
    if (!grants.empty()) ++granted;
  }
  EXPECT_GT(enough, 2'000) << "else the samples prove nothing";
  EXPECT_GT(granted, 200);
}

}  // namespace
}  // namespace konductor::semaphore

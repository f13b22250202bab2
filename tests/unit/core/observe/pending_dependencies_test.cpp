#include "core/observe/pending_dependencies.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <vector>

namespace konductor::core {
namespace {

using namespace kube;

using std::chrono::seconds;
using Next = PendingDependencies::Next;

struct Decision {
  bool asked, unanswered;
  seconds at;
  Next next;
};

void expect_each(const std::vector<Decision>& decisions) {
  PendingDependencies needs;
  for (const Decision& one : decisions) {
    EXPECT_EQ(needs.after_decision(one.asked, one.unanswered, MonoTime{seconds{100} + one.at}), one.next)
        << "at " << one.at.count() << " s";
  }
}

TEST(PendingDependencies, hold_a_decision_until_they_are_known) {
  expect_each({{false, false, seconds{0}, Next::carry_out}});
  expect_each({{true, false, seconds{0}, Next::decide_again}, {false, false, seconds{0}, Next::carry_out}});
  expect_each({{true, true, seconds{0}, Next::wait},
               {false, true, seconds{4}, Next::wait},
               {false, false, seconds{4}, Next::carry_out}});
}

TEST(PendingDependencies, hold_a_decision_for_five_seconds_at_most) {
  expect_each({{true, true, seconds{0}, Next::wait},
               {true, true, seconds{3}, Next::wait},
               {false, true, seconds{7}, Next::wait},
               {false, true, seconds{8}, Next::carry_out},
               {false, true, seconds{9}, Next::carry_out}});
}

TEST(PendingDependencies, hold_a_decision_that_always_asks_for_more_three_times) {
  const std::vector<Decision> round{{true, false, seconds{0}, Next::decide_again},
                                    {true, false, seconds{0}, Next::decide_again},
                                    {true, false, seconds{0}, Next::decide_again},
                                    {true, false, seconds{0}, Next::carry_out}};
  std::vector<Decision> twice = round;
  twice.append_range(round);
  expect_each(twice);
}

}  // namespace
}  // namespace konductor::core

#include "operator/primitives/hot_loop_detector.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace konductor::engine {
namespace {

using namespace kube;

using std::chrono::milliseconds;
using std::chrono::seconds;

/// Writes that follow each other, and what interrupts them.
struct Course {
  std::string name;
  int writes;
  milliseconds pause;   // between two writes
  int rests_after;      // so many writes, and then a decision changes nothing; 0: never
  int touched_after;    // so many writes, and then somebody else changes the primitive; 0: never
  int reported_at = 0;  // number of the write; 0: never
};

class EndlessChangesOf : public testing::TestWithParam<Course> {};

TEST_P(EndlessChangesOf, are_reported_once) {
  const Course& course = GetParam();
  HotLoopDetector changes;
  MonoTime now{seconds{100}};
  int version = 1;
  for (int i = 1; i <= course.writes; ++i) {
    EXPECT_EQ(changes.add(std::to_string(version), now), i == course.reported_at) << "write " << i;
    changes.on_stored(std::to_string(++version));
    if (course.rests_after > 0 && i % course.rests_after == 0) changes.end();
    if (course.touched_after > 0 && i % course.touched_after == 0) ++version;
    now += course.pause;
  }
}

INSTANTIATE_TEST_SUITE_P(Each, EndlessChangesOf,
                         testing::Values(Course{"fast", 2000, milliseconds{10}, 0, 0, 501},
                                         Course{"slow", 100, seconds{1}, 0, 0, 10},
                                         Course{"a_few_at_a_start", 9, seconds{1}, 0, 0},
                                         Course{"many_within_a_moment", 400, milliseconds{10}, 0, 0},
                                         Course{"that_come_to_rest", 500, seconds{1}, 9, 0},
                                         Course{"that_follow_others", 500, seconds{1}, 0, 9}),
                         [](const auto& of) { return of.param.name; });

}  // namespace
}  // namespace konductor::engine

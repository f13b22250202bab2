#include "core/loader/failure_backoff.hpp"

#include <gtest/gtest.h>

namespace konductor::core {
namespace {

using namespace std::chrono_literals;
using Pause = FailureBackoff::Pause;

constexpr kube::MonoTime boot{1h};

TEST(FailureBackoff, gives_a_namespace_one_attempt_for_each_pause_after_its_second_failure) {
  FailureBackoff backoff(1min, 10s);
  backoff.note_failure("noisy", boot);
  EXPECT_EQ(backoff.pause_for("noisy", boot), Pause::none);
  for (auto now = boot + 1s; now < boot + 1h; now += 1min) {
    ASSERT_EQ(backoff.pause_for("noisy", now), Pause::none);
    backoff.note_failure("noisy", now);
    ASSERT_EQ(backoff.pause_for("noisy", now + 59s), Pause::of_namespace);
    ASSERT_EQ(backoff.pause_for("quiet", now), Pause::none);
  }
}

TEST(FailureBackoff, pauses_the_plugin_briefly_if_three_namespaces_fail) {
  FailureBackoff backoff(1min, 10s);
  backoff.note_failure("a", boot);
  backoff.note_failure("b", boot);
  EXPECT_EQ(backoff.pause_for("quiet", boot), Pause::none);
  backoff.note_failure("c", boot);
  EXPECT_EQ(backoff.pause_for("quiet", boot + 9s), Pause::of_plugin);
  EXPECT_EQ(backoff.pause_for("quiet", boot + 10s), Pause::none);
}

TEST(FailureBackoff, forgets_old_failures) {
  FailureBackoff backoff(1min, 10s);
  backoff.note_failure("a", boot);
  backoff.note_failure("b", boot);
  const auto later = boot + FailureBackoff::forget_after;
  backoff.note_failure("a", later);
  backoff.note_failure("c", later);
  EXPECT_EQ(backoff.pause_for("a", later), Pause::none);
}

}  // namespace
}  // namespace konductor::core

#include "core/decision/future_state.hpp"

#include "tests/support/objects.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>

namespace konductor::core {
namespace {

using namespace kube;

/// Returns the conditions of a plan at this second, for a state of second 3600.
std::string explained_at(int second, Plan plan, bool consumes = false, const nlohmann::json& stored = {}) {
  auto kind = test::counting_widgets();
  kind.use_within = consumes ? 5'000'000 : 0;
  const nlohmann::json status = {{"stateTime", "1970-01-01T01:00:00Z"}, {"conditions", stored}};
  const auto widget = parse_primitive(std::make_shared<const nlohmann::json>(test::Widget{.status = status}.object()));
  explain_future_state(plan, kind, *widget, WallTime{std::chrono::seconds{second}});
  std::string text;
  for (const auto& one : plan.conditions)
    text += one.type + (one.status == ConditionStatus::true_ ? "=True/" : "=False/") + one.reason + " ";
  return text;
}

Plan plan_that(ConditionStatus ready, bool waits_for_a_time) {
  Plan plan;
  plan.conditions = {{"Ready", ready, "Own", "the plugin's words"}};
  if (waits_for_a_time) plan.look_again_at = 3'700'000'000;
  return plan;
}

TEST(FutureState, is_a_condition_of_a_primitive_that_needs_time) {
  constexpr auto ready = ConditionStatus::true_;
  const std::string said = "StateFromFuture=True/ClockWasAhead Ready=False/StateFromFuture ";
  EXPECT_EQ(explained_at(3594, plan_that(ready, true)), said);
  EXPECT_EQ(explained_at(0, plan_that(ready, false), true), said);
  EXPECT_EQ(explained_at(0, plan_that(ready, false)), "Ready=True/Own ");
  EXPECT_EQ(explained_at(3595, plan_that(ready, true)), "Ready=True/Own ");
  EXPECT_EQ(explained_at(0, plan_that(ConditionStatus::false_, true)),
            "Ready=False/Own StateFromFuture=True/ClockWasAhead ");
}

TEST(FutureState, is_taken_back_when_the_clock_has_caught_up) {
  const auto stored = nlohmann::json::parse(R"([{"type": "StateFromFuture", "status": "True"}])");
  EXPECT_EQ(explained_at(3600, plan_that(ConditionStatus::true_, true), false, stored),
            "Ready=True/Own StateFromFuture=False/TimePasses ");
}

}  // namespace
}  // namespace konductor::core

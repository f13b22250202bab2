// The API server's clock jumps while the operator's monotonic clock continues.
#include "tests/support/kind_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::test {
namespace {

using nlohmann::json;
using namespace std::chrono_literals;
using testing::HasSubstr;

constexpr kube::WallTime opens_at{10h};
constexpr kube::WallTime closes_at{20h};

core::KindDeclaration open_once() {
  auto kind = widgets();
  kind.decide = [](const core::Observation& seen) -> Result<core::Plan> {
    const kube::WallTime now{kube::Duration{seen.now}};
    core::Plan plan;
    plan.status = json{{"open", opens_at <= now && now < closes_at}}.dump();
    if (now < closes_at) plan.look_again_at = (now < opens_at ? opens_at : closes_at).time_since_epoch().count();
    return plan;
  };
  return kind;
}

/// A widget whose writes are all stored.
struct Scene {
  Scene(core::KindDeclaration kind, kube::WallTime start, const std::vector<json>& tickets = {},
        engine::KindSettings settings = {})
      : bench(std::move(kind), std::move(settings)) {
    bench.now.server = start;
    bench.start({.widgets = {widget}, .tickets = tickets});
    run_for(5s);
  }

  void run_for(kube::Duration time) {
    const auto end = bench.now.mono + time;
    while (bench.now.mono < end)
      for (const auto& out : bench.work_within(end - bench.now.mono)) {
        ASSERT_EQ(about(out), "PATCH widgets/w/status");
        widget = bench.store(out, widget, ++rv);
      }
  }

  /// Returns whether the machine asks for a round.
  bool jump(kube::Duration by) {
    bench.now.server += by;
    return bench.machine.on_time(bench.now);
  }

  [[nodiscard]] bool is_open() const { return widget["status"].value("open", false); }

  KindBench bench;
  json widget = Widget{.status = ledger(9, "100")}.object();
  std::uint64_t rv = 120;
};

TEST(KindMachineClock, decides_again_after_a_jump_in_either_direction) {
  Scene scene(open_once(), opens_at - 1h);
  ASSERT_FALSE(scene.is_open());
  for (const auto& [by, is_open] : {std::pair(2h, true), std::pair(-2h, false)}) {
    EXPECT_TRUE(scene.jump(by));
    scene.run_for(5s);
    EXPECT_EQ(scene.is_open(), is_open) << by.count();
  }
  EXPECT_THAT(scene.bench.machine.take_log().at(0).text, HasSubstr("clock has jumped to 1970-01-01T11:00:05Z"));
}

TEST(KindMachineClock, sets_the_timer_again_if_a_round_is_first_to_see_the_jump) {
  Scene scene(open_once(), opens_at - 1h);
  scene.bench.now.server = opens_at - 1min;
  scene.run_for(59s);
  EXPECT_FALSE(scene.is_open());
  scene.run_for(2s);
  EXPECT_TRUE(scene.is_open());
}

TEST(KindMachineClock, ignores_jitter_but_adds_up_small_steps) {
  Scene scene(open_once(), opens_at - 1h);
  const auto decisions = scene.bench.machine.counters().decisions;
  for (const auto by : {900ms, -1800ms, 1800ms, -900ms}) {
    EXPECT_FALSE(scene.jump(by));
    scene.run_for(5s);
  }
  EXPECT_EQ(scene.bench.machine.counters().decisions, decisions);
  EXPECT_FALSE(scene.jump(700ms));
  EXPECT_TRUE(scene.jump(700ms));
  EXPECT_FALSE(scene.jump(700ms)) << "it counts from the last jump";
}

TEST(KindMachineClock, decides_without_a_timer_only_if_the_kind_closes) {
  for (const bool closes : {false, true}) {
    auto kind = open_once();
    kind.closes = closes;
    Scene scene(kind, closes_at + 1h);
    EXPECT_EQ(scene.jump(-2h), closes);
    scene.run_for(5s);
    EXPECT_EQ(scene.is_open(), closes);
  }
}

TEST(KindMachineClock, keeps_the_length_of_a_ttl) {
  for (const auto by : {2h, -2h}) {
    Scene scene(open_once(), opens_at + 5h, {Ticket{.ttl = "10m", .status = granted(9, 1, "10m")}.object()});
    ASSERT_TRUE(scene.jump(by));
    EXPECT_EQ(news(scene.bench.only_after(10min - 5s)), "a Expired TTLExpired");
  }
}

TEST(KindMachineClock, keeps_the_length_of_withholding_and_corrects_its_message) {
  engine::KindSettings settings;
  settings.withhold_grants = 1min;
  Scene scene(widgets(), kube::WallTime{1h}, {}, settings);
  ASSERT_TRUE(scene.jump(2h));
  scene.run_for(50s);
  EXPECT_TRUE(scene.bench.machine.counters().withholds_grants);
  EXPECT_THAT(scene.widget["status"]["conditions"].dump(), HasSubstr("before 1970-01-01T03:01:00Z"));
}

}  // namespace
}  // namespace konductor::test

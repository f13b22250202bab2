// Plugins that were built with the headers of a release load and decide in this host.
#include "core/loader/plugin_library.hpp"

#include <gtest/gtest.h>

#include <array>
#include <filesystem>
#include <string>

namespace konductor::core {
namespace {

// Its one peg goes to the first of two claims.
void expect_released_plugin_serves(const std::string& version) {
  SCOPED_TRACE(version);
  const std::filesystem::path directory = std::filesystem::path(RELEASED_PLUGINS) / version;
  const auto plugin = load_plugin(directory / "minimal.so", {directory, true}, [] { return kube::MonoTime{}; });
  ASSERT_TRUE(plugin) << plugin.error().detail;
  const core::KindDeclaration& kind = plugin->declaration.kinds.at(0);
  EXPECT_EQ(kind.full_name(), "hook.sync.konductor.io");

  const std::array<core::ClaimFacts, 2> claims{};
  core::Observation observation;
  observation.spec = R"({"pegs":1})";
  observation.state = "{}";
  observation.max_grants = 8;
  observation.claims = claims;
  const auto plan = kind.decide(observation);
  ASSERT_TRUE(plan) << plan.error().detail;
  ASSERT_EQ(plan->verdicts.size(), 1U);
  EXPECT_EQ(plan->verdicts[0].claim, 0U);
  EXPECT_EQ(plan->verdicts[0].kind, core::VerdictKind::grant);
  EXPECT_EQ(plan->verdicts[0].given, "");
  EXPECT_EQ(plan->status, R"({"used": 1})");
}

TEST(ReleasedAbi, plugin_of_each_released_minor_loads_and_grants) {
  for (const char* version : {"1.3", "1.4", "1.5", "1.6"}) expect_released_plugin_serves(version);
}

}  // namespace
}  // namespace konductor::core

#include "core/decision/running_pods.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <utility>
#include <vector>

namespace konductor::core {
namespace {

TEST(RunningPods, are_shown_by_every_list_that_does_not_prove_the_opposite) {
  const std::vector<std::pair<const char*, bool>> cases = {
      {R"({"items": []})", false},
      {R"({"items": null})", false},
      {R"({"items": [{}]})", true},
      {R"({"items": [], "metadata": {"continue": "more"}})", true},
      {R"({})", true},
  };
  for (const auto& [list, shown] : cases) EXPECT_EQ(shows_running_pod(nlohmann::json::parse(list)), shown) << list;
}

}  // namespace
}  // namespace konductor::core

#include "core/manifests/guards.hpp"

#include "core/model/intent.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace konductor::core {
namespace {

using nlohmann::json;
using ::testing::HasSubstr;

TEST(MandatoryGuards, refuse_waiting_since_in_every_namespace) {
  const auto guards = mandatory_guards();
  ASSERT_EQ(guards.size(), 2U);
  for (const char* part : {"matchConditions", "variables", "validations"})
    EXPECT_THAT(guards.front()["spec"][part].dump(), HasSubstr(waiting_since_annotation)) << part;
  EXPECT_EQ(guards.back()["spec"]["validationActions"], json::array({"Deny"}));
  EXPECT_FALSE(guards.back()["spec"].contains("matchResources"));
}

}  // namespace
}  // namespace konductor::core

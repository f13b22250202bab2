#include "graph_world.hpp"
#include "kondctl/why/advice/findings.hpp"
#include "tests/unit/kondctl/table_time.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::kondctl::test {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

/// pod/slow of job/export has outlived its ticket, and pod/next holds the widget. Returns the widget.
json& outlive_ticket(GraphWorld& world) {
  world.job("export");
  world.pod("slow", "export");
  world.pod("next");
  world.holds("pod/slow", "db")["status"].update(
      json::parse(R"({"phase": "Expired", "conditions": [{"type": "Granted", "reason": "TTLExpired"}]})"));
  world.holds("pod/next", "db");
  json& object = world.widget("db", 1);
  object["status"]["conditions"] =
      json::parse(R"([{"type": "HolderExpired", "status": "True", "message": "pod team/slow is still running"}])");
  return object;
}

TEST(ExpiredHolders, are_named_with_the_fix_in_each_answer_that_they_concern) {
  GraphWorld world;
  outlive_ticket(world);
  for (const char* asked : {"", "widget/db", "pod/slow", "job/export"})
    EXPECT_THAT(world.why(asked), AllOf(HasSubstr("Widget db: pod team/slow is still running."),
                                        HasSubstr(R"(db -n team --type merge -p '{"spec":{"lifetime":"Pod"}}')"),
                                        HasSubstr("kubectl delete pod slow -n team")));
  world.pod("unrelated");
  EXPECT_THAT(world.why("pod/unrelated"), Not(HasSubstr("slow")));
  const auto alerts = alerts_of(world.graph(), now);
  ASSERT_FALSE(alerts.empty());
  EXPECT_EQ(alerts.back().cause.reason, "HolderExpired");
}

TEST(ExpiredHolders, do_not_hide_why_others_wait) {
  GraphWorld world;
  outlive_ticket(world);
  world.pod("third");
  world.waits("pod/third", "db");
  EXPECT_THAT(world.reasons("pod/third"), ElementsAre("InUse", "HolderExpired"));
  EXPECT_THAT(world.why(""), Not(HasSubstr("delays")));
}

TEST(ExpiredHolders, follow_from_claims_only_if_the_primitive_is_hidden) {
  GraphWorld world;
  outlive_ticket(world)["status"].erase("conditions");
  EXPECT_THAT(world.why(""), HasSubstr("has found no root cause"));
  world.forbid("widgets");
  EXPECT_THAT(world.why(""), AllOf(HasSubstr("pod team/slow is still running, but its ticket has expired"),
                                   HasSubstr("--lifetime pod")));
}

}  // namespace
}  // namespace konductor::kondctl::test

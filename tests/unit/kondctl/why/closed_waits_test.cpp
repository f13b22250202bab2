// It is 10:30 on 15 January 2024.
#include "core/model/intent.hpp"
#include "gated_world.hpp"
#include "graph_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using Strings = std::vector<std::string>;

TEST(SeveralClosingPrimitives, are_a_normal_wait_only_if_they_overlap) {
  struct Case {
    int from;  // of the shop b; the shop a is open from 20:00 to 23:00
    int to;
    json more;
    Strings reasons;
    const char* words;
  };
  const Strings normal = {"InProgress", "InProgress", "CommonOpening"};
  const std::vector<Case> cases = {
      {22, 24, {}, normal, "the case at 2024-01-15T22:00:00Z (in 11h"},
      {9, 21, {}, {"InProgress", "CommonOpening"}, "the case at 2024-01-15T20:00:00Z"},
      {0, 1, {{"period", 25}}, normal, "the case at 2024-01-2"},
      {23, 24, {}, {"NoCommonOpening"}, "does not happen before 2025-"},
      {9, 20, {}, {"NoCommonOpening"}, "does not happen before 2025-"},
      {9, 21, {{"hoursLeft", 2}}, {"NoCommonOpening"}, "before 2024-01-15T20:00:00Z, and shop b stays closed"},
      {0, 0, {}, {"InProgress", "InProgress", "CommonOpeningUnknown"}, "shop b does not open by itself"},
      {22, 24, {{"silent", true}}, {"PluginFailed"}, "the plugin does not say when shop b is open"},
  };
  for (const auto& [from, to, more, reasons, words] : cases) {
    GraphWorld world;
    world.shop("a", 20, 23);
    json& second = world.shop("b", from, to);
    if (!more.is_null()) second["spec"].update(more);
    world.job("backup", "shop/a, shop/b");
    EXPECT_EQ(world.reasons("job/backup"), reasons) << words;
    EXPECT_THAT(world.why("job/backup"), HasSubstr(words));
    EXPECT_THAT(world.why(""), HasSubstr(reasons.size() == 1 ? "1 root cause" : "no root cause")) << words;
  }
}

TEST(SeveralClosingPrimitives, are_searched_less_far_after_three_searches_have_failed) {
  GraphWorld world;
  world.shop("a", 20, 23);
  for (const std::string name : {"b", "c", "d", "e"}) {
    world.shop(name, 1, 2);
    for (const char* job : {"-1", "-2"}) world.job(name + job, "shop/a, shop/" + name);
  }
  EXPECT_THAT(world.why("job/d-2"), HasSubstr("does not happen before 2025-02-"));
  EXPECT_THAT(world.why("job/e-1"), HasSubstr("does not happen before 2024-02-"));
}

TEST(SeveralClosingPrimitives, get_no_forecast_beside_another_problem_or_for_a_single_one) {
  GraphWorld world;
  world.shop("a", 20, 23);
  world.widget("db", 1);
  world.job("single", "shop/a, widget/db");
  world.job("misspelled", "shop/a, shop/c");
  EXPECT_THAT(world.reasons("job/single"), ElementsAre("InProgress"));
  EXPECT_THAT(world.reasons("job/misspelled"), ElementsAre("NotFound"));
}

TEST(SeveralClosingPrimitives, of_a_command_are_known_only_from_its_pod) {
  GraphWorld world;
  world.shop("a", 20, 23);
  world.shop("b", 9, 20);
  world.visits("alone", "a");
  for (const char* who : {"script", "pod/p", "pod/typo"})
    world.visits(who, "a")["metadata"]["annotations"][core::intent_annotation] = "reserve";
  for (const auto& [name, other] : {std::pair("p", "--with=shop/b"), std::pair("typo", "--with=shop/c")}) {
    json& pod = world.pod(name);
    const json command = {"kondctl", "shop", "run", "a", other, "--wait", "--", "true"};
    pod["spec"]["containers"] = {{{"name", "c"}, {"command", command}}};
    pod["status"]["containerStatuses"] = R"([{"name": "c", "state": {"running": {}}}])"_json;
  }
  EXPECT_THAT(world.reasons("holder/alone"), ElementsAre("InProgress"));
  EXPECT_THAT(world.reasons("holder/script"), ElementsAre("InProgress", "CommonOpeningUnknown"));
  EXPECT_THAT(world.reasons("pod/p"), ElementsAre("NoCommonOpening"));
  EXPECT_THAT(world.why("pod/typo"), HasSubstr("open at the same time, but shop c does not exist"));
}

TEST(JobThatIsSuspendedWhileItRuns, waits_for_its_pods_before_it_waits_for_the_opening) {
  GraphWorld world;
  world.shop("a", 20, 23);
  world.widget("db", 1);
  json& job = world.job("backup", "shop/a, widget/db");
  job["metadata"]["annotations"].erase(jobs::waiting_annotation);
  job["metadata"]["annotations"][jobs::started_annotation] = world.holds("job/backup", "db")["metadata"]["uid"];
  world.waits("next", "db");
  EXPECT_EQ(world.why("job/backup"), "job/backup is suspended and waits for its Pods to end, and holds widget db\n");
  EXPECT_THAT(world.reasons("holder/next"), ElementsAre("InUse"));
  EXPECT_THAT(world.why("holder/next"), HasSubstr("keeps its claims until its Pods are gone"));
}

json& waiting_pod(GraphWorld& world, const std::string& name, const Strings& gates = {"shop.sync.konductor.io/a"}) {
  json& pod = gated(world.pod(name), gates);
  annotate(pod, {{"waiting", "Waiting: it is closed"}});
  return pod;
}

TEST(ReplicasOfAClosedPrimitive, are_one_root_cause_with_a_time_and_a_fix) {
  GraphWorld world;
  world.shop("a", 20, 23);
  world.deployment("web", 3)["status"]["replicas"] = 3;
  for (const char* name : {"web-1", "web-2"}) replica(waiting_pod(world, name));
  for (const char* asked : {"", "deployment/web", "pod/web-2", "shop/a"})
    EXPECT_THAT(world.why(asked),
                AllOf(HasSubstr("Replicas of deployment/web are missing until 2024-01-15T20:00:00Z (in 9h"),
                      HasSubstr("because 2 of its Pods wait at a scheduling gate for shop a."),
                      HasSubstr("kubectl edit deployment web -n team"), HasSubstr("`kondctl shop run`"),
                      Not(HasSubstr("kubectl delete"))));
  EXPECT_THAT(world.why(""), HasSubstr("1 root cause\n"));
  EXPECT_THAT(world.reasons("deployment/web"), ElementsAre("ReplicasMissing"));
}

TEST(ReplicasOfAClosedPrimitive, are_not_missing_if_only_the_surge_of_a_rollout_waits) {
  GraphWorld world;
  world.shop("a", 0, 0);
  world.deployment("web", 3);
  replica(waiting_pod(world, "web-4"));
  EXPECT_THAT(world.why(""), HasSubstr("The rollout of deployment/web stands still until shop a opens, because 1 of"));
}

TEST(ReplicasOfAClosedPrimitive, are_those_of_each_controller_that_keeps_pods_running) {
  for (const std::string kind : {"StatefulSet", "DaemonSet", "ReplicaSet", "Job"}) {
    GraphWorld world;
    world.shop("a", 20, 23);
    world.shop("b", 22, 24);
    json& pod = waiting_pod(world, "db-0", {"shop.sync.konductor.io/a", "shop.sync.konductor.io/b"});
    pod["metadata"]["ownerReferences"] = {
        {{"apiVersion", "apps/v1"}, {"kind", kind}, {"name", "db"}, {"uid", "u"}, {"controller", true}}};
    const auto is_reported =
        AllOf(HasSubstr("/db are missing until 2024-01-15T22:00:00Z"), HasSubstr("kubectl delete pod db-0 -n team"));
    EXPECT_EQ(testing::Value(world.why("pod/db-0"), is_reported), kind != "Job") << world.why("pod/db-0");
  }
}

}  // namespace
}  // namespace konductor::kondctl::test

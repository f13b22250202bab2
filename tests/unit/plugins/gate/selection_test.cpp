#include "world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

/// Conditions on all objects that have some labels.
namespace konductor::gate_test::selection {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;

/// `state` is a phase of a Pod or an end of a Job, or Ready or Terminating.
json member(const std::string& name, const std::string& state) {
  json object = {{"metadata", {{"name", name}}}, {"status", {{"phase", state}}}};
  const bool is_ready = state == "Ready" || state == "Terminating";
  if (is_ready) object["status"]["phase"] = "Running";
  if (state == "Terminating") object["metadata"]["deletionTimestamp"] = "2023-11-14T22:13:21Z";
  object["status"]["conditions"].push_back({{"type", is_ready ? "Ready" : state}, {"status", "True"}});
  return object;
}

World selecting(const std::string& condition, int count = 0) {
  World world = waiting_for(condition, {{"selector", "app=x"}});
  if (count > 0) world.spec["count"] = count;
  return world;
}

TEST(GateSelection, has_this_verdict) {
  struct Row {
    const char* condition;
    int count;
    std::vector<std::string> states;
    const char* phase;
    const char* words;
  };
  const Row rows[] = {
      {"pod:Ready", 0, {"Ready", "Failed", "Succeeded", "Terminating"}, "Open", "Ready is True"},
      {"pod=Running", 0, {"Ready", "Failed"}, "Open", "Running"},
      {"pod", 0, {"Ready", "Pending", "Pending"}, "Waiting", "pod m1: Ready is not True"},
      {"pod:Ready", 0, {"Failed", "Terminating"}, "Waiting", "each pod app=x has finished or is terminating"},
      {"pod:Ready", 0, {}, "Waiting", "there is no pod app=x"},
      {"pod:Ready", 2, {"Ready", "Pending", "Ready"}, "Open", "2 of 2"},
      {"pod:Ready", 2, {"Ready"}, "Waiting", "1 of 2"},
      {"pod:Ready", 2, {"Ready", "Terminating"}, "Waiting", "1 of 2"},
      {"pod=Succeeded", 0, {"Succeeded", "Ready"}, "Waiting", "is not Succeeded"},
      {"pod=Succeeded", 0, {"Succeeded", "Failed"}, "Failed", "pod m1 has failed"},
      {"pod=Deleted", 0, {"Terminating"}, "Waiting", "is being deleted"},
      {"pod=Deleted", 0, {"Failed"}, "Waiting", "still exists"},
      {"pod=Deleted", 0, {}, "Open", "there is no pod app=x"},
      {"job", 0, {"Complete", "Active"}, "Waiting", "Job m1: 0 of 1"},
      {"job", 0, {"Complete", "Active", "Failed"}, "Failed", "Job m2 failed"},
      {"job=Finished", 0, {"Complete", "Failed"}, "Open", "2 of 2"},
      {"job", 2, {"Complete", "Active", "Failed"}, "Waiting", "1 of 2 meet the condition; Job m2 failed"},
      {"job", 2, {"Complete", "Failed", "Failed"}, "Failed", "Job m1 failed"},
      {"job", 2, {"Failed"}, "Waiting", "0 of 2"}};
  for (const Row& row : rows) {
    SCOPED_TRACE(std::string(row.condition) + " of " + json(row.states).dump());
    World world = selecting(row.condition, row.count);
    const std::string key = row.condition[0] == 'j' ? "jobs/app=x" : "pod/app=x";
    for (const std::string& state : row.states) {
      auto& members = world.objects[key];
      members.push_back(whole(member("m" + std::to_string(members.size()), state)));
    }
    const Shown shown = decide(world);
    EXPECT_EQ(shown.phase(), row.phase);
    EXPECT_THAT(shown.status["results"][0].value("message", ""), HasSubstr(row.words));
  }
}

TEST(GateSelection, applies_to_each_condition_without_a_name) {
  World world = selecting("pod:Ready");
  for (const char* more : {"job/a", "job"}) world.spec["conditions"].push_back({{"for", more}});
  EXPECT_THAT(decide(world).needs, ElementsAre("pod/app=x", "jobs/a", "jobs/app=x"));
}

TEST(GateSelection, waits_for_the_retry_that_a_controller_may_create) {
  World world = selecting("pod=Succeeded", 1);
  json failed = member("first", "Failed");
  failed["metadata"]["ownerReferences"].push_back({{"kind", "Job"}, {"controller", true}});
  world.objects["pod/app=x"] = {whole(failed)};
  EXPECT_EQ(decide(world).phase(), "Waiting");
}

TEST(GateSelection, counts_each_deleted_job_once) {
  World world = selecting("job", 3);
  const auto next = [&](std::vector<Object> objects) {
    world.objects["jobs/app=x"] = std::move(objects);
    return decide(world).message();
  };
  EXPECT_THAT(next({whole(member("a", "Complete"))}), HasSubstr("1 of 3"));
  EXPECT_THAT(next({whole(member("a", "Complete"), KONDUCTOR_DELETED)}), HasSubstr("1 of 3"));
  EXPECT_THAT(next({whole(member("b", "Complete"), KONDUCTOR_DELETED), whole(member("b", "Complete"))}),
              HasSubstr("2 of 3"));
  EXPECT_THAT(next({whole(member("c", "Active"), KONDUCTOR_DELETED)}), HasSubstr("2 of 3"));
  world.objects["jobs/app=x"] = {whole(member("d", "Complete"))};
  EXPECT_EQ(decide(world).phase(), "Open");
}

TEST(GateSelection, a_remembered_job_does_not_stand_for_a_new_one) {
  World world = selecting("job");
  world.spec["conditions"].push_back({{"for", "job/other"}});
  world.objects["jobs/app=x"] = {whole(member("a", "Complete"))};
  EXPECT_EQ(decide(world).status["met"], "1/2");
  world.objects.clear();
  EXPECT_EQ(decide(world).status["met"], "1/2");
  world.objects["jobs/app=x"] = {whole(member("b", "Active"))};
  EXPECT_EQ(decide(world).status["met"], "0/2");
}

TEST(GateSelection, remembers_no_more_than_a_host_takes) {
  World world = selecting("job", 1000);
  for (int i = 0; i < 7; ++i)
    world.spec["conditions"].push_back(
        {{"object", {{"kind", "Job"}, {"selector", "app=x"}, {"count", 993 + i}}}, {"state", "Ready"}});
  for (int i = 0; i < 900; ++i)
    world.objects["jobs/app=x"].push_back(whole(member("long-uid-" + std::to_string(i), "Complete")));
  world.objects["Job/app=x"] = world.objects["jobs/app=x"];
  EXPECT_EQ(decide(world).phase(), "Waiting");
  EXPECT_GT(world.state.size(), 10'000U);
  EXPECT_LT(world.state.size(), 16'000U);
}

}  // namespace
}  // namespace konductor::gate_test::selection

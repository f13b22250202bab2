#include "graph_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fmt/format.h>
#include <random>
#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

/// job/next waits for what job/holder holds. Returns the Job of the holder.
json& one_behind_a_job(GraphWorld& world) {
  world.widget("db", 1);
  world.holds("job/holder", "db");
  world.job("next", "widget/db");
  world.waits("job/next", "db");
  return world.job("holder");
}

json& failed(json& job) {
  job["status"]["conditions"] = {{{"type", "Failed"}, {"status", "True"}}};
  return job;
}

TEST(Cures, say_if_a_holder_is_not_seen_to_work) {
  struct Case {
    std::string policy, second, end;  // of the Pod; the name of its second container; how its first one has ended
    std::string reason, words;
  };
  const Case cases[] = {
      {"Never", "istio-proxy", "", "InUse", "when a holder ends.\n"},
      {"Never", "istio-proxy", R"({"exitCode": 0})", "SidecarRunning", "the sidecar istio-proxy is still running"},
      {"Never", "injected", R"({"exitCode": 1})", "SidecarRunning", "its container main has ended in pod/p"},
      {"Never", "injected", R"({"exitCode": 0, "finishedAt": "2024-01-15T10:29:55Z"})", "InUse", "may not be working"},
      {"Never", "upload", R"({"exitCode": 0})", "InUse", "may not be working: pod/p has a container that has ended"},
      {"OnFailure", "injected", R"({"exitCode": 0})", "SidecarRunning", "[ends work]"},
      {"OnFailure", "injected", R"({"exitCode": 1})", "InUse", "widget db"}};
  for (const Case& one : cases) {
    GraphWorld world;
    one_behind_a_job(world)["spec"]["template"]["spec"]["containers"] = {{{"name", "main"}}, {{"name", "upload"}}};
    json& pod = world.pod("p", "holder");
    pod["spec"]["restartPolicy"] = one.policy;
    const json running = {{"running", json::object()}};
    pod["status"]["containerStatuses"] = {
        {{"name", "main"}, {"state", one.end.empty() ? running : json{{"terminated", json::parse(one.end)}}}},
        {{"name", one.second}, {"state", running}}};
    EXPECT_EQ(world.reasons("job/next").at(0), one.reason) << one.words;
    EXPECT_THAT(world.why("job/next"), HasSubstr(one.words));
  }
}

TEST(Cures, for_the_last_of_a_long_queue_take_few_decisions) {
  constexpr std::size_t waiting = 500;
  GraphWorld world;
  world.widget("db", 1);
  world.holds("holder", "db");
  for (std::size_t i = 1; i <= waiting; ++i) world.waits(fmt::format("w{}", i), "db");
  GraphWorld::claims_decided = 0;
  EXPECT_THAT(world.why(fmt::format("holder/w{}", waiting)),
              AllOf(HasSubstr("next, raise its priority"), HasSubstr("also raise the limit to 2")));
  EXPECT_LE(GraphWorld::claims_decided / waiting, 6U);
}

TEST(Cures, name_the_lowest_limit_that_serves_a_claim) {
  for (int size = 1; size <= 6; ++size) {
    for (int ahead = 0; ahead <= 2; ++ahead) {
      GraphWorld world;
      world.widget("db", 6);
      world.holds("holder", "db", 6);
      for (int i = 0; i < ahead; ++i) world.waits(fmt::format("w{}", i), "db");
      world.waits("zeta", "db", size);
      const std::string text = world.why("holder/zeta");
      const int served_before = text.contains("raise its priority") ? 0 : ahead;
      EXPECT_THAT(text, HasSubstr(fmt::format("--replicas={}\n", 6 + served_before + size)));
    }
  }
}

TEST(Cures, quote_why_a_holder_has_no_pod) {
  GraphWorld world;
  json& job = one_behind_a_job(world);
  job["status"]["startTime"] = "2024-01-15T10:29:58Z";
  job["spec"]["template"]["spec"]["serviceAccountName"] = "gone";
  EXPECT_THAT(world.why("job/next"), AllOf(HasSubstr("may not be working: it has no Pod"), Not(HasSubstr("logs"))));
  world.refusal("other", "exceeded quota");
  EXPECT_THAT(world.reasons("job/next"), ElementsAre("InUse"));
  world.refusal("holder", "exceeded quota")["lastTimestamp"] = "2024-01-15T10:29:58Z";
  EXPECT_THAT(world.why("job/next"), AllOf(HasSubstr("has no Pod: exceeded quota"), Not(HasSubstr("serviceaccount"))));
  world.refusal("holder", R"(serviceaccount "gone" not found)")["lastTimestamp"] = "2024-01-15T10:29:59Z";
  EXPECT_THAT(world.why("job/next"), HasSubstr(": kubectl create serviceaccount gone -n team\n"));
  world.forbid("events");
  EXPECT_THAT(world.why("job/next"), AllOf(HasSubstr("it has no Pod"), Not(HasSubstr("incomplete"))));
}

TEST(Cures, name_one_root_for_failures_that_follow_from_each_other) {
  GraphWorld world;
  failed(world.job("load"));
  world.mobile("loaded", {"load"});
  failed(world.job("report", "mobile/loaded"));
  world.job("patient", "mobile/loaded");
  failed(world.job("unrelated"));
  for (const char* asked : {"job/patient", ""})
    EXPECT_THAT(world.why(asked), AllOf(HasSubstr("job/load has failed.\n  It stops job/patient and job/report.\n"),
                                        Not(HasSubstr("unrelated"))));
}

TEST(Cures, for_a_namespace_put_first_what_stops_most) {
  GraphWorld world;
  one_behind_a_job(world);
  world.pod("p", "holder");
  EXPECT_THAT(world.why(""), HasSubstr("namespace team: 1 waiting, and kondctl has found no root cause\n"));
  world.job("wrong", "gadget/x");
  for (const char* name : {"a", "b"}) world.job(name, "widget/gone");
  EXPECT_THAT(world.why(""), AllOf(HasSubstr("4 waiting, 2 root causes\n\nWidget gone does not exist"),
                                   HasSubstr("It delays job/a and job/b."), HasSubstr("job/wrong cannot start")));
}

TEST(Cures, for_a_namespace_count_the_holders_that_have_the_same_reason) {
  GraphWorld world;
  world.widget("db", 40);
  for (int i = 0; i < 40; ++i) {
    world.holds(fmt::format("pod/p{}", i), "db");
    world.pod(fmt::format("p{}", i))["status"] =
        R"({"phase": "Pending", "conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]})"_json;
  }
  world.waits("next", "db");
  EXPECT_THAT(world.why(""),
              AllOf(HasSubstr("3 root causes"), HasSubstr("(and 37 more with the reason PodNotRunning).\n"
                                                          "  It delays holder/next.\n")));
}

/// The widget serves by priority and age, strictly. This checks each cure against that rule, and not against a plugin.
TEST(Cures, each_one_works_in_seeded_queues) {
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 dice(seed);
    const auto roll = [&dice](int most) { return static_cast<int>(dice() % static_cast<unsigned>(most)) + 1; };
    GraphWorld world;
    std::vector<int> held(static_cast<std::size_t>(roll(3)));
    int used = 0;
    for (std::size_t i = 0; i < held.size(); ++i) {
      used += held[i] = roll(3);
      world.pod(fmt::format("h{}", i));
      world.holds(fmt::format("pod/h{}", i), "db", held[i]);
    }
    const int free = roll(2) - 1;
    world.widget("db", used + free);
    const int first = free + roll(2);
    const int mine = roll(2);
    world.waits("first", "db", first);
    world.waits("mine", "db", mine);
    const std::string text = world.why("holder/mine");
    const auto has = [&text](const std::string& words) { return text.contains(words); };
    SCOPED_TRACE(text);
    EXPECT_EQ(has("holder/first is ahead"), mine <= free);
    EXPECT_EQ(has("To serve holder/mine now"), mine <= free);
    if (mine > free) {
      EXPECT_TRUE(has(fmt::format("--replicas={}\n", used + mine + (has("raise its priority") ? 0 : first))));
    }
    for (std::size_t i = 0; i < held.size(); ++i)
      EXPECT_TRUE(!has(fmt::format("delete pod h{}", i)) || (mine > free && held[i] + free >= first));
  }
}

}  // namespace
}  // namespace konductor::kondctl::test

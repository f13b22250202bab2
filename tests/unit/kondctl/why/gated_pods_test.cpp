#include "gated_world.hpp"
#include "graph_world.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "jobs/workloads/pod.hpp"
#include "kondctl/why/views/top_frame.hpp"
#include "kondctl/why/views/waiting_list.hpp"
#include "tests/unit/kondctl/table_time.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using Strings = std::vector<std::string>;

json& gate_waiter(GraphWorld& world, const std::string& name, const std::string& of_job = {}) {
  world.waits("pod/" + name, "db")["metadata"]["labels"][jobs::pod_uid_label] = "uid-" + name;
  return gated(world.pod(name, of_job));
}

json& gate_holder(GraphWorld& world, const std::string& name) {
  world.holds("pod/" + name, "db")["metadata"]["labels"][jobs::pod_uid_label] = "uid-" + name;
  json& pod = world.pod(name);
  annotate(pod, {{"opened-at", "2024-01-15T10:20:00Z"}});
  return pod;
}

TEST(GatedPod, without_a_claim_is_listed_with_its_cause_and_cure) {
  struct Case {
    Strings gates;
    jobs::StringMap annotations;
    std::string reason, words;
  };
  const Case cases[] = {
      {{db_gate}, {}, "NoPodsController", "off by default"},
      {{"wigdet.sync.konductor.io/db"}, {}, "InvalidRequest", "names no kind"},
      {{"widget.konductor.io/db"}, {}, "InvalidRequest", "create the Pod again"},
      {{db_gate}, {{"size", "many"}}, "InvalidRequest", "kubectl edit pod p -n team"},
      {{db_gate, "example.com/quota"}, {}, "OtherGate", R"("$patch":"delete","name":"example.com/quota")"},
      {{db_gate, "last", "first"},
       {{"waiting", "Waiting: another controller must first remove the scheduling gate first"}},
       "OtherGate",
       "--later-gates first (in the chart: pods.laterGates)"},
      {{db_gate}, {{"waiting", "StartRefused: no security context constraint"}}, "StartRefused", "openshift.io/scc"},
      {{db_gate}, {{"stop", "true"}}, "Suspended", "annotate pod p -n team sync.konductor.io/stop-"},
      {{db_gate},
       {{"waiting", "NeedsRenewal: widget db has a TTL"}},
       "NeedsRenewal",
       "edit widgets.sync.konductor.io db"},
      {{db_gate}, {{"waiting", "Forbidden: no quota for widget db"}}, "Forbidden", "kubectl describe pod p"},
      {{"widget.sync.konductor.io/dv"}, {{"waiting", "Waiting: yes"}}, "NotFound", "Did you mean db?"},
      {{"mobile.sync.konductor.io/migrated"}, {{"waiting", "Waiting: yes"}}, "InProgress", "job/migrate is running"}};
  for (const Case& one : cases) {
    GraphWorld world;
    world.widget("db", 1);
    world.job("migrate");
    world.mobile("migrated", {"migrate"});
    annotate(gated(world.pod("p"), one.gates), one.annotations);
    EXPECT_THAT(world.reasons("pod/p"), ElementsAre(one.reason)) << one.words;
    EXPECT_THAT(world.why("pod/p"), HasSubstr(one.words));
    const Graph graph = world.graph();
    EXPECT_EQ(as_names(find_waiting(graph, {}), graph), "pod/p\n") << one.words;
  }
}

TEST(GatedPod, has_its_refused_start_quoted_from_an_event_until_it_changes_or_asks_again) {
  GraphWorld world;
  world.widget("db", 1);
  json& holder = gated(gate_holder(world, "refused"));
  gate_waiter(world, "next");
  for (const char* name : {"refused", "next"})
    world.refusal(name, "not today")["involvedObject"]["resourceVersion"] = "7";
  EXPECT_THAT(world.reasons("pod/next"), ElementsAre("StartRefused", "InUse"));
  EXPECT_THAT(world.why("pod/next"),
              AllOf(HasSubstr("pod/refused cannot start: not today"), HasSubstr("delete pod refused")));
  holder["metadata"]["resourceVersion"] = "8";
  EXPECT_THAT(world.reasons("pod/next"), ElementsAre("NoPodsController"));
}

TEST(GatedPod, is_blamed_for_a_later_gate_only_after_its_turn) {
  GraphWorld world;
  world.widget("db", 1);
  gated(gate_holder(world, "first"), {"last"})["status"]["conditions"][0]["reason"] = "SchedulingGated";
  annotate(gated(gate_waiter(world, "next"), {"last"}), {{"waiting", "Waiting: widget db: full"}});
  EXPECT_THAT(world.reasons("pod/next"), ElementsAre("PodNotRunning", "InUse"));
  EXPECT_THAT(world.why("pod/next"), AllOf(HasSubstr("pod/first has had its turn"), HasSubstr("scheduling gate last")));
}

TEST(GatedPod, of_another_controller_is_in_top_only_if_it_has_our_gate_too) {
  GraphWorld world;
  gated(world.pod("foreign"), {"example.com/quota"});
  gated(world.pod("shared"), {"example.com/quota", db_gate});
  const Graph graph = world.graph();
  EXPECT_EQ(as_names(find_waiting(graph, {}), graph), "pod/shared\n");
  EXPECT_THAT(top_frame({graph, std::nullopt, now}, {}, std::nullopt, false), Contains(HasSubstr("! pod/shared")));
}

TEST(GatedPod, waits_where_the_first_pod_with_the_same_needs_does) {
  GraphWorld world;
  world.widget("api", 5);
  world.widget("db", 1);
  world.holds("ann", "db");
  gated(gate_waiter(world, "first"), {"widget.sync.konductor.io/api"});
  annotate(gated(world.pod("second"), {db_gate, "widget.sync.konductor.io/api"}),
           {{"waiting", "Waiting: behind others"}});
  EXPECT_THAT(world.why("pod/second"), AllOf(HasSubstr("behind others"), HasSubstr("held by holder/ann")));
}

TEST(GatedPod, stands_for_its_siblings_that_wait_alike) {
  GraphWorld world;
  world.widget("db", 1);
  world.holds("ann", "db");
  world.job("work");
  for (int i = 50; i > 0; --i) {
    gate_waiter(world, "work-" + std::to_string(i), "work");
    replica(gated(world.pod("web-" + std::to_string(i)), {"widget.konductor.io/db"}));
  }
  EXPECT_THAT(world.why("job/work"), HasSubstr("job/work has started\n"
                                               "├─ pod/work-50 has waited 12m: place 1 of 50\n"
                                               "│  └─ widget db: 1 of 1 in use, held by holder/ann (4m)\n"
                                               "└─ and 49 more like pod/work-50\n\n"));
  EXPECT_THAT(world.reasons("deployment/web"), ElementsAre("InvalidRequest"));
  EXPECT_THAT(world.why("deployment/web"), HasSubstr("kubectl edit deployment web"));
  gated(world.pod("odd", "work"), {db_gate, "example.com/quota"});
  EXPECT_THAT(world.reasons("job/work"), ElementsAre("OtherGate"));
}

TEST(GatedPod, blames_konductor_pods_only_if_it_needs_that_program) {
  GraphWorld world;
  world.widget("db", 2);
  gate_holder(world, "runs");
  annotate(gated(gate_holder(world, "granted")), {{"waiting", "Waiting: yes"}});
  world.election("konductor-jobs", "2024-01-15T10:00:00Z");
  EXPECT_THAT(world.reasons("pod/granted"), ElementsAre("NoPodsController"));
  EXPECT_THAT(world.why("pod/granted"), HasSubstr("has not started it"));
  world.election("konductor-pods", "2024-01-15T10:00:00Z");
  EXPECT_THAT(world.why("pod/granted"), HasSubstr("No `konductor pods` leads"));
  EXPECT_THAT(world.reasons("pod/runs"), ElementsAre());
}

TEST(GatedPod, learns_why_a_holder_does_not_start) {
  struct Case {
    jobs::StringMap annotations;
    std::string status;
    Strings reasons;
  };
  const std::string no_node =
      R"({"phase": "Pending", "conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]})";
  const std::string just_now = "2024-01-15T10:29:50Z";
  const Case cases[] = {
      {{}, "{}", {"InUse"}},
      {{}, no_node, {"PodNotRunning", "InUse"}},
      {{}, R"({"phase": "Pending"})", {"PodNotRunning", "InUse"}},
      {{{"opened-at", just_now}}, R"({"phase": "Pending"})", {"InUse"}},
      {{{"until", "Ready"}}, "{}", {"HolderNotReady"}},
      {{{"until", "Ready"}}, R"({"conditions": [{"type": "Ready", "status": "True"}]})", {"InUse"}},
      {{{"until", "Ready"}, {"opened-at", just_now}}, "{}", {"InUse"}},
      {{{"until", "Ready"}, {"opened-at", just_now}}, no_node, {"PodNotRunning", "HolderNotReady", "InUse"}},
      {{{"until", "Ready"}, {"ready-timeout", "1h"}}, "{}", {"InUse"}}};
  for (const Case& one : cases) {
    GraphWorld world;
    world.widget("db", 1);
    json& holder = gate_holder(world, "slow");
    annotate(holder, one.annotations);
    holder["status"].merge_patch(json::parse(one.status));
    gate_waiter(world, "next");
    EXPECT_EQ(world.reasons("pod/next"), one.reasons) << holder;
  }
}

TEST(GatedPod, is_in_a_deadlock_if_its_job_holds_what_it_waits_for) {
  GraphWorld world;
  world.widget("db", 1);
  world.job("work");
  world.holds("job/work", "db");
  for (const char* name : {"a", "b"}) gate_waiter(world, name, "work");
  EXPECT_THAT(world.why("pod/b"),
              AllOf(HasSubstr("Deadlock: job/work runs pod/a, which waits for widget db, which is held by job/work.\n"),
                    HasSubstr("Keep only one of the two")));
}

TEST(GatedPod, is_in_a_deadlock_if_its_process_waits_for_what_its_gate_holds) {
  GraphWorld world;
  world.widget("db", 1);
  json& pod = gate_holder(world, "p");
  world.waits("pod/p", "db");
  EXPECT_THAT(world.why("pod/p"), AllOf(HasSubstr("Deadlock"), HasSubstr("a process in it asks again")));
  annotate(pod, {{"until", "Ready"}, {"ready-timeout", "1h"}});
  EXPECT_THAT(world.reasons("pod/p"), testing::Not(Contains("Deadlock")));
}

TEST(GatedPod, is_named_if_it_runs_without_its_claim) {
  GraphWorld world;
  world.widget("db", 1);
  annotate(gate_holder(world, "holds"), {{"started", "a,held-a"}});
  annotate(world.pod("lost"), {{"opened-at", "2024-01-15T10:20:00Z"}, {"started", "b,held-b"}});
  json& skipped = gate_waiter(world, "skipped");
  skipped["spec"].erase("schedulingGates");
  skipped["status"] = {{"phase", "Running"}};
  EXPECT_THAT(world.reasons("pod/holds"), ElementsAre());
  for (const char* name : {"pod/lost", "pod/skipped"})
    EXPECT_THAT(world.reasons(name), ElementsAre("RunsWithoutClaim")) << name;
}

TEST(GatedPod, learns_that_no_holder_ends_by_itself) {
  GraphWorld world;
  world.widget("db", 1);
  replica(gate_holder(world, "old"))["metadata"]["ownerReferences"][0]["kind"] = "DaemonSet";
  gate_waiter(world, "new");
  EXPECT_THAT(world.reasons("pod/new"), ElementsAre("HeldByReplicas"));
  gate_holder(world, "batch");
  EXPECT_THAT(world.reasons("pod/new"), ElementsAre("InUse"));
}

TEST(GatedPod, learns_that_its_migration_gets_no_pod) {
  GraphWorld world;
  json& status = world.job("migrate")["status"] = {{"startTime", "2024-01-15T10:20:00Z"}};
  world.mobile("migrated", {"migrate"});
  annotate(gated(world.pod("p"), {"mobile.sync.konductor.io/migrated"}), {{"waiting", "Waiting: yes"}});
  EXPECT_THAT(world.reasons("pod/p"), ElementsAre("NoPod"));
  status["active"] = 1;
  EXPECT_THAT(world.reasons("pod/p"), ElementsAre("InProgress"));
}

TEST(Holder, without_pods_here_is_named_with_its_cause) {
  GraphWorld world;
  world.widget("db", 1);
  world.holds("job/first", "db");
  json& first = world.job("first");
  gate_waiter(world, "next");
  first["spec"]["parallelism"] = 0;
  EXPECT_THAT(world.why("pod/next"), HasSubstr("parallelism: 0"));
  EXPECT_THAT(world.reasons("pod/next"), ElementsAre("NoPod", "InUse"));
  for (const int parallelism : {0, 1}) {
    first["spec"] = {{"parallelism", parallelism}, {"completions", 0}};
    EXPECT_THAT(world.reasons("pod/next"), ElementsAre("InUse")) << parallelism;
  }
  first["spec"] = {{"managedBy", "example.com/far"}};
  first["status"] = {{"active", 1}, {"ready", 1}};
  EXPECT_THAT(world.why("pod/next"), testing::Not(HasSubstr("no Pod")));
  first["spec"]["suspend"] = true;
  EXPECT_THAT(world.why("pod/next"), HasSubstr("example.com/far (spec.managedBy) reports that its Pods have ended"));
}

TEST(PriorityClass, is_named_unless_all_have_it_or_the_work_has_a_priority) {
  GraphWorld world;
  world.widget("db", 1);
  gate_holder(world, "old");
  json& pod = gate_waiter(world, "urgent");
  pod["spec"]["priorityClassName"] = "high";
  world.waits("job/load", "db");
  json& of_job = world.job("load", "widget/db")["spec"]["template"]["spec"];
  EXPECT_THAT(world.why("pod/urgent"),
              AllOf(HasSubstr("PriorityClass high, which does not order the queue of widget db"),
                    HasSubstr("the annotation sync.konductor.io/priority")));
  EXPECT_THAT(world.why(""), HasSubstr("has found no root cause"));
  EXPECT_THAT(world.reasons("job/load"), ElementsAre("InUse"));
  of_job["priorityClassName"] = "high";
  EXPECT_THAT(world.reasons("pod/urgent"), ElementsAre("InUse"));
  of_job["priorityClassName"] = "low";
  EXPECT_THAT(world.reasons("job/load"), ElementsAre("InUse", "PriorityClassIgnored"));
  annotate(pod, {{"priority", "5"}});
  EXPECT_THAT(world.reasons("pod/urgent"), ElementsAre("InUse"));
}

TEST(Rollout, is_in_a_deadlock_only_if_no_old_pod_ends_and_no_new_one_starts) {
  struct Case {
    int replicas, holders, limit;
    std::string cure;                                     // empty: no deadlock
    std::string of_deployment = "{}", of_old_pod = "{}";  // merge patches
  };
  const Case cases[] = {{3, 3, 3, R"("maxUnavailable":1)"},
                        {3, 3, 3, "until: Ready"},
                        {5, 3, 3, "Recreate"},
                        {2, 1, 1, "Recreate"},
                        {4, 4, 4, ""},
                        {3, 3, 4, ""},
                        {3, 3, 0, ""},
                        {3, 3, 3, "", R"({"spec": {"strategy": {"rollingUpdate": {"maxUnavailable": 1}}}})"},
                        {3, 3, 3, "", R"({"spec": {"strategy": {"rollingUpdate": {"maxSurge": 0}}}})"},
                        {3, 3, 3, "", R"({"spec": {"strategy": {"type": "Recreate"}}})"},
                        {3, 3, 3, "", R"({"spec": {"paused": true}})"},
                        {3, 3, 3, "", R"({"metadata": {"generation": 2}})"},
                        {4, 3, 3, "", R"({"status": {"replicas": 4, "updatedReplicas": 4}})"},
                        {3, 3, 3, "", "{}", R"({"metadata": {"deletionTimestamp": "2024-01-15T10:30:20Z"}})"},
                        {3, 3, 3, "", "{}", R"({"metadata": {"annotations": {"sync.konductor.io/until": "Ready"}}})"},
                        {2, 3, 3, "", "{}", R"({"metadata": {"ownerReferences": null}})"}};
  for (const Case& one : cases) {
    GraphWorld world;
    world.widget("db", one.limit);
    world.deployment("web", one.replicas).merge_patch(json::parse(one.of_deployment));
    replica(gate_holder(world, "old")).merge_patch(json::parse(one.of_old_pod));
    for (int i = 1; i < one.holders; ++i) replica(gate_holder(world, "old-" + std::to_string(i)));
    replica(gate_waiter(world, "new"));
    EXPECT_EQ(world.reasons("deployment/web").at(0) == "RolloutDeadlock", !one.cure.empty()) << "case " << &one - cases;
    EXPECT_THAT(world.why("pod/new"), HasSubstr(one.cure));
  }
}

TEST(Rollout, is_in_a_deadlock_if_the_new_pod_waits_in_kondctl_for_claims_that_last_with_the_old_pods) {
  struct Case {
    int replicas;
    std::string cure;  // empty: no deadlock
    std::string of_new_pod = R"({"phase": "Pending"})", waits_since = "10:29:55", lifetime = "Pod",
                old_phase = "Running";
  };
  const std::string ready = R"({"conditions": [{"type": "Ready", "status": "True"}]})";
  const Case cases[] = {{2, R"("maxUnavailable":1)"},
                        {2, "--lifetime ttl"},
                        {3, "Recreate"},
                        {2, "maxUnavailable", "{}", "10:20:00"},
                        {2, "", "{}"},  // it may only be starting
                        {2, "", ready, "10:20:00"},
                        {2, "", R"({"phase": "Pending"})", "10:29:55", "TTL"},
                        {2, "", R"({"phase": "Pending"})", "10:29:55", "Pod", "Pending"}};
  for (const Case& one : cases) {
    GraphWorld world;
    world.widget("db", 2);
    world.deployment("web", one.replicas);
    for (const std::string name : {"old-1", "old-2"}) {
      world.holds("pod/" + name, "db")["status"]["lifetime"] = one.lifetime;
      replica(world.pod(name))["status"]["phase"] = one.old_phase;
    }
    world.waits("pod/new", "db")["metadata"]["creationTimestamp"] = "2024-01-15T" + one.waits_since + "Z";
    json& pod = replica(world.pod("new"));
    pod["spec"]["initContainers"] =
        R"([{"name": "acquire", "command": ["sh", "-c", "kondctl widget acquire db"]}])"_json;
    pod["status"].merge_patch(json::parse(one.of_new_pod));
    EXPECT_EQ(world.reasons("widget/db").at(0) == "RolloutDeadlock", !one.cure.empty()) << "case " << &one - cases;
    EXPECT_THAT(world.why("deployment/web"), HasSubstr(one.cure));
  }
}

TEST(Rollout, is_in_a_deadlock_if_only_the_replica_that_holds_is_ready) {
  GraphWorld world;
  world.widget("db", 1);
  world.deployment("web", 1);
  world.holds("pod/old", "db");
  world.waits("pod/new", "db")["metadata"]["creationTimestamp"] = "2024-01-15T10:20:00Z";
  for (const std::string name : {"old", "new"}) {
    json& pod = replica(world.pod(name));
    pod["spec"]["containers"] =
        R"([{"name": "main", "command": ["kondctl", "widget", "run", "db", "--wait", "--", "serve"]}])"_json;
    pod["status"]["containerStatuses"] = R"([{"name": "main", "state": {"running": {}}}])"_json;
    pod["status"]["conditions"] = {{{"type", "Ready"}, {"status", name == "old" ? "True" : "False"}}};
  }
  EXPECT_THAT(world.reasons("deployment/web"), ElementsAre("RolloutDeadlock"));
}

TEST(Replicas, that_have_acquired_with_the_lifetime_pod_do_not_end_by_themselves) {
  GraphWorld world;
  world.widget("db", 1);
  world.holds("pod/first", "db")["status"]["lifetime"] = "Pod";
  replica(world.pod("first"));
  world.waits("pod/second", "db");
  replica(world.pod("second"));
  EXPECT_THAT(world.reasons("pod/second"), ElementsAre("HeldByReplicas"));
}

TEST(Rollout, gets_nothing_from_a_deployment_at_rest_and_needs_the_right_to_list_deployments) {
  GraphWorld world;
  world.widget("db", 2);
  world.deployment("web", 1);
  world.deployment("api", 1)["status"]["replicas"] = 1;
  replica(gate_holder(world, "api-1"), "api");
  replica(gate_holder(world, "old"));
  replica(gate_waiter(world, "new"));
  EXPECT_THAT(world.reasons("widget/db"), ElementsAre("RolloutDeadlock"));
  world.forbid("deployments");
  EXPECT_THAT(world.why("pod/new"), HasSubstr("you may not list deployments"));
}

}  // namespace
}  // namespace konductor::kondctl::test

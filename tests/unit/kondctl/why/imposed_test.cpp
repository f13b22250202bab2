// Pods that a rule limits, and Pods whose label of Konductor limits nothing.
#include "jobs/workloads/imposed.hpp"

#include "gated_world.hpp"
#include "graph_world.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "kondctl/why/graph/snapshot.hpp"
#include "kondctl/why/views/feed.hpp"
#include "kondctl/why/views/top_frame.hpp"
#include "kondctl/why/views/waiting_list.hpp"
#include "kondctl/why/views/why_report.hpp"
#include "tests/unit/kondctl/table_time.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr const char* rule_gate = "imposed.sync.konductor.io/backups";
constexpr const char* job_label = "sync.konductor.io/widget";

json& selected(json& pod, const std::string& terms = "widget/db") {
  pod["metadata"]["annotations"][rule_gate] = terms;
  return pod;
}

json& imposed_on(json& claim, const std::string& pod) {
  claim["metadata"]["labels"][jobs::pod_uid_label] = "uid-" + pod;
  claim["metadata"]["annotations"][jobs::imposed_by_annotation] = "backups";
  claim["spec"]["lifetime"] = "Pod";
  return claim;
}

json& rule_waiter(GraphWorld& world, const std::string& name, const std::string& of_job = {}) {
  imposed_on(world.waits("pod/" + name, "db"), name);
  return gated(selected(world.pod(name, of_job)), {rule_gate});
}

json& rule_holder(GraphWorld& world, const std::string& name, const jobs::StringMap& terms = {}) {
  annotate(imposed_on(world.holds("pod/" + name, "db"), name), terms);
  json& pod = selected(world.pod(name));
  annotate(pod, {{"opened-at", "2024-01-15T10:20:00Z"}});
  return pod;
}

json& with_label(json& object, const std::string& key = job_label, const std::string& value = "db") {
  object["metadata"]["labels"][key] = value;
  return object;
}

TEST(ImposedLimit, is_named_in_all_views) {
  GraphWorld world;
  world.widget("db", 1);
  world.job("copy");
  rule_holder(world, "first");
  rule_waiter(world, "copy-1", "copy");
  for (const char* object : {"pod/copy-1", "job/copy", "widget/db"})
    EXPECT_THAT(world.why(object), AllOf(HasSubstr("pod/copy-1 (rule backups) has waited 12m"),
                                         HasSubstr("held by pod/first (4m, rule backups)"),
                                         HasSubstr("the rule backups gave it the scheduling gate imposed.sync"),
                                         HasSubstr("mutatingadmissionpolicy konductor-imposed-backups")));
  EXPECT_THAT(world.why("pod/first"), HasSubstr("pod/first holds widget db because of the rule backups"));
  EXPECT_THAT(world.why(""), AllOf(HasSubstr("has found no root cause"), HasSubstr("because of the rule backups")));

  const Graph graph = world.graph();
  const json rules = json::array({"backups"});
  for (const char* id : {"pod/team/copy-1", "pod/team/first", "job/team/copy", "widget/team/db"})
    EXPECT_EQ(as_json(why_report(graph, {graph.ids.at(id)}, now), graph)["rules"], rules) << id;
  EXPECT_EQ(as_json(find_waiting(graph, {}), graph)["items"][0]["rules"], rules);
  EXPECT_THAT(as_table(find_waiting(graph, {}), graph, now), HasSubstr("rule backups"));
  const LiveGraph live{graph, std::nullopt, now};
  EXPECT_THAT(top_frame(live, {}, std::nullopt, false), Contains(HasSubstr("rule backups")).Times(2));
  const Inventory inventory = world.inventory();
  Feed feed("test");
  feed.update(graph, Snapshot{inventory, now});
  EXPECT_THAT(feed.changes(0, live), HasSubstr(R"("traits":["rule backups"])"));
}

TEST(ImposedLimit, is_named_for_a_pod_without_a_claim) {
  struct Case {
    std::string terms;
    std::vector<std::string> gates;
    std::string reason, words;
  };
  const Case cases[] = {
      {"widget/dv", {rule_gate}, "NotFound", "pod/p (rule backups) has waited"},
      {"widget/platform/db", {rule_gate}, "Hidden", "pod/p (rule backups) has waited"},
      {"wigdet/db", {rule_gate}, "InvalidRequest", "ask the owner of the rule backups to correct it"},
      {"widget/db", {rule_gate, "wigdet.sync.konductor.io/db"}, "InvalidRequest", "Correct the Pod template"},
      {"widget/db", {rule_gate, jobs::malformed_label_gate}, "InvalidRequest", jobs::pod_gate_label}};
  for (const Case& one : cases) {
    GraphWorld world;
    world.widget("db", 1);
    annotate(replica(gated(selected(world.pod("p"), one.terms), one.gates)), {{"waiting", "Waiting: yes"}});
    for (const char* object : {"pod/p", "deployment/web"}) {
      EXPECT_THAT(world.reasons(object), ElementsAre(one.reason, "Imposed")) << one.words;
      EXPECT_THAT(world.why(object), HasSubstr(one.words));
    }
  }
}

TEST(ImposedLimit, has_the_terms_of_its_claim_and_not_those_of_the_pod) {
  struct Case {
    jobs::StringMap of_claim, of_pod;
    std::string reason, words;
  };
  const jobs::StringMap until = {{"until", "Ready"}};
  const jobs::StringMap with_timeout = {{"until", "Ready"}, {"ready-timeout", "1h"}};
  const Case cases[] = {{{}, until, "HeldByReplicas", "the rule backups to add --until Ready"},
                        {until, with_timeout, "HolderNotReady", "the rule backups to add --ready-timeout"},
                        {with_timeout, {}, "InUse", "moves when a holder is ready"}};
  for (const Case& one : cases) {
    GraphWorld world;
    world.widget("db", 1);
    annotate(replica(rule_holder(world, "first", one.of_claim)), one.of_pod);
    rule_waiter(world, "second");
    rule_waiter(world, "third")["spec"]["priorityClassName"] = "urgent";
    EXPECT_THAT(world.reasons("pod/third"), ElementsAre(one.reason, "Imposed"));
    EXPECT_THAT(world.why("pod/third"), AllOf(HasSubstr(one.words), Not(HasSubstr("annotat"))));
  }
}

TEST(ImposedLimit, is_named_in_a_stuck_rollout) {
  GraphWorld world;
  world.widget("db", 1);
  world.deployment("web", 1);
  annotate(replica(rule_holder(world, "old")), {{"until", "Ready"}});
  replica(rule_waiter(world, "new"));
  EXPECT_THAT(world.reasons("deployment/web"), Contains("RolloutDeadlock"));
  EXPECT_THAT(world.why("deployment/web"), AllOf(HasSubstr("wait for widget db (rule backups)"),
                                                 HasSubstr("to add --until Ready"), Not(HasSubstr("annotat"))));
}

TEST(ImposedLimit, is_named_in_the_deadlock_of_a_job_with_its_own_pod) {
  GraphWorld world;
  world.widget("db", 1);
  with_label(world.job("copy"));
  world.holds("job/copy", "db");
  rule_waiter(world, "copy-1", "copy");
  EXPECT_THAT(world.reasons("job/copy"), ElementsAre("Deadlock", "Imposed"));
  EXPECT_THAT(world.why(""), AllOf(HasSubstr("which waits for widget db (rule backups)"),
                                   HasSubstr("the rule backups makes its Pods ask again. Remove widget db from")));
}

TEST(IgnoredLabel, is_reported_once_for_all_pods) {
  struct Case {
    std::string key, value, fix;
  };
  const Case cases[] = {{job_label, "db", "[{name: widget.sync.konductor.io/db}]"},
                        {job_label, "db", "konductor.io/pod-gate: widget.db"},
                        {"sync.konductor.io/wait", "true", "[{name: sync.konductor.io/wait}]"},
                        {jobs::pod_gate_label, "widget.db", "konductor manifests --pod-label"},
                        {jobs::pod_gate_label, "wait", "docs/impose.md"}};
  for (const Case& one : cases) {
    GraphWorld world;
    world.widget("db", 1);
    world.widget("other", 1);
    for (const char* name : {"a", "b", "c", "d", "e"}) {
      json& pod = with_label(world.pod(name), one.key, one.value);
      annotate(name[0] == 'a' ? pod : replica(pod), {{"for", "widget/db"}});
    }
    for (const char* object : {"", "widget/db", "pod/a", "pod/e", "deployment/web"})
      EXPECT_THAT(world.why(object),
                  AllOf(HasSubstr("pod/a, pod/b, pod/c and 2 more have the label " + one.key), HasSubstr(one.fix)));
    EXPECT_THAT(world.why(""), HasSubstr("1 root cause\n"));
    EXPECT_THAT(world.reasons("widget/other"), IsEmpty());
  }
}

TEST(IgnoredLabel, is_reported_only_if_nothing_counts_the_pod) {
  struct Case {
    const char* name;
    bool is_reported;
    std::function<void(GraphWorld&, json&)> change;
  };
  const auto of_job = [](GraphWorld& world, json& pod) -> json& {
    pod["metadata"]["ownerReferences"] = world.pod("sibling", "copy")["metadata"]["ownerReferences"];
    return world.job("copy");
  };
  const auto of_unknown_type = [](GraphWorld&, json& pod) {
    pod["metadata"]["ownerReferences"] =
        R"([{"apiVersion": "x.io/v1", "kind": "Step", "name": "s", "uid": "s", "controller": true}])"_json;
  };
  const auto opened = [](GraphWorld&, json& pod) { annotate(pod, {{"opened-at", "2024-01-15T10:20:00Z"}}); };
  const Case cases[] = {
      {"only its template has the label", true, of_job},
      {"its Job has the label", false, [&](auto& world, json& pod) { with_label(of_job(world, pod)); }},
      {"its Job holds", false,
       [&](auto& world, json& pod) {
         of_job(world, pod);
         world.holds("job/copy", "db");
       }},
      {"its owner is of an unknown type", true, of_unknown_type},
      {"a workload of an unknown type holds", false,
       [&](auto& world, json& pod) {
         of_unknown_type(world, pod);
         annotate(world.holds("job/run", "db"), {{"job-kind", "Run.x.io"}});
       }},
      {"it is an orphan", false, [](auto&, json& pod) { with_label(pod, "batch.kubernetes.io/controller-uid"); }},
      {"it holds", false, [](auto& world, json&) { world.holds("pod/p", "db"); }},
      {"it holds something else", true, [](auto& world, json&) { world.holds("pod/p", "other"); }},
      {"its claims are hidden", false, [](auto& world, json&) { world.forbid("tickets"); }},
      {"it runs kondctl", false,
       [](auto&, json& pod) { pod["spec"]["initContainers"] = R"([{"args": ["kondctl widget acquire db"]}])"_json; }},
      {"it has ended", false, [](auto&, json& pod) { pod["status"]["phase"] = "Succeeded"; }},
      {"it has waited for something else", true, opened},
      {"it has held until ready", false,
       [&](auto& world, json& pod) {
         opened(world, pod);
         annotate(pod, {{"until", "Ready"}});
       }},
      {"a rule let it hold until ready", false,
       [&](auto& world, json& pod) { opened(world, selected(pod, "until=Ready, widget/db")); }},
      {"it has passed what keeps no claim", false, [&](auto& world, json& pod) {
         opened(world, pod);
         pod["metadata"]["labels"] = {{jobs::pod_gate_label, "mobile.migrated"}};
       }}};
  for (const Case& one : cases) {
    GraphWorld world;
    world.widget("db", 1);
    world.widget("other", 1);
    one.change(world, with_label(world.pod("p")));
    EXPECT_EQ(world.why("pod/p").contains("has the label"), one.is_reported) << one.name;
  }
}

}  // namespace
}  // namespace konductor::kondctl::test

#include "world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <tuple>

/// Single objects as the API server has them. tests/integration compares the verdicts with kstatus and kubectl.
namespace konductor::gate_test::objects {
namespace {

using nlohmann::json;
using testing::HasSubstr;
using testing::Not;

struct Row {
  const char* condition;  // a short form, or the JSON of a long one
  const char* object;     // named x, in generation 2 unless it says otherwise
  const char* phase;
  const char* words;
};

Shown decided(const char* condition, const char* text, const char* gate_name = "g") {
  json object = {{"metadata", {{"name", "x"}, {"generation", 2}}}};
  object.merge_patch(json::parse(text));
  World world = waiting_for(condition[0] == '{' ? json::parse(condition) : json(condition));
  world.name = gate_name;
  World empty = world;
  world.objects[decide(empty).needs.at(0)] = {whole(object)};
  return decide(world);
}

void expect(std::initializer_list<Row> rows) {
  for (const auto& [condition, object, phase, words] : rows) {
    SCOPED_TRACE(std::string(condition) + " of " + object);
    const Shown shown = decided(condition, object);
    EXPECT_EQ(shown.phase(), phase);
    EXPECT_THAT(shown.status["results"][0].value("message", ""), HasSubstr(words));
  }
}

constexpr const char* old = "its controller has not seen the last change";

TEST(GateObjects, an_old_status_neither_opens_nor_fails_it) {
  const char* in_status = R"({"status": {"observedGeneration": 1, "phase": "Up", "n": 1,
    "conditions": [{"type": "Ready", "status": "True"}]}})";
  const char* in_condition =
      R"({"status": {"conditions": [{"type": "Ready", "status": "True", "observedGeneration": 1}]}})";
  expect(
      {{"widget/x:Ready", in_status, "Waiting", old},
       {"widget/x", in_status, "Waiting", old},
       {"widget/x=Up", in_status, "Waiting", old},
       {"widget/x:{.status.n}=1", in_status, "Waiting", old},
       {"widget/x:{..n}=1", in_status, "Waiting", old},
       {"widget/x:{.metadata.name}=x", in_status, "Open", "holds"},
       {"widget/x=Exists", in_status, "Open", "exists"},
       {"note/x:{.status.n}=1", in_status, "Open", "holds"},  // each write of its status is a new generation
       {"widget/x:Ready", in_condition, "Waiting", old},
       {"widget/x", in_condition, "Waiting", old},
       {"widget/x:{.status.conditions[?(@.type=='Ready')].status}=True", in_condition, "Waiting", old},
       {"widget/x=Up", R"({"status": {"observedGeneration": "1", "phase": "Up"}})", "Waiting", old},
       {"widget/x=Up", R"({"status": {"observedGeneration": "7f9c", "phase": "Up"}})", "Open", "its phase is Up"},
       {"widget/x", R"({"status": {"conditions": [{"type": "Stalled", "status": "True", "observedGeneration": 1}]}})",
        "Waiting", old},
       {"deployment/x", R"({"status": {"observedGeneration": 1,
             "conditions": [{"type": "Progressing", "reason": "ProgressDeadlineExceeded"}]}})",
        "Waiting", old},
       {"semaphore/x", R"({"spec": {"permits": 1}, "status": {"observedGeneration": 1, "available": 5}})", "Waiting",
        old},
       {"pod/x=Succeeded", R"({"status": {"observedGeneration": 1, "phase": "Succeeded"}})", "Open", "Succeeded"}});
}

TEST(GateObjects, a_path_into_conditions_knows_their_generation_at_any_depth) {
  const auto route = [](int generation) {
    const json conditions = {{{"type", "Accepted"}, {"status", "True"}, {"observedGeneration", generation}},
                             {{"type", "Other"}, {"status", "True"}, {"observedGeneration", 1}}};
    return json{{"status", {{"parents", {{{"conditions", conditions}}}}}}}.dump();
  };
  for (const char* accepted : {"widget/x:{.status.parents[*].conditions[?(@.type=='Accepted')].status}=True",
                               "widget/x:{.status.parents[*]['conditions'][?(@.type=='Accepted')].status}=True",
                               "widget/x:{.status.parents[*].conditions[?(@.type=='Accepted')]['status']}=True",
                               "widget/x:{.status.parents[*].conditions[0].status}=True"}) {
    EXPECT_THAT(decided(accepted, route(1).c_str()).message(), HasSubstr(old)) << accepted;
    EXPECT_EQ(decided(accepted, route(2).c_str()).phase(), "Open") << accepted;
  }
}

TEST(GateObjects, a_field_is_a_way_around_a_controller_that_keeps_no_generation) {
  const char* object = R"({"status": {"observedGeneration": 0, "conditions": [{"type": "Synced", "status": "True"}]}})";
  expect({{"widget/x:Synced", object, "Waiting", old},
          {"widget/x:{.status.conditions[?(@.type=='Synced')].status}=True", object, "Open", "holds"},
          {"widget/x:{.status.observedGeneration}=1", R"({"status": {"observedGeneration": 1}})", "Open", "holds"}});
}

TEST(GateObjects, a_later_condition_of_the_same_type_keeps_it_closed) {
  const auto twice = [](const char* second_time) {
    return json{{"status",
                 {{"conditions",
                   {{{"type", "Ready"}, {"status", "True"}, {"lastTransitionTime", "2023-11-14T22:13:21Z"}},
                    {{"type", "Ready"}, {"status", "False"}, {"lastTransitionTime", second_time}}}}}}}
        .dump();
  };
  EXPECT_THAT(decided("widget/x", twice("2023-11-14T22:13:22Z").c_str()).message(),
              HasSubstr("this condition 2 times"));
  EXPECT_EQ(decided("widget/x", twice("2023-11-14T22:13:20Z").c_str()).phase(), "Open");
}

TEST(GateObjects, takes_a_status_alone_for_readiness_only_if_the_type_is_built_in) {
  using testing::ElementsAre;
  const char* object = R"({"status": {"health": "Degraded"}})";
  EXPECT_EQ(decided("widget/x", object).phase(), "Waiting");
  EXPECT_THAT(decided("namespace/x", object).events, ElementsAre("Opened"));
  expect({{"widget/x", R"({"status": {"conditions": [{"type": "NotReady", "status": "True"}]}})", "Waiting",
           "NotReady is True"},
          {"widget/x", R"({"status": {"conditions": [{"type": "Available", "status": "False"}]}})", "Waiting",
           "Available is False"}});
}

TEST(GateObjects, two_conditions_on_one_job_are_met_by_one_job) {
  World world = waiting_for("job/x");
  world.spec["conditions"].push_back({{"for", "job/x:{.metadata.labels.revision}=2"}});
  const auto job = [](const char* revision, const char* condition) {
    return std::vector{whole({{"metadata", {{"uid", revision}, {"labels", {{"revision", revision}}}}},
                              {"status", {{"conditions", {{{"type", condition}, {"status", "True"}}}}}}})};
  };
  for (const auto& objects : {job("1", "Complete"), job("2", "Suspended")}) {
    world.objects["jobs/x"] = objects;
    EXPECT_EQ(decide(world).status["met"], "1/2");
  }
  world.objects["jobs/x"] = job("2", "Complete");
  EXPECT_EQ(decide(world).phase(), "Open");
}

TEST(GateObjects, an_object_that_is_being_deleted_meets_only_ends_and_negations) {
  const auto dying = [](const char* status) {
    return json{{"metadata", {{"deletionTimestamp", "2023-11-14T22:13:21Z"}}}, {"status", json::parse(status)}}.dump();
  };
  const std::string ready = dying(R"({"phase": "Running", "conditions": [{"type": "Ready", "status": "True"},
    {"type": "Synced", "status": "False"}, {"type": "Complete", "status": "True"}], "left": 0})");
  const std::string terminating = dying(R"({"phase": "Terminating"})");
  const char* deleted = "is being deleted";
  expect({{"pod/x", ready.c_str(), "Waiting", deleted},
          {"pod/x:Ready", ready.c_str(), "Waiting", deleted},
          {"pod/x=Running", ready.c_str(), "Waiting", deleted},
          {"widget/x", ready.c_str(), "Waiting", deleted},
          {"service/x", ready.c_str(), "Waiting", deleted},
          {"widget/x:{.status.phase}=Running", ready.c_str(), "Waiting", deleted},
          {"widget/x=Deleted", ready.c_str(), "Waiting", deleted},
          {"widget/x:Synced=False", ready.c_str(), "Open", "is False"},
          {"widget/x:{.status.left}=0", ready.c_str(), "Open", "holds"},
          {"widget/x:{.metadata.deletionTimestamp}", ready.c_str(), "Open", "exists"},
          {"widget/x:Complete", ready.c_str(), "Open", "is True"},
          {"job/x", ready.c_str(), "Open", "is complete"},
          {"namespace/x=Terminating", terminating.c_str(), "Open", "Terminating"}});
}

TEST(GateObjects, only_a_whole_name_is_an_end) {
  const char* dying = R"({"metadata": {"deletionTimestamp": "2023-11-14T22:13:21Z"}, "status": {
    "phase": "Incomplete", "failedCount": 1, "succeeded": 1, "steps": [{"name": "failed-over", "ready": true}],
    "conditions": [{"type": "SetupComplete", "status": "True"}, {"type": "DeletionProtected", "status": "True"},
      {"type": "Completed", "status": "True"}, {"type": "NamespaceContentRemaining", "status": "True"}]}})";
  const char* deleted = "is being deleted";
  expect({{"widget/x=Incomplete", dying, "Waiting", deleted},
          {"widget/x:SetupComplete", dying, "Waiting", deleted},
          {"widget/x:DeletionProtected", dying, "Waiting", deleted},
          {"widget/x:{.status.failedCount}=1", dying, "Waiting", deleted},
          {"widget/x:{.status.steps[?(@.name=='failed-over')].ready}=true", dying, "Waiting", deleted},
          {"widget/x:completed", dying, "Open", "is True"},
          {"widget/x:NamespaceContentRemaining", dying, "Open", "is True"},
          {"widget/x:{.status.succeeded}=1", dying, "Open", "holds"},
          {"widget/x:{.status.conditions[?(@.type=='Completed')].status}=True", dying, "Open", "holds"}});
}

TEST(GateObjects, a_job_or_pod_that_has_ended_otherwise_fails_it) {
  const char* failed_pod = R"({"status": {"phase": "Failed"}})";
  const char* failed_job = R"({"status": {"conditions": [{"type": "Failed", "status": "True", "reason": "Why"}]}})";
  const char* deleted_pod =
      R"({"metadata": {"deletionTimestamp": "2023-11-14T22:13:21Z"}, "status": {"phase": "Failed"}})";
  expect({{"pod/x=Succeeded", failed_pod, "Failed", "pod x has failed"},
          {"pod/x:Ready", failed_pod, "Failed", "has failed"},
          {"pod/x=Running", R"({"status": {"phase": "Succeeded"}})", "Failed", "has finished"},
          {"pod/x=failed", failed_pod, "Open", "its phase"},
          {"pod/x:{.metadata.labels.seen}", failed_pod, "Waiting", "matches nothing"},
          {"pod/x", deleted_pod, "Waiting", "is being deleted"},
          {"pod/x=Succeeded", deleted_pod, "Failed", "has failed"},
          {"pod/x", R"({"metadata": {"ownerReferences": [{"kind": "StatefulSet", "controller": true}]},
             "status": {"phase": "Failed"}})",
           "Waiting", "Ready is not True"},
          {"jobs.v1.batch/x=Complete", failed_job, "Failed", "Job x failed: Why"},
          {"job/x:{.status.succeeded}>=1", failed_job, "Failed", "has failed"},
          {R"({"object": {"kind": "Job", "name": "x"}, "condition": {"type": "Complete"}})", failed_job, "Failed",
           "failed: Why"},
          {R"({"object": {"kind": "Job", "name": "x"}, "state": "Ready"})", R"({"status": {"active": 1}})", "Waiting",
           "0 of 1"}});
}

TEST(GateObjects, the_end_of_a_pod_counts_that_was_deleted_at_once) {
  for (const auto& [condition, last, phase] :
       {std::tuple("pod/x=Succeeded", "Succeeded", "Open"), std::tuple("pod/x=Succeeded", "Failed", "Failed"),
        std::tuple("pod/x=Succeeded", "Running", "Waiting"), std::tuple("pod/x", "Failed", "Waiting"),
        std::tuple("pod/x=Deleted", "Failed", "Open")}) {
    World world = waiting_for(condition);
    world.objects["pod/x"] = {whole({{"status", {{"phase", last}}}}, KONDUCTOR_DELETED)};
    EXPECT_EQ(decide(world).phase(), phase) << condition << " of a Pod that was " << last;
  }
}

TEST(GateObjects, an_absent_count_of_a_current_status_is_zero) {
  const char* scaled = R"({"status": {"observedGeneration": 2}})";
  expect({{"deployment/x:{.status.replicas}=0", scaled, "Open", "= 0 holds"},
          {"sts/x:{$.status['readyReplicas']}<1", scaled, "Open", "< 1 holds"},
          {"deployment/x:{.status.replicas}", scaled, "Waiting", "matches nothing"},
          {"deployment/x:{.status.Replicas}=0", scaled, "Waiting", "matches nothing"},
          {"widget/x:{.status.replicas}=0", scaled, "Waiting", "matches nothing"},
          {"deployment/x:{.status.replicas}=0", R"({"status": {}})", "Waiting", "matches nothing"},
          {"deployment/x:{.status.replicas}=0", R"({"status": {"observedGeneration": 1}})", "Waiting", old},
          {"job/x:{.status.active}=0", R"({"status": {}})", "Waiting", "matches nothing"},
          {"job/x:{.status.active}=0", R"({"status": {"ready": 0}})", "Open", "holds"}});
}

TEST(GateObjects, a_typing_mistake_gets_the_conditions_that_there_are) {
  const char* object =
      R"({"status": {"conditions": [{"type": "Ready", "status": "True"}, {"type": "Synced", "status": "True"}]}})";
  expect({{"widget/x:Redy", object, "Waiting", "Redy is not True; its conditions are Ready, Synced"},
          {"widget/x=Synced", object, "Waiting", "has no phase; for the condition write :Synced"},
          {"widget/x=Syncd", object, "Waiting", "has no phase; its conditions are Ready, Synced"},
          {"pod/x=Runing", object, "Waiting",
           "no phase Runing, only Pending, Running, Succeeded, Failed, Unknown; its conditions are Ready"},
          {"widget/x:Ready", "{}", "Waiting", "it has no status.conditions"}});
}

TEST(GateObjects, ready_has_a_rule_for_each_type) {
  const char* set = R"({"spec": {"replicas": 2, "updateStrategy": {"rollingUpdate": {"partition": 1}}},
    "status": {"observedGeneration": 2, "replicas": 2, "readyReplicas": 2, "updatedReplicas": 1}})";
  const char* no_ready = R"({"status": {"conditions": [{"type": "Accepted", "status": "True"}]}})";
  expect(
      {{"sts/x", set, "Open", "is rolled out"},
       {"sts/x:Ready", set, "Open", "is rolled out"},
       {"sts/x=Ready", set, "Open", "is rolled out"},
       {"sts/x", R"({"spec": {"replicas": 0}, "status": {"replicas": 0}})", "Waiting", old},
       {"sts/x",
        R"({"spec": {"updateStrategy": {"type": "OnDelete"}}, "status": {"observedGeneration": 2, "replicas": 1}})",
        "Waiting", "not all Pods are ready"},
       {"sts/x", R"({"status": {"observedGeneration": 2, "replicas": 1, "readyReplicas": 1, "currentReplicas": 1,
             "currentRevision": "a", "updateRevision": "b"}})",
        "Waiting", "not all Pods are updated"},
       {"deployment/x", R"({"status": {"observedGeneration": 2, "replicas": 2, "updatedReplicas": 1, "readyReplicas": 1,
             "availableReplicas": 1}})",
        "Waiting", "old Pods are still there"},
       {"deployment/x", R"({"status": {"observedGeneration": 2,
             "conditions": [{"type": "Progressing", "reason": "ProgressDeadlineExceeded"}]}})",
        "Failed", "ProgressDeadlineExceeded"},
       {"daemonset/x",
        R"({"status": {"observedGeneration": 2, "desiredNumberScheduled": 1, "currentNumberScheduled": 1}})", "Waiting",
        "updated"},
       {"replicationcontroller/x", R"({"status": {"observedGeneration": 2, "replicas": 1, "fullyLabeledReplicas": 1}})",
        "Waiting", "ready"},
       {"pvc/x", R"({"status": {"phase": "Pending"}})", "Waiting", "is not bound"},
       {"crd/x", R"({"status": {"conditions": [{"type": "NamesAccepted", "status": "False", "reason": "Taken"}]}})",
        "Failed", "Taken"},
       {"node/x", no_ready, "Waiting", "Ready is not True"},
       {"widget/x:Ready", no_ready, "Waiting", "its conditions are Accepted"},
       {"widget/x", no_ready, "Open", "Accepted is True"},
       {"widget/x", "{}", "Waiting", "has no status yet"},
       {"note/x", "{}", "Open", "only because it exists"},
       {"widget/x", R"({"status": {"conditions": [{"type": "Stalled", "status": "True", "reason": "Why"}]}})", "Failed",
        "is stalled: Why"},
       {"service/x", R"({"spec": {"type": "ExternalName"}})", "Open", "needs no endpoint"},
       {R"({"object": {"kind": "CronJob", "name": "x"}, "state": "Ready"})", "{}", "Waiting", "never ready"},
       {R"({"object": {"kind": "Gate", "name": "x"}, "state": "Ready"})",
        R"({"status": {"phase": "Waiting", "conditions": [{"type": "Ready", "status": "True"}]}})", "Waiting",
        "is not open"}});
}

TEST(GateObjects, fail_on_names_a_state_that_fails_it) {
  const char* by_condition =
      R"({"for": "widget/x:Succeeded", "failOn": {"condition": {"type": "Succeeded", "status": "False"}}})";
  const char* by_field =
      R"({"for": "widget/x=Exists", "failOn": {"field": {"path": "status.errors", "op": ">", "value": 0}}})";
  expect({{by_condition, R"({"status": {"conditions": [{"type": "Succeeded", "status": "False", "reason": "Why"}]}})",
           "Failed", "has failed: Succeeded is False: Why"},
          {by_condition,
           R"({"status": {"conditions": [{"type": "Succeeded", "status": "False", "observedGeneration": 1}]}})",
           "Waiting", old},
          {by_condition, R"({"status": {"conditions": [{"type": "Succeeded", "status": "Unknown"}]}})", "Waiting",
           "is not True"},
          {by_condition, R"({"status": {"conditions": [{"type": "Succeeded", "status": "True"}]}})", "Open", "is True"},
          {by_field, R"({"status": {"errors": 1}})", "Failed", "> 0 holds"},
          {by_field, R"({"status": {"errors": [1]}})", "Waiting", "is a list or an object"}});
}

TEST(GateObjects, only_a_gate_on_a_command_line_shows_values) {
  const char* object = R"({"spec": {"replicas": 4711}, "status": {"observedGeneration": 2, "phase": "4711", "n": 4711,
    "conditions": [{"type": "Ready", "status": "False", "message": "4711"}]}})";
  for (const char* condition :
       {"widget/x", "widget/x:Ready", "widget/x=Up", "widget/x:{.status.n}=1", "deployment/x"}) {
    const Shown stored = decided(condition, object);
    EXPECT_THAT(stored.status.dump() + json(stored.conditions).dump(), Not(HasSubstr("4711"))) << condition;
    EXPECT_THAT(decided(condition, object, "").message(), HasSubstr("4711")) << condition;
  }
}

TEST(GateObjects, a_list_that_was_cut_meets_no_comparison) {
  for (const auto& [condition, phase] :
       {std::pair("widget/x:{..n}=1", "Waiting"), std::pair("widget/x:{..n}", "Open")}) {
    World world = waiting_for(condition);
    world.objects["widget/x"] = {whole({{"n", 1}})};
    world.objects["widget/x"][0].message = "{..n} matches more than 1000 values";
    EXPECT_EQ(decide(world).phase(), phase) << condition;
  }
}

TEST(GateObjects, a_restored_gate_takes_no_restored_object_for_a_deleted_one) {
  World world = waiting_for("widget/x=Deleted");
  for (const char* uid : {"first", "restored"}) {
    world.objects["widget/x"] = {whole({{"metadata", {{"uid", uid}}}})};
    world.created += second;
    EXPECT_EQ(decide(world).message(), "widget x still exists") << uid;
  }
  world.objects["widget/x"] = {whole({{"metadata", {{"uid", "third"}}}})};
  EXPECT_EQ(decide(world).phase(), "Open");
}

TEST(GateObjects, a_restored_gate_stays_open_unless_it_was_edited) {
  for (const std::int64_t generation : {1, 2}) {
    World world = waiting_for("widget/x=Exists");
    world.generation = 3;
    world.objects["widget/x"] = {whole({{"n", 1}})};
    ASSERT_EQ(decide(world).phase(), "Open");
    world.objects.clear();
    world.generation = generation;
    EXPECT_EQ(decide(world).phase(), generation == 1 ? "Open" : "Waiting");
  }
}

TEST(GateObjects, deleted_is_met_once_the_first_object_is_gone) {
  const auto with = [](std::vector<Object> objects) {
    World world = waiting_for("widget/x=Deleted");
    world.objects["widget/x"] = {whole({{"metadata", {{"uid", "first"}}}})};
    EXPECT_EQ(decide(world).message(), "widget x still exists");
    world.objects["widget/x"] = std::move(objects);
    return decide(world).phase();
  };
  EXPECT_EQ(with({answer(KONDUCTOR_ABSENT)}), "Open");
  EXPECT_EQ(with({whole({{"metadata", {{"uid", "first"}}}}, KONDUCTOR_DELETED)}), "Open");
  EXPECT_EQ(with({whole({{"metadata", {{"uid", "second"}}}})}), "Open");
  EXPECT_EQ(with({whole({{"metadata", {{"uid", "first"}}}, {"status", {{"phase", "Deleted"}}}})}), "Open");
  EXPECT_EQ(with({answer(KONDUCTOR_ABSENT, "it does not exist, or does not allow this namespace")}), "Waiting");
  for (const auto state : {KONDUCTOR_UNSYNCED, KONDUCTOR_FORBIDDEN, KONDUCTOR_NOT_INSTALLED})
    EXPECT_EQ(with({answer(state)}), "Waiting") << state;
}

TEST(GateObjects, a_service_needs_an_endpoint_of_its_own_that_serves) {
  const auto with = [](const json& conditions, const char* owner) {
    json slice = {{"metadata", {{"labels", {{"kubernetes.io/service-name", "x"}}}}}, {"endpoints", json::array()}};
    if (owner != nullptr) slice["metadata"]["ownerReferences"].push_back({{"kind", "Service"}, {"uid", owner}});
    if (!conditions.is_null()) slice["endpoints"].push_back({{"conditions", conditions}});
    World world = waiting_for("service/x");
    world.objects = {{"service/x", {whole({{"metadata", {{"uid", "now"}}}})}},
                     {"endpointslices/kubernetes.io/service-name=x", {whole(slice)}}};
    return decide(world).phase();
  };
  EXPECT_EQ(with({{"ready", true}, {"serving", true}}, "now"), "Open");
  EXPECT_EQ(with(json::object(), nullptr), "Open") << "written by hand";
  EXPECT_EQ(with(nullptr, "now"), "Waiting");
  EXPECT_EQ(with({{"ready", false}}, "now"), "Waiting");
  EXPECT_EQ(with({{"ready", true}, {"serving", false}}, "now"), "Waiting") << "publishNotReadyAddresses";
  EXPECT_EQ(with({{"ready", true}, {"terminating", true}}, "now"), "Waiting");
  EXPECT_EQ(with({{"ready", true}}, "former"), "Waiting");
}

}  // namespace
}  // namespace konductor::gate_test::objects

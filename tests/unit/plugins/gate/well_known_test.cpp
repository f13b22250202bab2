#include "world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <string>
#include <vector>

/// Well-known custom types, nested conditions, the elements of lists, and the keys of Secrets.
namespace konductor::gate_test::well_known {
namespace {

using nlohmann::json;
using testing::HasSubstr;
using testing::Not;

Shown decided(const json& condition, const json& patch, const char* gate_name = "",
              konductor_observed_state state = KONDUCTOR_PRESENT) {
  json object = {{"metadata", {{"name", "x"}, {"namespace", "ns"}, {"generation", 2}}}};
  object.merge_patch(patch);
  World world = waiting_for(condition);
  world.name = gate_name;
  World empty = world;
  for (const std::string& need : decide(empty).needs) world.objects[need] = {whole(object, state)};
  return decide(world);
}

struct Row {
  std::string condition;
  json object;
  const char* phase;
  const char* words;
};

void expect(const std::vector<Row>& rows) {
  for (const auto& [condition, object, phase, words] : rows) {
    SCOPED_TRACE(condition + " of " + object.dump());
    const Shown shown = decided(condition, object);
    EXPECT_EQ(shown.phase(), phase);
    EXPECT_THAT(shown.status["results"][0].value("message", ""), HasSubstr(words));
    EXPECT_EQ(shown.conditions.at("Guessed")["status"], false);
  }
}

json is(const std::string& type, const std::string& status = "True", int generation = 2) {
  return {{"type", type}, {"status", status}, {"reason", "Why"}, {"observedGeneration", generation}};
}

json with(const std::vector<json>& conditions) {
  return {{"status", {{"conditions", conditions}}}};
}

json patched(json object, const char* patch) {
  object.merge_patch(json::parse(patch));
  return object;
}

constexpr const char* old = "its controller has not seen the last change";

/// Returns an object for each way to match these rules of workload_types.yaml.
std::vector<json> objects_matching(const YAML::Node& rules) {
  std::vector<json> objects;
  for (const YAML::Node& rule : rules) {
    for (const std::string& value : rule["in"].as<std::vector<std::string>>(std::vector<std::string>{"True"})) {
      json object;
      if (rule["condition"]) {
        object = with({is(rule["condition"].as<std::string>(), value)});
      } else if (rule["label"]) {
        object["metadata"]["labels"][rule["label"].as<std::string>()] = value;
      } else {
        std::string pointer = "/" + rule["path"].as<std::string>();
        std::ranges::replace(pointer, '.', '/');
        object[json::json_pointer(pointer)] = value;
      }
      objects.push_back(object);
    }
  }
  return objects;
}

TEST(GateWellKnown, each_type_of_workload_ends_as_it_does_for_konductor_jobs) {
  const YAML::Node types = YAML::LoadFile(WORKLOAD_TYPES);
  ASSERT_GE(types.size(), 9U);
  for (const YAML::Node& type : types) {
    const auto resource = type["resource"].as<std::string>();
    const std::string name = type["kind"].as<std::string>() + "." + resource.substr(0, resource.find('/')) + "/x";
    const auto successes = objects_matching(type["succeeded"]);
    std::vector<Row> rows{{name, {{"status", {{"startTime", "2023-11-14T22:13:21Z"}}}}, "Waiting", ""}};
    for (const char* check : {"", ":Succeeded", "=Succeeded"}) {
      if (*check != '\0' && resource.starts_with("batch/")) continue;  // a Job has states of its own
      for (const json& object : successes) rows.push_back({name + check, object, "Open", ""});
      for (const json& object : objects_matching(type["finished"]))
        if (!std::ranges::contains(successes, object)) rows.push_back({name + check, object, "Failed", "failed"});
    }
    expect(rows);
  }
}

TEST(GateWellKnown, the_end_of_a_run_ends_each_wait_that_it_does_not_meet) {
  const std::string run = "PipelineRun.tekton.dev/x";
  const json failed = with({is("Succeeded", "False")});
  const json succeeded = with({is("Succeeded")});
  const json error = json::parse(R"({"status": {"phase": "Error", "message": "no image"}})");
  expect({{run, with({is("Succeeded", "Unknown")}), "Waiting", "Succeeded is not True: Why"},
          {run + ":Succeeded=False", failed, "Open", "Succeeded is False"},
          {run + ":Succeeded=False", succeeded, "Failed", "has succeeded, but Succeeded is not False"},
          {run + ":{.status.results[0].value}", failed, "Failed", "has failed: Succeeded is False: Why"},
          {run + ":{.status.results[0].value}", succeeded, "Waiting", "matches nothing"},
          {run + ":{.metadata.labels.seen}", failed, "Waiting", "matches nothing"},
          {run + ":Ready", succeeded, "Open", "has succeeded"},
          {run, patched(succeeded, R"({"metadata": {"deletionTimestamp": "2023-11-14T22:13:10Z"}})"), "Waiting",
           "was already being deleted"},
          {"PyTorchJob.kubeflow.org/x", with({is("Succeeded"), is("Failed")}), "Failed", "Failed is True"},
          {"MPIJob.kubeflow.org/x", with({is("Succeeded"), is("Failed")}), "Open", "has succeeded"},
          {"Workflow.argoproj.io/x", error, "Failed", "status.phase is Error: no image"},
          {"Workflow.argoproj.io/x:PodRunning=False", error, "Waiting", "PodRunning"},
          {"SparkApplication.sparkoperator.k8s.io/x",
           json::parse(R"({"status": {"applicationState": {"state": "SUBMISSION_FAILED"}}})"), "Waiting",
           "is not COMPLETED but SUBMISSION_FAILED"}});
  EXPECT_EQ(decided(run, succeeded, "g", KONDUCTOR_DELETED).phase(), "Open") << "it was pruned at once";
  EXPECT_EQ(decided(run, failed, "g", KONDUCTOR_DELETED).phase(), "Failed");
  EXPECT_THAT(decided("Workflow.argoproj.io/x", error, "g").message(), Not(HasSubstr("no image")));
}

json status_of(const std::string& status) {
  return {{"status", json::parse(status)}};
}

TEST(GateWellKnown, backups_and_batch_jobs_end_as_their_controllers_say) {
  const auto velero = [](const char* phase) { return json{{"status", {{"phase", phase}}}}; };
  const auto volcano = [](const char* phase) { return json{{"status", {{"state", {{"phase", phase}}}}}}; };
  const auto ray = [](const char* deployment, const char* job) {
    return json{{"status", {{"jobDeploymentStatus", deployment}, {"jobStatus", job}}}};
  };
  const auto k8up = [](const char* type, const char* status, const char* reason) {
    return json{{"type", type}, {"status", status}, {"reason", reason}};
  };
  const json completed = k8up("Completed", "True", "Succeeded");
  struct Type {
    std::vector<std::string> names;
    std::vector<json> unfinished;
    std::vector<json> succeeded;
    std::vector<json> failed;
  };
  const std::vector<Type> types{
      {{"Backup.velero.io", "Restore.velero.io"},
       {json::object(), velero("New"), velero("InProgress"), velero("Finalizing"), velero("FinalizingPartiallyFailed"),
        velero("Deleting")},
       {velero("Completed")},
       {velero("Failed"), velero("PartiallyFailed"), velero("FailedValidation")}},
      {{"Backup.k8up.io", "Restore.k8up.io", "Archive.k8up.io", "Check.k8up.io", "Prune.k8up.io"},
       {with({is("Ready"), is("Progressing")}), with({k8up("PreBackupPodReady", "False", "RetrievalFailed")})},
       {with({completed}), with({completed, k8up("PreBackupPodReady", "False", "DeletionFailed")})},
       {with({k8up("Completed", "True", "Failed")}),
        with({is("Ready"), k8up("PreBackupPodReady", "False", "Failed")})}},
      {{"Job.batch.volcano.sh"},
       {volcano("Pending"), volcano("Running"), volcano("Restarting"), volcano("Completing"), volcano("Aborted")},
       {volcano("Completed")},
       {volcano("Failed"), volcano("Terminated")}},
      {{"RayJob.ray.io"},
       {ray("Initializing", ""), ray("Running", "SUCCEEDED"), ray("Running", "FAILED"), ray("Retrying", "FAILED"),
        ray("Suspended", "")},
       {ray("Complete", "SUCCEEDED")},
       {ray("Failed", "FAILED"), ray("Failed", "SUCCEEDED"), ray("Complete", "STOPPED"), ray("ValidationFailed", "")}}};
  for (const Type& type : types) {
    for (const std::string& name : type.names) {
      for (const char* check : {"/x", "/x=Completed", "/x:Completed", "/x=Complete", "/x=Succeeded", "/x:Ready"}) {
        for (const json& object : type.unfinished) expect({{name + check, object, "Waiting", ""}});
        for (const json& object : type.succeeded) expect({{name + check, object, "Open", "has succeeded"}});
        for (const json& object : type.failed) expect({{name + check, object, "Failed", "has failed"}});
      }
    }
  }
  expect({{"Job.batch.volcano.sh/x=Running", volcano("Running"), "Open", "its phase is Running"},
          {"Job.batch.volcano.sh/x+failOn=Aborted", volcano("Aborted"), "Failed", "its phase is Aborted"},
          {"Job.batch.volcano.sh/x=Exists+failOn=Aborted", volcano("Aborted"), "Failed", "its phase is Aborted"},
          {"RayJob.ray.io/x=Failed", ray("Failed", "FAILED"), "Open", "its phase is Failed"},
          {"Backup.velero.io/x=PartiallyFailed", velero("PartiallyFailed"), "Open", ""},
          {"Workflow.argoproj.io/x:Completed", patched(with({is("Completed")}), R"({"status": {"phase": "Failed"}})"),
           "Open", "Completed is True"}});
}

TEST(GateWellKnown, another_type_needs_a_positive_sign_and_no_negative_one) {
  for (const std::string place : {"phase", "state", "status", "state/phase", "jobStatus", "jobStatus/state",
                                  "applicationState/state", "health/status"}) {
    const auto in_state = [&](const char* state) {
      json object;
      object[json::json_pointer("/status/" + place)] = state;
      return object;
    };
    const auto also = [&](const char* type, const char* state) {
      return patched(with({is(type)}), in_state(state).dump().c_str());
    };
    for (const char* state : {"InProgress", "IN_PROGRESS", "in progress", "New", "creating", "WaitingForNodes",
                              "PartiallyFailed", "FailedValidation", "Errored", "Cancelled"})
      expect(
          {{"widget/x", in_state(state), "Waiting", state}, {"widget/x", also("Available", state), "Waiting", state}});
    for (const char* state : {"Running", "Uploading", "NoError", "FailedOver", "Renewed"})
      expect({{"widget/x", in_state(state), "Waiting", "append =PHASE"},
              {"note/x", in_state(state), "Waiting", state},
              {"widget/x", also("Accepted", state), "Waiting", "append =PHASE"},
              {"widget/x", also("Available", state), "Open", "Available is True"}});
    for (const char* state : {"Ready", "healthy", "Available", "ACTIVE", "Bound", "Succeeded", "Complete", "Completed"})
      expect({{"widget/x", in_state(state), "Open", state}});
  }
  expect({{"widget/x", with({is("Failed")}), "Waiting", "Failed is True"},
          {"widget/x", with({is("Completed", "False")}), "Waiting", "Completed is False"},
          {"widget/x", patched(with({is("Ready")}), R"({"status": {"state": "Updating"}})"), "Open", "Ready is True"}});
  for (const char* type : {"Available", "Healthy", "Succeeded", "Complete", "Completed", "Accepted", "Programmed"})
    expect({{"widget/x", with({is(type)}), "Open", type}});
  expect({{"widget/x", with({is("Failed", "False")}), "Waiting", "its conditions are Failed. If this type never"},
          {"widget/x", status_of(R"({"observedGeneration": 2})"), "Waiting", "does not say that it is ready"}});
  EXPECT_THAT(decided("widget/x", status_of(R"({"phase": "Uploading"})"), "g").message(), Not(HasSubstr("Uploading")));
  EXPECT_THAT(decided("widget/x", status_of(R"({"state": "Creating"})"), "g").message(),
              testing::EndsWith("status.state says that it is not ready"));
}

TEST(GateWellKnown, each_failure_of_the_short_form_fails_it) {
  const std::string form = "widget/x=Done+failOn=Lost+failon:Synced=False+failOn:{.status.errors}>0";
  expect({{form, status_of(R"({"phase": "Working", "errors": 0})"), "Waiting", "is not Done"},
          {form, status_of(R"({"phase": "Done"})"), "Open", "is Done"},
          {form, status_of(R"({"phase": "lost"})"), "Failed", "has failed: its phase is Lost"},
          {form, status_of(R"({"phase": "Lost", "observedGeneration": 1})"), "Waiting", old},
          {form, with({is("Synced", "False")}), "Failed", "has failed: Synced is False"},
          {form, status_of(R"({"phase": "Done", "errors": 1})"), "Failed", "> 0 holds"},
          {"widget/x+failOn=error", status_of(R"({"state": "error"})"), "Failed", "its phase is error"},
          {form, status_of(R"({"state": {"phase": "done"}})"), "Open", "is Done"},
          {"widget/x+failOn=Failed", status_of(R"({"phase": "Failed"})"), "Failed", "its phase is Failed"},
          {"job/x@2h+failOn:Suspended",
           patched(with({is("Suspended")}), R"({"metadata": {"creationTimestamp": "2023-11-14T22:13:20Z"}})"), "Failed",
           "Suspended is True"}});
  std::string most;
  for (const char type : std::string("12345678"))
    most += std::string("+failOn:{.status.conditions[?(@.type=='") + type + "')].reason}=Why";
  for (const std::string name : {"widget/x", "Application.argoproj.io/x"}) {
    const json both = {{"for", name + most}, {"failOn", {{"condition", {{"type", "Broken"}}}}}};
    for (const char* type : {"8", "Broken"}) EXPECT_EQ(decided(both, with({is(type)})).phase(), "Failed") << name;
  }
}

TEST(GateWellKnown, an_answer_without_the_fields_of_the_type_decides_nothing) {
  World world = waiting_for("Rollout.argoproj.io/x");
  world.objects["Rollout.argoproj.io/x"] = {{.fields = {{"status.phase", "Healthy"}}}};
  EXPECT_THAT(decide(world).message(), HasSubstr("is not known yet"));
}

TEST(GateWellKnown, a_rollout_is_ready_when_its_present_spec_is_healthy) {
  const std::string name = "Rollout.argoproj.io/x";
  const json healthy = json::parse(R"({"status": {"observedGeneration": "2", "phase": "Healthy"}})");
  const json by_reference = patched(healthy, R"({"status": {"workloadObservedGeneration": "4"},
    "metadata": {"annotations": {"rollout.argoproj.io/workload-generation": "5"}}})");
  const json promoted = patched(healthy, R"({"status": {"phase": "Paused", "controllerPause": true}})");
  expect({{name, healthy, "Open", "is ready"},
          {name, patched(healthy, R"({"status": {"phase": "Paused"}})"), "Waiting", "is not Healthy but Paused"},
          {name, patched(healthy, R"({"status": {"phase": "Degraded"}})"), "Failed", "is Degraded"},
          {name, patched(healthy, R"({"status": {"observedGeneration": "1"}})"), "Waiting", old},
          {name, patched(healthy, R"({"status": {"observedGeneration": "1", "phase": "Degraded"}})"), "Waiting", old},
          {name + "=Paused", promoted, "Waiting", "it was promoted"},
          {name + "=Paused", patched(promoted, R"({"status": {"pauseConditions": [{}]}})"), "Open", "Paused"},
          {name, by_reference, "Waiting", old},
          {name + "=Healthy", by_reference, "Waiting", old},
          {name, patched(by_reference, R"({"status": {"workloadObservedGeneration": "5"}})"), "Open", "is ready"}});
}

TEST(GateWellKnown, an_application_is_ready_when_its_present_spec_is_synced_and_healthy) {
  const std::string name = "Application.argoproj.io/x";
  const json healthy = json::parse(R"({"spec": {"source": {"targetRevision": "v2", "directory": {"recurse": false}}},
    "status": {"health": {"status": "Healthy"}, "reconciledAt": "2023-11-14T22:13:21Z",
      "operationState": {"phase": "Succeeded", "finishedAt": "2023-11-14T22:13:21Z"},
      "sync": {"status": "Synced", "comparedTo": {"source": {"targetRevision": "v2", "repoURL": ""}}}}})");
  const json changed = patched(healthy, R"({"spec": {"source": {"targetRevision": "v3"}}})");
  const json degraded = patched(healthy, R"({"status": {"health": {"status": "Degraded"}}})");
  const json sources = patched(healthy, R"({"spec": {"source": null, "sources": [{"chart": "a"}, {"chart": "b"}]},
    "status": {"sync": {"comparedTo": {"sources": [{"chart": "a"}]}}}})");
  const json hook_failed = patched(healthy, R"({"status": {"sync": {"revision": "abc"},
    "operationState": {"phase": "Failed", "syncResult": {"revision": "abc"}}}})");
  expect({{name, healthy, "Open", "is ready"},
          {name, hook_failed, "Waiting", "phase is Failed"},
          {name, patched(hook_failed, R"({"status": {"sync": {"revision": "def"}}})"), "Open", "is ready"},
          {name, changed, "Waiting", old},
          {name + ":{.status.health.status}=Healthy", changed, "Waiting", old},
          {name, sources, "Waiting", old},
          {name, patched(sources, R"({"spec": {"sources": [{"chart": "a"}]}})"), "Open", "is ready"},
          {name, patched(healthy, R"({"operation": {"sync": {}}})"), "Waiting", "operation is set"},
          {name, patched(healthy, R"({"status": {"operationState": {"phase": "Running"}}})"), "Waiting", "Running"},
          {name, patched(healthy, R"({"status": {"reconciledAt": "2023-11-14T22:13:20Z"}})"), "Waiting", "is before"},
          {name, degraded, "Failed", "is Degraded"},
          {name, patched(degraded, R"({"status": {"sync": {"status": "OutOfSync"}}})"), "Waiting", "OutOfSync"}});
}

constexpr const char* app = "Application.argoproj.io/x";

/// A synced and healthy Application, whose status is about the spec `compared`.
json application(const std::string& spec, const std::string& compared) {
  json object = json::parse(R"({"status": {"health": {"status": "Healthy"}, "sync": {"status": "Synced"}}})");
  object["spec"] = json::parse(spec);
  object["status"]["sync"]["comparedTo"] = json::parse(compared);
  return object;
}

TEST(GateWellKnown, each_change_of_an_application_makes_its_status_old) {
  const auto values = [](const std::string& text) { return R"({"source": {"helm": {"valuesObject": )" + text + "}}}"; };
  const std::vector<std::pair<std::string, std::string>> changes{
      {values("{}"), values(R"({"a": true})")},
      {values("{}"), values(R"({"a": {"b": false}})")},
      {values("{}"), values(R"({"a": []})")},
      {values(R"({"a": [""]})"), values(R"({"a": [0]})")},
      {R"({"source": {"path": "a"}})", R"({"source": {"path": "a", "targetRevision": "v1"}})"},
      {R"({"source": {"path": "a"}})", R"({"source": {"repoURL": ""}, "sources": [{"path": "a"}]})"},
      {R"({"sources": [{"path": "a"}]})", R"({"sources": [{"path": "a", "helm": {"skipCrds": true}}]})"},
      {R"({"destination": {"name": "a"}})", R"({"destination": {"name": "b"}})"},
      {R"({"destination": {"server": "a"}})", R"({"destination": {"server": "b"}})"},
      {R"({"destination": {"name": "a"}})", R"({"destination": {"name": "a", "namespace": "b"}})"},
      {R"({"ignoreDifferences": [{"kind": "A"}]})", R"({"ignoreDifferences": [{"kind": "B"}]})"}};
  for (const auto& [one, other] : changes) {
    expect({{app, application(one, other), "Waiting", old},
            {app, application(other, one), "Waiting", old},
            {app, application(other, other), "Open", "is ready"}});
  }
  const std::vector<std::pair<std::string, std::string>> copies{
      {R"({"source": {"helm": {"parameters": []}}})", R"({"source": {"directory": {"jsonnet": {}}}})"},
      {R"({"sources": [{"helm": {"valuesObject": {"a": null}}}]})", R"({"sources": [{"helm": {"valuesObject": {}}}]})"},
      {R"({"source": {"path": "ignored"}, "sources": [{"path": "a"}]})", R"({"sources": [{"path": "a"}]})"},
      {R"({"destination": {"name": "a"}})", R"({"destination": {"name": "a", "server": "b"}})"},
      {R"({"ignoreDifferences": [{"kind": "A"}]})", "{}"}};
  for (const auto& [spec, copy] : copies) expect({{app, application(spec, copy), "Open", "is ready"}});
}

TEST(GateWellKnown, an_application_says_what_argo_cd_still_has_to_do) {
  const json healthy = application("{}", "{}");
  const json refused = patched(healthy, R"({"status": {"sync": {"status": "Unknown"},
    "conditions": [{"type": "InvalidSpecError", "message": "no project"}]}})");
  const auto hydrated = [](const char* path, const char* phase) {
    json object = application(R"({"sourceHydrator": {"drySource": {"path": "a"}}})", R"({"source": {"path": "out"}})");
    json& operation = object["status"]["sourceHydrator"]["currentOperation"];
    operation["phase"] = phase;
    operation["sourceHydrator"]["drySource"]["path"] = path;
    return object;
  };
  expect({{app, patched(healthy, R"({"metadata": {"annotations": {"argocd.argoproj.io/refresh": "hard"}}})"), "Waiting",
           "a refresh is requested"},
          {app, refused, "Waiting", "is Unknown; it reports InvalidSpecError: no project"},
          {app, patched(refused, R"({"spec": {"source": {"path": "a"}}})"), "Waiting", "differs; it reports Invalid"},
          {app, hydrated("a", "Hydrated"), "Open", "is ready"},
          {app, hydrated("b", "Hydrated"), "Waiting", "spec.sourceHydrator differs"},
          {app, hydrated("a", "Hydrating"), "Waiting", "not hydrated yet"},
          {app, hydrated("a", "Failed"), "Waiting", "hydration has failed"}});
  EXPECT_THAT(decided(app, refused, "g").message(), testing::EndsWith("InvalidSpecError"));
}

TEST(GateWellKnown, a_failed_sync_counts_only_for_its_own_revisions_and_sources) {
  const auto after_sync = [](const char* spec, const char* revisions, const char* patch) {
    json object = application(spec, spec);
    object["status"]["sync"].update(json::parse(revisions));
    object["status"]["operationState"] =
        patched({{"phase", "Failed"}, {"syncResult", patched(json::parse(spec), revisions)}}, patch);
    return object;
  };
  for (const auto& [spec, revisions] :
       {std::pair(R"({"source": {"path": "a"}})", R"({"revision": "2"})"),
        std::pair(R"({"sources": [{"path": "a"}, {"path": "b"}]})", R"({"revisions": ["1", "2"]})")}) {
    expect({{app, after_sync(spec, revisions, "{}"), "Waiting", "phase is Failed"}});
    for (const char* patch : {R"({"syncResult": {"revision": "", "revisions": ["1", "1"]}})",
                              R"({"syncResult": {"source": {"path": "c"}, "sources": [{"path": "a"}, {"path": "c"}]}})",
                              R"({"operation": {"sync": {"dryRun": true}}, "finishedAt": "2023-11-14T22:13:21Z"})"})
      expect({{app, after_sync(spec, revisions, patch), "Open", "is ready"}});
  }
}

TEST(GateWellKnown, degraded_fails_and_shows_a_form_that_waits_for_the_recovery) {
  const json healthy = application("{}", "{}");
  const json degraded = patched(healthy, R"({"status": {"health": {"status": "Degraded"},
    "operationState": {"phase": "Succeeded", "message": "successfully synced"}}})");
  const json aborted = {{"status", {{"phase", "Degraded"}, {"message", std::string(900, 'a')}}}};
  const std::string form = "Application.argoproj.io/x=Healthy";
  expect({{app, degraded, "Failed", "is Degraded. To wait until it recovers, write Application.argoproj.io/x=Healthy"},
          {form, degraded, "Waiting", "is not Healthy but Degraded"},
          {form, patched(healthy, R"({"status": {"sync": {"status": "OutOfSync"}}})"), "Waiting", "OutOfSync"},
          {form, healthy, "Open", "is ready"},
          {"Rollout.argoproj.io/x:Ready", aborted, "Failed", "write Rollout.argoproj.io/x=Healthy"},
          {"Rollout.argoproj.io/x=Healthy", aborted, "Waiting", "is not Healthy but Degraded"},
          {"Rollout.argoproj.io/x=healthy", patched(aborted, R"({"status": {"phase": "Healthy"}})"), "Open", ""}});
  const json with_most_fields = json::parse(R"({"for": "Application.argoproj.io/x",
    "failOn": {"field": {"path": "status.conditions[*].type", "value": "SyncError"}}})");
  EXPECT_THAT(decided(with_most_fields, degraded, "g").message(), testing::EndsWith(form));
}

json route(const std::vector<json>& of_edge, const std::vector<json>& of_inner) {
  json object =
      json::parse(R"({"spec": {"parentRefs": [{"name": "edge"}, {"name": "inner", "sectionName": "http"}]}})");
  json& parents = object["status"]["parents"];
  parents.push_back({{"parentRef", {{"name", "former"}}}, {"conditions", json::array({is("Accepted", "False", 1)})}});
  parents.push_back({{"parentRef", {{"name", "edge"}, {"namespace", "ns"}}}, {"conditions", of_edge}});
  if (!of_inner.empty())
    parents.push_back({{"parentRef", {{"name", "inner"}, {"sectionName", "http"}}}, {"conditions", of_inner}});
  return object;
}

TEST(GateWellKnown, each_parent_of_a_route_must_accept_it) {
  const std::string name = "HTTPRoute.gateway.networking.k8s.io/x";
  const json yes = is("Accepted");
  const json refused = route({yes}, {is("Accepted", "False")});
  for (const std::string& condition : {name, name + ":Accepted", std::string("widget/x:Accepted")}) {
    expect({{condition, route({yes}, {yes}), "Open", ""},
            {condition, refused, "Waiting", "for parent inner/http: Why"},
            {condition, route({yes}, {}), "Waiting", "for parent inner/http, which has not answered"},
            {condition, route({yes}, {is("Accepted", "True", 1)}), "Waiting", old}});
  }
  const json unresolved = route({yes, is("ResolvedRefs", "False")}, {yes});
  expect({{name, unresolved, "Waiting", "ResolvedRefs is False for parent edge"},
          {name + ":Accepted", unresolved, "Open", "Accepted is True"},
          {name + ":Acepted", unresolved, "Waiting", "its conditions are Accepted, ResolvedRefs"}});
  EXPECT_THAT(decided(name, refused, "g").message(), HasSubstr("for a parent: Why"));
  const json fails = {{"for", name}, {"failOn", {{"condition", {{"type", "Accepted"}, {"status", "False"}}}}}};
  EXPECT_EQ(decided(fails, refused).phase(), "Failed");
}

/// An entry of status.parents or status.ancestors.
json entry(const char* reference, const std::vector<json>& conditions, const char* controller = "a") {
  return {{"parentRef", json::parse(reference)},
          {"ancestorRef", json::parse(reference)},
          {"controllerName", controller},
          {"conditions", conditions}};
}

constexpr const char* edge = R"({"name": "edge"})";
constexpr const char* foreign_edge = R"({"name": "edge", "namespace": "other"})";

TEST(GateWellKnown, only_a_current_entry_of_the_same_parent_replaces_an_old_one) {
  const auto answered = [](const std::vector<json>& entries) {
    return patched({{"status", {{"parents", entries}}}}, R"({"spec": {"parentRefs": [{"name": "edge"}]}})");
  };
  const json accepted = entry(edge, {is("Accepted")});
  const json previous = entry(edge, {is("Accepted", "True", 1)}, "b");
  const json mistyped = entry(R"({"name": "edge", "sectionName": "htp"})", {is("Accepted", "False", 1)});
  for (const char* kind : {"HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"}) {
    const std::string name = kind + std::string(".gateway.networking.k8s.io/x");
    expect({{name, answered({mistyped, accepted}), "Open", "is ready"},
            {name + ":Accepted", answered({accepted, previous}), "Open", "is True"},
            {name, patched(answered({mistyped, accepted}), R"({"spec": null})"), "Open", "is ready"},
            {name, answered({mistyped, previous}), "Waiting", old},
            {name, answered({previous, entry(foreign_edge, {is("Accepted")})}), "Waiting", old},
            {name, answered({entry(foreign_edge, {is("Accepted")})}), "Waiting", "Accepted is not True"},
            {name, answered({previous, entry(edge, {is("Accepted", "False")})}), "Waiting", "Accepted is False"},
            {name, answered({accepted, entry(edge, {is("Accepted", "False")}, "b")}), "Waiting", "Accepted is False"},
            {name, answered({entry(edge, {is("Accepted"), is("PartiallyInvalid")})}), "Waiting", "PartiallyInvalid"}});
  }
}

TEST(GateWellKnown, the_controller_that_serves_the_target_of_a_policy_decides) {
  const std::string name = "BackendTLSPolicy.gateway.networking.k8s.io/x";
  const auto answered = [](const std::vector<json>& entries) { return json{{"status", {{"ancestors", entries}}}}; };
  const json accepted = entry(edge, {is("Accepted")});
  const json not_found = patched(is("Accepted", "False"), R"({"reason": "TargetNotFound"})");
  expect({{name, answered({accepted, entry(foreign_edge, {not_found}, "b")}), "Open", "is ready"},
          {name, answered({accepted, entry(foreign_edge, {not_found})}), "Waiting", "TargetNotFound"},
          {name, answered({entry(edge, {not_found}), entry(edge, {not_found}, "b")}), "Waiting", "TargetNotFound"},
          {name, answered({accepted, entry(edge, {is("Accepted", "False", 1)}, "b")}), "Open", "is ready"},
          {name, answered({accepted, entry(foreign_edge, {is("Accepted", "True", 1)})}), "Waiting", old},
          {name, answered({entry(edge, {is("Accepted"), is("ResolvedRefs", "Unknown")})}), "Waiting", "is Unknown"}});
}

TEST(GateWellKnown, listeners_and_ancestors_have_conditions_too) {
  const std::string name = "Gateway.gateway.networking.k8s.io/x";
  const json programmed = with({is("Accepted"), is("Programmed")});
  const json no_certificate = patched(programmed, R"({"status": {"listeners": [{"name": "https",
    "conditions": [{"type": "ResolvedRefs", "status": "False"}]}]}})");
  const json policy = json::parse(R"({"status": {"ancestors": [{"ancestorRef": {"name": "edge"},
    "conditions": [{"type": "Accepted", "status": "False"}]}]}})");
  const json conflicted = patched(programmed, R"({"status": {"listeners": [{"name": "https",
    "conditions": [{"type": "Conflicted", "status": "True"}]}]}})");
  expect({{name, programmed, "Open", "is ready"},
          {name, with({is("Accepted"), is("Programmed"), is("ResolvedRefs", "False")}), "Waiting", "ResolvedRefs"},
          {"ListenerSet.gateway.networking.k8s.io/x", conflicted, "Waiting", "Conflicted is True for listener https"},
          {"ReferenceGrant.gateway.networking.k8s.io/x", json::object(), "Open", "is ready"},
          {name, with({is("Accepted"), is("Programmed", "False")}), "Waiting", "Programmed is not True"},
          {name, no_certificate, "Waiting", "ResolvedRefs is False for listener https"},
          {name + ":Programmed", no_certificate, "Open", "is True"},
          {name + ":ResolvedRefs", no_certificate, "Waiting", "for listener https"},
          {"GatewayClass.gateway.networking.k8s.io/x", with({is("Accepted", "Unknown")}), "Waiting", "Accepted"},
          {"widget/x:Accepted", policy, "Waiting", "for ancestor edge"},
          {"widget/x", policy, "Waiting", "for ancestor edge"}});
}

TEST(GateWellKnown, each_guess_about_another_type_is_said) {
  EXPECT_THAT(decided("note/x", json::object()).events, testing::Contains("NoReadyCondition"));
  World world = waiting_for("note", {{"selector", "a=b"}});
  world.objects["note/a=b"] = {whole({{"metadata", {{"name", "guessed"}}}}),
                               whole(patched(with({is("Ready")}), R"({"metadata": {"name": "ready"}})"))};
  EXPECT_THAT(decide(world).conditions.at("Guessed")["message"].get<std::string>(), HasSubstr("note guessed"));
  EXPECT_EQ(decide(world).conditions.at("Guessed")["status"], true) << "an open Gate looks at nothing";
  expect({{"widget/x", with({is("Available"), is("Healthy", "False")}), "Waiting", "Healthy is False"},
          {"widget/x", with({is("Succeeded", "Unknown")}), "Waiting", "Succeeded is Unknown"},
          {"widget/x", with({is("Available", "True", 1)}), "Waiting", old},
          {"widget/x", json::parse(R"({"status": {"phase": "Progressing"}})"), "Waiting", "Progressing"},
          {"widget/x:Up", patched(with({is("Up")}), R"({"status": {"observedGeneration": 0}})"), "Waiting",
           "keeps no observedGeneration"}});
}

TEST(GateElements, each_element_must_have_the_field) {
  const json object = json::parse(R"({"all": [{"n": 1}, {"n": 1}], "some": [{"n": 1}, {"m": 1}],
    "map": {"a": {"n": 1}, "b": {}}, "a[*]": {"n": 1},
    "lists": [{"l": [{"n": 1}, {"n": 1}]}, {"l": []}], "gaps": [{"l": [{"n": 1}, {"n": 1}]}, {}],
    "typed": [{"l": [{"t": "a]", "n": 1}, {"t": "b"}]}, {"l": [{"t": "a]", "n": 1}]}]})");
  for (const char* path : {"{.some[*].n}", "{.some[*].n}=1", "{.some[*].n}!=2", "{.some[0:2].n}", "{.map.*.n}",
                           "{..some[*].n}", "{.lists[*].l[*].n}", "{.lists[*].l[*]}", "{.gaps[*].l[*].n}",
                           "{.typed[*].l[*].n}", "{.typed[*].l[?(@.t=='b')].t}"})
    expect({{std::string("widget/x:") + path, object, "Waiting", "is missing in some elements"}});
  for (const char* path : {"{.all[*].n}", "{.all[*].n}=1", "{.some[0].n}", "{.some[*]}", "{.some[?(@.n)].n}", "{..n}",
                           "{..[*].m}", "{['a[*]'].n}", "{.typed[*].l[?(@.t=='a]')].n}=1"})
    expect({{std::string("widget/x:") + path, object, "Open", ""}});
  const json fails = {{"for", "widget/x:Up"}, {"failOn", {{"field", {{"path", "some[*].n"}, {"value", 1}}}}}};
  EXPECT_EQ(decided(fails, object).phase(), "Failed");
}

TEST(GateKeys, a_key_may_have_dots) {
  const json object = json::parse(R"({"data": {"tls.crt": "a", ".dockerconfigjson": "b", "one": {"two": 1}},
    "metadata": {"labels": {"app.kubernetes.io/name": "web"}}})");
  expect({{"secret/x:{.data.tls.crt}", object, "Open", "exists"},
          {"secret/x:{.data.tls\\.crt}!=''", object, "Open", "holds"},
          {"secret/x:{.data..dockerconfigjson}", object, "Open", "exists"},
          {"secret/x:{.data.tls.key}", object, "Waiting", "{.data['tls.key']} matches nothing"},
          {"configmap/x:{.data.tls.crt}=a", object, "Open", "holds"},
          {"widget/x:{.data.one.two}=1", object, "Open", "holds"},
          {"widget/x:{.metadata.labels.app.kubernetes.io/name}=web", object, "Open", "holds"}});
}

TEST(GateKeys, no_message_has_a_value_of_a_secret) {
  for (const char* condition : {"secret/x:{.data.a}=4711", "Secrets.v1/x:{..a}!=4711", "secret/x:{.*.a}>4711",
                                "secret/x:{.data.a}+failOn:{.data.b}=4711"}) {
    const Shown shown = decided(condition, json::object());
    EXPECT_THAT(shown.conditions.at("Ready")["message"].get<std::string>(),
                testing::AllOf(HasSubstr("compares no value"), Not(HasSubstr("4711"))));
  }
  const json copied = json::parse(R"({"metadata": {"annotations": {"copy": "4711"}}})");
  EXPECT_THAT(decided("secret/x:{.metadata.annotations.copy}=a", copied).message(), testing::EndsWith("does not hold"));
}

}  // namespace
}  // namespace konductor::gate_test::well_known

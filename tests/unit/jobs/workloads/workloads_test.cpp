#include "jobs/controller/pod_lists.hpp"
#include "jobs/controller/workload_patches.hpp"
#include "jobs/workloads/workload_rows.hpp"
#include "tests/support/view_events.hpp"
#include "tests/unit/jobs/job_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <random>
#include <string_view>

namespace konductor::test {
namespace {

using jobs::Step;
using nlohmann::json;
using testing::HasSubstr;
using testing::IsEmpty;
using namespace std::chrono_literals;

constexpr const char* completed_label = "workflows.argoproj.io/completed";

const jobs::WorkloadType& built_in(std::string_view name) {
  return *jobs::find_workload_type(name, jobs::built_in_types());
}

json granted_for(const jobs::WorkloadType& type, const std::string& uid = "t1") {
  auto ticket = KeptTicket{.uid = uid, .phase = "Granted"}.object();
  ticket["metadata"]["annotations"][jobs::job_kind_annotation] =
      jobs::is_always_on(type) ? type.kind : type.full_kind();
  return ticket;
}

/// An object of a built-in type that asks for widget w, and its claim, which is granted.
struct WorkloadBench {
  WorkloadBench(const std::string& name, const json& spec) : type(&built_in(name)), object(JobObject{}.object()) {
    object["spec"] = spec;
    claims = {jobs::parse_managed_claim(granted_for(*type), kinds.front(), jobs::built_in_types()).value()};
  }
  WorkloadBench(const WorkloadBench&) = delete;
  WorkloadBench& operator=(const WorkloadBench&) = delete;

  [[nodiscard]] jobs::Workload job() const { return jobs::parse_workload(object, *type).value(); }
  [[nodiscard]] Step::Kind step() const {
    const auto now = job();
    return jobs::next_step(&now, claims, jobs::requirements_of(now, kinds), {.now = kube::WallTime{3000s}}).kind;
  }
  [[nodiscard]] std::string remark() const {
    const auto event = jobs::explain(job(), claims, jobs::requirements_of(job(), kinds)).event;
    return event ? event->reason + ": " + event->message : "";
  }
  void write(const kube::Request& request) { object.merge_patch(json::parse(request.body)); }
  void start() { write(jobs::resume_workload(job(), claims)); }
  json& labels() { return object["metadata"]["labels"]; }
  json& annotations() { return object["metadata"]["annotations"]; }

  std::vector<core::KindDeclaration> kinds = {widgets()};
  const jobs::WorkloadType* type;
  json object;
  std::vector<jobs::ManagedClaim> claims;
};

json with_condition(const char* type, const char* status) {
  return {{"status", {{"conditions", json::array({{{"type", type}, {"status", status}}})}}}};
}

TEST(Workloads, start_and_end_by_their_rows) {
  struct Case {
    const char* type;
    const char* held;
    const char* started;
    json goes_on;
    json fails;
    const char* pods;  // empty: its members come first
  };
  const auto spark = [](const char* state) { return json{{"status", {{"applicationState", {{"state", state}}}}}}; };
  const std::vector<Case> cases = {
      {"taskrun", R"({"status":"TaskRunPending"})", "{}", with_condition("Succeeded", "Unknown"),
       with_condition("Succeeded", "False"), "tekton.dev/taskRunUID=j1"},
      {"pipelinerun", R"({"status":"PipelineRunPending"})", "{}", with_condition("Succeeded", "Unknown"),
       with_condition("Succeeded", "False"), ""},
      {"workflow",
       R"({"suspend":true})",
       R"({"suspend":false})",
       {{"metadata", {{"labels", {{completed_label, "false"}}}}}},
       {{"metadata", {{"labels", {{completed_label, "true"}}}}}},
       "workflows.argoproj.io/workflow=nightly"},
      {"sparkapplication", R"({"suspend":true})", R"({"suspend":false})", spark("SUBMISSION_FAILED"), spark("FAILED"),
       "sparkoperator.k8s.io/app-name=nightly"},
      {"trainjob", R"({"suspend":true})", R"({"suspend":false})", with_condition("Failed", "False"),
       with_condition("Failed", "True"), ""},
      {"mpijob", R"({"runPolicy":{"cleanPodPolicy":"All","suspend":true}})",
       R"({"runPolicy":{"cleanPodPolicy":"All","suspend":false}})", with_condition("Failed", "True"),
       json::parse(R"({"status":{"completionTime":"1970-01-01T00:50:00Z"}})"),
       "training.kubeflow.org/job-name=nightly,training.kubeflow.org/operator-name=mpi-operator"},
  };
  for (const auto& one : cases) {
    SCOPED_TRACE(one.type);
    WorkloadBench workload(one.type, json::parse(one.held));
    EXPECT_EQ(workload.step(), Step::Kind::start);
    workload.start();
    EXPECT_EQ(workload.object["spec"].dump(), one.started);
    workload.object.merge_patch(one.goes_on);
    EXPECT_EQ(workload.step(), Step::Kind::none);
    workload.object.merge_patch(one.fails);
    EXPECT_FALSE(workload.job().succeeded);
    EXPECT_EQ(workload.step(), workload.type->can_restart ? Step::Kind::suspend : Step::Kind::remove);
    EXPECT_EQ(jobs::selector_of_pods(workload.claims.front()), one.pods);
  }
}

TEST(Workloads, a_failure_overrules_a_success_only_if_the_row_says_so) {
  for (const std::string& type : std::vector<std::string>{"pytorchjob", "mpijob"}) {
    WorkloadBench workload(type, json::object());
    workload.object.merge_patch(with_condition("Succeeded", "True"));
    EXPECT_TRUE(workload.job().succeeded) << type;
    workload.object["status"]["conditions"].push_back({{"type", "Failed"}, {"status", "True"}});
    EXPECT_TRUE(workload.job().finished) << type;
    EXPECT_EQ(workload.job().succeeded, type == "mpijob") << type;
  }
}

TEST(Workloads, a_child_asks_for_nothing) {
  WorkloadBench child("taskrun", json::object());
  child.claims.clear();
  EXPECT_THAT(child.remark(), HasSubstr("Create such TaskRuns with spec.status: TaskRunPending"));
  child.labels()["tekton.dev/pipelineRunUID"] = "parent";
  EXPECT_EQ(child.remark(), "");
  EXPECT_THAT(jobs::requirements_of(child.job(), child.kinds).all, IsEmpty());
}

TEST(Workloads, a_parent_keeps_its_place_while_a_child_can_create_a_pod) {
  const WorkloadBench parent("pipelinerun", json::object());
  const auto& claim = parent.claims.front();
  EXPECT_THAT(jobs::list_children(claim, kube::PagedList(500)).target, HasSubstr("/taskruns?"));
  json child = JobObject{.labels = {{"tekton.dev/pipelineRunUID", "j1"}}}.object();
  EXPECT_EQ(jobs::selector_of_pods(claim, jobs::with_page({}, claim, {{"items", json::array({child})}})), "");
  child.merge_patch(with_condition("Succeeded", "False"));
  EXPECT_EQ(jobs::selector_of_pods(claim, jobs::with_page({}, claim, {{"items", json::array({child})}})),
            "tekton.dev/pipelineRunUID=j1");
}

TEST(Workloads, a_copy_of_a_started_parent_waits_and_gets_a_label_of_its_own) {
  WorkloadBench copy("pipelinerun", {{"status", "PipelineRunPending"}});
  copy.labels()[jobs::run_label] = "of-the-original";
  EXPECT_EQ(copy.step(), Step::Kind::start);
  copy.start();
  EXPECT_EQ(copy.labels()[jobs::run_label], "j1");
}

TEST(Workloads, a_deleted_parent_keeps_its_place_while_a_nested_run_or_its_pod_goes_on) {
  JobBench bench({widgets()}, jobs::built_in_types());
  for (std::size_t type = 2; type < jobs::built_in_types().size(); ++type)
    bench.machine.on_workload(mark(kube::ViewEvent::Kind::failed), type);
  bench.start({}, {granted_for(built_in("pipelinerun"))});
  bench.refuse(bench.only(), 404, "NotFound");
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pass(1s);
  const json goes_on = JobObject{.uid = "child"}.object();
  for (const std::string plural : {"pipelineruns", "taskruns", "pods"}) {
    const auto list = bench.only();
    EXPECT_EQ(about(list), "GET " + plural);
    EXPECT_THAT(list.request.target, HasSubstr("run-uid%3Dj1"));
    bench.answer(list, {{"items", json::array({goes_on})}});
    EXPECT_THAT(bench.work(), IsEmpty());
    bench.pass(1s);
    const auto again = bench.only();
    EXPECT_EQ(again.request.target, list.request.target);
    bench.answer(again, {{"items", json::array()}});
  }
  EXPECT_THAT(bench.only().request.target, HasSubstr("pipelineRunUID%3Dj1")) << "a former release set no label";
}

TEST(Workloads, keep_their_claims_while_a_submission_may_still_create_a_pod) {
  struct Case {
    const char* state;  // when the application is stopped or deleted
    bool is_deleted;
    const char* next_state;  // 30 s later; empty: no change
    std::chrono::seconds first_pod_list;
  };
  const std::vector<Case> cases = {
      {"RUNNING", false, "", 1s},   {"RUNNING", true, "", 1s},        {"RESUMING", false, "SUSPENDED", 31s},
      {"RESUMING", false, "", 61s}, {"PENDING_RERUN", true, "", 61s}, {"", true, "", 61s}};
  const jobs::WorkloadType& spark = built_in("sparkapplication");
  const auto index = static_cast<std::size_t>(&spark - jobs::built_in_types().data());
  for (const auto& one : cases) {
    JobBench bench({widgets()}, jobs::built_in_types());
    for (std::size_t type = 2; type < jobs::built_in_types().size(); ++type)
      bench.machine.on_workload(mark(kube::ViewEvent::Kind::failed), type);
    std::uint64_t rv = 200;
    const auto show = [&](kube::ViewEvent::Kind change, bool is_suspended, const char* state) {
      auto app =
          JobObject{.rv = ++rv, .suspended = is_suspended, .annotations = {{jobs::started_annotation, "t1"}}}.object();
      app["status"]["applicationState"]["state"] = state;
      bench.machine.on_workload(event_about(change, app), index);
    };
    using Change = kube::ViewEvent::Kind;
    show(Change::apply, /*is_suspended=*/false, one.state);
    bench.start({}, {granted_for(spark)});
    show(one.is_deleted ? Change::remove : Change::apply, !one.is_deleted, one.state);
    auto waited = 0s;
    const auto is_pod_list = [](const jobs::Outgoing& out) { return about(out) == "GET pods"; };
    while (std::ranges::none_of(bench.work(), is_pod_list) && waited < 2min) {
      bench.pass(1s);
      waited += 1s;
      if (waited == 30s && *one.next_state != '\0') show(Change::apply, /*is_suspended=*/true, one.next_state);
    }
    EXPECT_EQ(waited.count(), one.first_pod_list.count()) << one.state << (one.is_deleted ? ", deleted" : ", stopped");
  }
}

TEST(Workloads, a_graceful_cancel_is_no_start) {
  for (const char* status : {"CancelledRunFinally", "StoppedRunFinally"}) {
    WorkloadBench run("pipelinerun", {{"status", status}});
    run.claims.clear();
    EXPECT_EQ(run.step(), Step::Kind::none);
    EXPECT_EQ(run.remark(), "");
  }
}

TEST(Workloads, start_without_kueue_if_it_admits_only_their_pods) {
  for (const char* name : {"pipelinerun", "taskrun", "workflow"}) {
    for (const bool is_gated : {false, true}) {
      SCOPED_TRACE(name);
      WorkloadBench workload(name, json::object());
      workload.write(jobs::suspend_workload(workload.job()));
      workload.labels()[jobs::queue_label] = "q";
      if (is_gated) workload.annotations()[jobs::admission_annotation] = jobs::admission_name;
      EXPECT_EQ(workload.step(), Step::Kind::start);
      workload.start();
      EXPECT_FALSE(workload.job().has_suspend_value);
      EXPECT_FALSE(workload.job().blocks_kueue_admission());
      EXPECT_EQ(workload.remark(), "");
    }
  }
}

TEST(Workloads, one_that_waits_in_vain_is_cancelled_if_its_type_allows_that) {
  WorkloadBench workflow("workflow", {{"suspend", true}});
  WorkloadBench run("pipelinerun", {{"status", "PipelineRunPending"}});
  for (auto* one : {&workflow, &run}) {
    one->claims.clear();
    one->annotations()[jobs::timeout_annotation] = "1m";
  }
  EXPECT_EQ(workflow.step(), Step::Kind::create_claim);
  EXPECT_EQ(run.step(), Step::Kind::fail);
  run.write(jobs::fail_workload(run.job(), {}, {}));
  EXPECT_EQ(run.object["spec"]["status"], "Cancelled");
  EXPECT_EQ(run.step(), Step::Kind::none);
  EXPECT_EQ(run.remark(), "") << "cancelling is no start";
}

TEST(Workloads, a_pause_keeps_the_claim_and_a_stop_gives_it_up) {
  WorkloadBench workflow("workflow", {{"suspend", true}});
  workflow.start();
  workflow.object["spec"]["suspend"] = true;
  EXPECT_EQ(workflow.step(), Step::Kind::none);
  EXPECT_THAT(workflow.remark(), HasSubstr("Paused: the Workflow is suspended, and keeps widget w"));
  json copy = workflow.object;
  copy["metadata"]["uid"] = "j2";
  EXPECT_TRUE(jobs::parse_workload(copy, *workflow.type)->is_waiting());
  workflow.annotations()[jobs::stop_annotation] = "";
  EXPECT_EQ(workflow.step(), Step::Kind::suspend);
  workflow.write(jobs::suspend_workload(workflow.job()));
  EXPECT_EQ(workflow.step(), Step::Kind::remove);
}

TEST(Workloads, a_success_is_reported_after_the_object_is_held_again) {
  WorkloadBench workflow("workflow", {{"suspend", true}});
  workflow.kinds.front().holders_report = true;
  workflow.start();
  workflow.labels()[completed_label] = "true";
  workflow.object["status"]["phase"] = "Succeeded";
  workflow.write(jobs::suspend_workload(workflow.job()));
  const auto job = workflow.job();
  EXPECT_STREQ(jobs::next_step(&job, workflow.claims, {}).outcome, core::work_succeeded);
}

TEST(Workloads, are_refused_if_their_place_could_not_be_counted_or_freed) {
  const WorkloadBench lasting("mpijob", {{"runPolicy", {{"suspend", true}}}});
  EXPECT_THAT(lasting.remark(), HasSubstr("InvalidRequest: spec.runPolicy.cleanPodPolicy must be Running or All"));
  WorkloadBench spark("sparkapplication", {{"suspend", true}});
  spark.annotations()["sync.konductor.io/units"] = "pods";
  EXPECT_THAT(spark.remark(), HasSubstr("cannot count the Pods of a SparkApplication"));
  spark.annotations().clear();
  spark.object["metadata"]["name"] = std::string(64, 'a');
  EXPECT_THAT(spark.remark(), HasSubstr("at most 63 characters"));
}

TEST(QueuedJob, lets_kueue_admit_it_and_keeps_its_claim_through_evictions) {
  for (const std::string others : {"", "example.com/a"}) {
    WorkloadBench queued("job", {{"suspend", true}});
    queued.labels()[jobs::queue_label] = "q";
    queued.annotations()[jobs::admission_annotation] = (others.empty() ? "" : others + ", ") + jobs::admission_name;
    EXPECT_EQ(queued.step(), Step::Kind::start);
    queued.start();
    EXPECT_EQ(queued.object["spec"], (json{{"suspend", true}, {"podReplacementPolicy", "Failed"}}));
    EXPECT_EQ(queued.annotations().value(jobs::admission_annotation, "none"), others.empty() ? "none" : others);
    EXPECT_EQ(queued.step(), Step::Kind::none);
    EXPECT_EQ(queued.remark(), "");
    queued.annotations()[jobs::stop_annotation] = "";
    EXPECT_EQ(queued.step(), Step::Kind::none);
    EXPECT_THAT(queued.remark(), HasSubstr("AnnotationIgnored: sync.konductor.io/stop has no effect"));
    queued.object.merge_patch(with_condition("Complete", "True"));
    EXPECT_EQ(queued.step(), Step::Kind::remove);
  }
}

TEST(QueuedJob, says_when_it_does_not_wait_as_its_author_believes) {
  WorkloadBench queued("job", {{"suspend", true}});
  queued.annotations()[jobs::admission_annotation] = jobs::admission_name;
  EXPECT_THAT(queued.remark(), HasSubstr("lacks the label kueue.x-k8s.io/queue-name"));
  queued.labels()[jobs::queue_label] = "q";
  queued.object["spec"]["suspend"] = false;
  EXPECT_THAT(queued.remark(), HasSubstr("ManagedByKueue: the Job runs without Konductor's limit"));
  queued.object["spec"]["suspend"] = true;
  queued.labels().erase("sync.konductor.io/widget");
  EXPECT_THAT(queued.remark(), HasSubstr("lacks a label of Konductor"));
}

/// Shows the machine a claim of a Workflow while no type but Job is served. Returns what it asks then.
std::vector<jobs::Outgoing> restart_without_the_type(JobBench& bench) {
  for (std::size_t type = 2; type < bench.machine.view().types().size(); ++type)
    bench.machine.on_workload(mark(kube::ViewEvent::Kind::failed), type);
  bench.start({}, {granted_for(built_in("workflow"))});
  for (const auto& question : bench.work())
    bench.machine.on_response(question.id, kube::Response{.status = 404, .body = "404 page not found", .date = {}},
                              bench.now);
  return bench.work();
}

TEST(MissingType, frees_a_place_only_if_its_crd_is_gone) {
  for (const int status : {200, 403, 404}) {
    JobBench bench({widgets()}, jobs::built_in_types());
    const auto questions = restart_without_the_type(bench);
    ASSERT_EQ(questions.size(), 1U);
    EXPECT_THAT(questions[0].request.target, testing::EndsWith("/customresourcedefinitions/workflows.argoproj.io"));
    if (status == 200) bench.answer(questions[0], json::object());
    if (status != 200) bench.refuse(questions[0], status, status == 404 ? "NotFound" : "Forbidden");
    EXPECT_THAT(bench.work(), IsEmpty());
    EXPECT_EQ(bench.machine.take_log().size(), status == 404 ? 0U : 1U);
    bench.pass(1min);
    EXPECT_EQ(about(bench.only()), status == 404 ? "GET pods" : "GET workflows/nightly");
  }
}

TEST(MissingType, that_is_turned_off_keeps_its_claims_and_warns) {
  JobBench bench;
  EXPECT_THAT(restart_without_the_type(bench), IsEmpty());
  EXPECT_THAT(bench.machine.take_log().at(0).text,
              HasSubstr("for a Workflow.argoproj.io, and that type is not turned"));
}

/// A Workflow that people pause, stop and retry as the admission policy allows, and replicas that all lead. Each
/// decides on any earlier states of the Workflow and of its claim, and finds no Pod that runs.
class Restarts {
 public:
  explicit Restarts(unsigned seed) : random_(seed) {}

  void turn() { return pick(3) == 0 ? change() : decide(); }
  [[nodiscard]] bool exceeds() const {
    const auto job = jobs::parse_workload(objects_.back(), *first_.type).value();
    return !job.has_suspend_value && !job.finished && claims_.back() != started_with_;
  }

  int starts = 0;

 private:
  std::size_t pick(std::size_t below) { return random_() % below; }
  std::size_t look(std::size_t states) { return states - 1 - std::min(states - 1, pick(2) * pick(8)); }

  void change() {
    json object = objects_.back();
    json& metadata = object["metadata"];
    switch (pick(6)) {
      case 0: metadata["labels"][completed_label] = "true"; break;
      case 1: metadata["labels"].erase(completed_label); break;
      case 2: object["spec"]["suspend"] = true; break;
      case 3: metadata["annotations"][jobs::stop_annotation] = ""; break;
      case 4: metadata["annotations"].erase(jobs::stop_annotation); break;
      default:
        if (metadata["annotations"].contains(jobs::running_annotation)) object["spec"]["suspend"] = false;
    }
    objects_.push_back(std::move(object));
  }

  void decide() {
    const auto seen = look(objects_.size());
    const std::string uid = claims_.at(look(claims_.size()));
    auto claims = uid.empty() ? std::vector<jobs::ManagedClaim>{} : first_.claims;
    for (auto& claim : claims) claim.claim.metadata.uid = uid;
    const auto job = jobs::parse_workload(objects_.at(seen), *first_.type).value();
    const auto step = jobs::next_step(&job, claims, jobs::requirements_of(job, first_.kinds)).kind;
    const bool is_confirmed = uid == claims_.back();
    if (step == Step::Kind::create_claim && claims_.back().empty())
      claims_.push_back("t" + std::to_string(claims_.size()));
    if (step == Step::Kind::remove && is_confirmed) claims_.emplace_back();
    if (seen + 1 != objects_.size()) return;  // a write would be a conflict
    if (step == Step::Kind::suspend) write(jobs::suspend_workload(job));
    if (step == Step::Kind::mark_spent && is_confirmed) write(jobs::mark_claim_spent(job, claims.front()));
    if (step != Step::Kind::start || !is_confirmed) return;
    write(jobs::resume_workload(job, claims));
    started_with_ = uid;
    ++starts;
  }

  void write(const kube::Request& request) { objects_.push_back(patched(objects_.back(), request.body, 1)); }

  const WorkloadBench first_{"workflow", {{"suspend", true}}};
  std::vector<json> objects_ = {first_.object};
  std::vector<std::string> claims_ = {""};  // the UID of the claim in each state; empty: there is none
  std::string started_with_;
  std::mt19937 random_;
};

TEST(Restarts, never_run_without_a_claim_whatever_old_states_replicas_see) {
  int later_starts = 0;
  for (unsigned seed = 0; seed < 60; ++seed) {
    Restarts restarts(seed);
    for (int turn = 0; turn < 120; ++turn) {
      restarts.turn();
      ASSERT_FALSE(restarts.exceeds()) << "seed " << seed << ", turn " << turn;
    }
    later_starts += std::max(restarts.starts - 1, 0);
  }
  EXPECT_GT(later_starts, 30);
}

}  // namespace
}  // namespace konductor::test

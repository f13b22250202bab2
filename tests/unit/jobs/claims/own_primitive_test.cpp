// Jobs that have a primitive of their own, here a widget that is made from the annotation "behind".
#include "jobs/claims/own_primitive.hpp"

#include "jobs/workloads/annotation_values.hpp"
#include "tests/unit/jobs/job_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

namespace konductor::test {
namespace {

using nlohmann::json;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using namespace std::chrono_literals;

core::KindDeclaration made_widgets() {
  auto kind = widgets();
  kind.mode = core::Mode::observed;
  kind.wait.open_phase = "Open";
  kind.wait.failed_phase = "Failed";
  kind.since_field = "from";
  kind.for_job = {"behind", "parts", "text", "user"};
  // An item is TYPE/NAME, with a question mark if the object only has to exist.
  kind.facts.describe = [](const core::FactsInput& question) -> Result<core::Facts> {
    core::Facts facts;
    const auto spec = nlohmann::json::parse(question.primitive.spec);
    for (const auto& part : spec["parts"]) {
      const std::string item = part["text"];
      const auto slash = item.find('/');
      facts.dependencies.push_back({.type = item.substr(0, slash),
                                    .name = item.substr(slash + 1, item.find('?') - slash - 1),
                                    .needs_no_run = item.ends_with('?')});
    }
    return facts;
  };
  return kind;
}

JobObject follower(const std::string& list, Annotations more = {}, const std::string& name = "nightly") {
  more.emplace_back("sync.konductor.io/behind", list);
  return {.name = name,
          .uid = name == "nightly" ? "j1" : name,
          .labels = {{jobs::wait_label, "true"}},
          .annotations = more};
}

/// The widget of Job nightly. `condition` is True, with the message "because".
json own_widget(const std::string& phase, const std::string& condition = {}, const std::string& list = "job/a") {
  json made = Widget{.name = "nightly-j1", .status = {{"phase", phase}}}.object();
  made["metadata"]["annotations"]["sync.konductor.io/behind"] = list;
  if (!condition.empty())
    made["status"]["conditions"] = {
        {{"type", condition}, {"status", "True"}, {"reason", "Why"}, {"message", "because"}}};
  return made;
}

TEST(AwaitedItem, has_a_warning_if_it_looks_like_a_limit) {
  std::vector kinds = {made_widgets(), widgets(), widgets()};
  kinds[1].names = {"Seat", "seats", "seat", "st"};
  kinds[2].names = {"Chore", "chores", "chore", ""};
  kinds[2].holders_report = true;
  const auto warning = [&kinds](const char* list) {
    return jobs::requirements_of(*jobs::parse_workload(follower(list).object()), kinds).nothing_taken.value_or("");
  };
  for (const char* list : {"seat/a", "job/a, Seats/team/a", "st.sync.konductor.io/a"})
    EXPECT_THAT(warning(list), HasSubstr("move it to sync.konductor.io/for")) << list;
  for (const char* list : {"seat/a=1", "seat/a:Ready", "seat.example.com/a", "job/seat", "chore/a", "widget/a"})
    EXPECT_EQ(warning(list), "") << list;
}

struct OwnPrimitive : testing::Test {
  void start(const std::vector<json>& jobs, const std::vector<json>& widgets = {}) {
    for (const auto& widget : widgets) bench.widget(widget);
    bench.widgets_listed();
    bench.start(jobs);
  }
  /// "CAUSE KIND/NAME JOBS"
  std::vector<std::string> causes() {
    bench.work();
    std::vector<std::string> all;
    for (const auto& [obstacle, count, since, refusal] : bench.machine.blocked_workloads())
      all.push_back(std::string(obstacle.cause) + " " + obstacle.kind + "/" + obstacle.object.name + " " +
                    std::to_string(count));
    return all;
  }
  JobBench bench{{made_widgets()}};
};

TEST(SplitList, takes_lists_as_people_type_them) {
  const std::vector<std::string> two = {"job/a", "job/b"};
  for (const char* list :
       {"job/a,job/b", " job/a , job/b,", "job/a\njob/b\n", "job/a,\r\n\tjob/b\r\n", "job/a job/b", ",job/a,,job/b"})
    EXPECT_EQ(jobs::split_list(list), two) << list;
  EXPECT_THAT(jobs::split_list(" ,\n"), IsEmpty());
  EXPECT_THAT(jobs::split_list("cm/a:{.data['x,y']} = 'b, c' , job/b"),
              ElementsAre("cm/a:{.data['x,y']} = 'b, c'", "job/b"));
  EXPECT_THAT(jobs::split_list("cm/a:{.data['x\r\njob/b"), ElementsAre("cm/a:{.data['x", "job/b"));
}

TEST_F(OwnPrimitive, is_made_from_the_list_and_owned_by_the_job) {
  start({follower("job/a,\n job/b,", {{"batch.kubernetes.io/cronjob-scheduled-timestamp", "2026-01-15T03:00:00+01:00"}})
             .object()});
  const auto makes = bench.only();
  EXPECT_EQ(about(makes), "POST widgets");
  const json made = body(makes);
  EXPECT_EQ(made["spec"], json::parse(R"({"parts": [{"text": "job/a"}, {"text": "job/b"}], "user": "job/nightly",
                                          "from": "2026-01-15T02:00:00Z"})"));
  EXPECT_EQ(made["metadata"]["name"], "nightly-j1");
  EXPECT_EQ(made["metadata"]["ownerReferences"][0]["uid"], "j1");
  EXPECT_EQ(made["metadata"].value("labels", json()), json({{"velero.io/exclude-from-backup", "true"}}));
  bench.answer(makes, made);
  EXPECT_THAT(bench.work(), IsEmpty()) << "the watch has not shown it yet";
  bench.widget(own_widget("Open", {}, "job/a, job/b"));
  EXPECT_EQ(body(bench.only())["spec"], json({{"suspend", false}}));
}

TEST_F(OwnPrimitive, has_a_name_that_is_a_dns_label) {
  auto job = *jobs::parse_workload(follower("job/a", {}, "a.b" + std::string(100, 'c')).object());
  job.uid = "0b9ae5a2-7d0c-4c1e-9f57-3a1b2c3d4e5f";
  EXPECT_EQ(jobs::name_of_own_primitive(job), "a-b" + std::string(49, 'c') + "-1b2c3d4e5f");
}

TEST_F(OwnPrimitive, that_was_made_from_a_former_list_decides_nothing) {
  for (const char* phase : {"Open", "Failed"}) {
    JobBench other({made_widgets()});
    other.widget(own_widget(phase));
    other.widgets_listed();
    other.start({follower("job/b").object()});
    const auto changes = other.only();
    EXPECT_EQ(about(changes), "PATCH widgets/nightly-j1");
    EXPECT_EQ(body(changes)["spec"], json::parse(R"({"parts": [{"text": "job/b"}]})"));
  }
}

/// Returns the request for Job nightly at this generation. Its widget has this phase after so many changes of the spec.
jobs::Outgoing request_for_generation(bool is_new_run, int generation, const char* phase, const char* changes) {
  std::vector<jobs::WorkloadType> types(jobs::default_types().begin(), jobs::default_types().end());
  types.front().new_spec_is_new_run = is_new_run;
  JobBench bench({made_widgets()}, types);
  json widget = own_widget(phase);
  if (changes != nullptr) widget["metadata"]["annotations"][jobs::spec_changes_annotation] = changes;
  bench.widget(widget);
  bench.widgets_listed();
  json job = follower("job/a").object();
  job["metadata"]["generation"] = generation;
  bench.start({job});
  return bench.only();
}

TEST_F(OwnPrimitive, is_reset_for_a_new_spec_only_if_the_row_says_so) {
  for (const char* phase : {"Open", "Failed"}) {
    for (const char* changes : {static_cast<const char*>(nullptr), "2", "9", "junk"}) {
      const auto resets = request_for_generation(/*is_new_run=*/true, 4, phase, changes);
      EXPECT_EQ(about(resets), "PATCH widgets/nightly-j1");
      EXPECT_EQ(body(resets)["spec"]["from"], kube::to_rfc3339_micro(bench.now.server));
      EXPECT_EQ(body(resets)["metadata"]["annotations"][jobs::spec_changes_annotation], "3");
    }
  }
  EXPECT_EQ(about(request_for_generation(/*is_new_run=*/true, 4, "Open", "3")), "PATCH jobs/nightly");
  EXPECT_EQ(about(request_for_generation(/*is_new_run=*/true, 1, "Open", nullptr)), "PATCH jobs/nightly");
  EXPECT_EQ(about(request_for_generation(/*is_new_run=*/false, 4, "Open", nullptr)), "PATCH jobs/nightly");
}

TEST_F(OwnPrimitive, that_fails_ends_the_job) {
  start({follower("job/a").object()}, {own_widget("Failed", "Failed")});
  const auto fails = bench.only();
  EXPECT_EQ(about(fails), "PATCH jobs/nightly/status");
  const json status = body(fails)["status"];
  EXPECT_EQ(status["startTime"], "1970-01-01T00:50:00Z");
  EXPECT_EQ(status["conditions"][0]["type"], "FailureTarget");
  EXPECT_EQ(status["conditions"][0]["message"], "because");
  EXPECT_THAT(bench.events, IsEmpty()) << "the Job controller publishes the condition";
  bench.answer(fails, patched(follower("job/a").object(), fails.request.body, 900));
  bench.widget(own_widget("Open"));
  EXPECT_THAT(bench.work(), IsEmpty());
}

TEST_F(OwnPrimitive, and_the_annotation_on_failure_say_whether_a_job_fails) {
  const auto with_label = [](const Annotations& annotations) {
    return JobObject{.labels = {{"sync.konductor.io/widget", "nightly-j1"}}, .annotations = annotations};
  };
  const std::vector<std::pair<JobObject, std::size_t>> cases = {
      {follower("job/a", {{jobs::on_failure_annotation, "Wait"}}), 0},
      {with_label({}), 0},
      {with_label({{jobs::on_failure_annotation, " fail\n"}}), 1}};
  for (const auto& [job, writes] : cases) {
    JobBench other({made_widgets()});
    other.widget(own_widget("Failed", "Failed"));
    other.widgets_listed();
    other.start({job.object()});
    EXPECT_EQ(other.work().size(), writes);
    EXPECT_THAT(other.events,
                testing::Contains(testing::StartsWith("Warning DependencyFailed: ")).Times(writes == 0 ? 1 : 0));
  }
}

TEST_F(OwnPrimitive, does_not_keep_a_job_beyond_its_timeout) {
  start({follower("job/a", {{jobs::timeout_annotation, "20m"}}).object()}, {own_widget("Waiting")});
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_EQ(bench.machine.wake_at(), bench.now.mono + 200s);
  bench.pass(200s);
  const json condition = body(bench.only())["status"]["conditions"][0];
  EXPECT_EQ(condition["reason"], "WaitTimedOut");
  EXPECT_EQ(condition["message"], "the Job did not start within its timeout of 20m, while it waited for job/a");
}

TEST_F(OwnPrimitive, gets_time_to_open_for_a_job_that_must_start_now) {
  JobObject job = follower("job/a", {{jobs::timeout_annotation, "0s"}});
  job.created_s = 3000;
  start({job.object()}, {own_widget("Waiting")});
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pass(14s);
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pass(1s);
  EXPECT_EQ(body(bench.only())["status"]["conditions"][0]["reason"], "WaitTimedOut");
}

TEST_F(OwnPrimitive, has_its_complaints_shown_on_the_job) {
  start({follower("job/a").object()}, {own_widget("Waiting", "Missing")});
  bench.work();
  bench.pass(29s);
  bench.work();
  EXPECT_THAT(bench.notes, ElementsAre("Waiting: it waits for job/a, by widget nightly-j1"));
  bench.pass(1s);
  bench.work();
  EXPECT_EQ(bench.notes.back(), "Why: widget nightly-j1: because");
  for (const char* condition : {"Stalled", "Outdated", "Guessed"}) {
    JobBench other({made_widgets()});
    other.widget(own_widget("Waiting", condition));
    other.widgets_listed();
    other.start({follower("job/a").object()});
    other.work();
    EXPECT_THAT(other.events, Contains("Warning Why: widget nightly-j1: because")) << condition;
  }
}

TEST_F(OwnPrimitive, that_the_server_refuses_is_made_at_once_when_the_list_is_corrected) {
  start({follower("nonsense").object()});
  bench.refuse(bench.only(), 422, "Invalid");
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.notes, ElementsAre(testing::StartsWith("InvalidRequest: annotation sync.konductor.io/behind: ")));
  auto corrected = follower("job/a");
  corrected.rv = 900;
  bench.job(corrected.object());
  EXPECT_EQ(about(bench.only()), "POST widgets");
}

TEST_F(OwnPrimitive, warns_of_jobs_that_wait_for_each_other) {
  start({follower("job/b", {}, "a").object(), follower("pod/x, Job/c", {}, "b").object(),
         follower("jobs/a", {}, "c").object(), follower("job/a", {}, "outside").object(),
         follower("job/self", {}, "self").object(), follower("job/exists?", {}, "exists").object()});
  bench.work();
  EXPECT_THAT(bench.events,
              testing::UnorderedElementsAre(HasSubstr("itself: a > b > c > a."), HasSubstr("itself: b > c > a > b."),
                                            HasSubstr("itself: c > a > b > c."), HasSubstr("itself: self > self.")));
}

/// A Job with this list, and its widget.
void add_follower(JobBench& bench, const std::string& name, const std::string& list,
                  const std::string& phase = "Waiting", const std::string& condition = {}) {
  json widget = own_widget(phase, condition, list);
  widget["metadata"]["name"] = name + "-" + name;
  bench.widget(widget);
  JobObject job = follower(list, {{jobs::on_failure_annotation, "Wait"}}, name);
  job.rv += 10 * list.size();  // a longer list is a later change
  bench.job(job.object());
}

TEST_F(OwnPrimitive, counts_a_cycle_as_one_cause_until_one_member_leaves_it) {
  start({});
  add_follower(bench, "a", "job/b");
  add_follower(bench, "b", "job/a");
  add_follower(bench, "behind", "job/b");
  EXPECT_THAT(causes(), ElementsAre("Deadlock Job/a 2"));
  add_follower(bench, "a", "job/running");
  EXPECT_THAT(causes(), ElementsAre("Closed Job/a 1")) << "the others only wait for a Job that waits";
  bench.machine.lead(false);
  EXPECT_THAT(causes(), IsEmpty());
}

TEST_F(OwnPrimitive, ends_a_cycle_when_a_member_is_deleted_and_finds_it_again) {
  start({});
  add_follower(bench, "a", "job/b");
  add_follower(bench, "c", "job/a");
  add_follower(bench, "b", "job/c");
  EXPECT_THAT(causes(), ElementsAre("Deadlock Job/a 3"));
  bench.job_gone(follower("job/b", {}, "a").object());
  EXPECT_THAT(causes(), ElementsAre("Closed Job/c 1"));
  add_follower(bench, "a", "job/b");
  EXPECT_THAT(causes(), ElementsAre("Deadlock Job/a 3"));
}

TEST(AwaitedItem, is_described_by_the_plugin_once_for_each_list) {
  auto kind = made_widgets();
  int calls = 0;
  kind.facts.describe = [&calls, describe = kind.facts.describe](const core::FactsInput& question) {
    ++calls;
    return describe(question);
  };
  JobBench bench({kind});
  for (const char* list : {"job/a", "job/a", "job/b", "job/b"}) bench.job(follower(list).object());
  EXPECT_EQ(calls, 2);
}

TEST_F(OwnPrimitive, is_compared_with_a_long_list_by_its_fingerprint) {
  const std::string list = "job/" + std::string(400, 'a');
  start({follower(list).object()}, {own_widget("Waiting", {}, list)});
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.widget(own_widget("Waiting", {}, list + std::string(200'000, 'b')));
  EXPECT_EQ(about(bench.only()), "PATCH widgets/nightly-j1");
}

TEST_F(OwnPrimitive, counts_the_jobs_behind_one_failure_as_one_cause) {
  start({});
  add_follower(bench, "a", "job/load", "Failed", "Failed");
  add_follower(bench, "b", "job/load", "Failed", "Failed");
  add_follower(bench, "d", "job/typo", "Waiting", "Stalled");
  add_follower(bench, "e", "job/typo", "Waiting", "Stalled");
  EXPECT_THAT(causes(), ElementsAre("Failed Job/a 2", "Other Job/d 2"));
}

}  // namespace
}  // namespace konductor::test

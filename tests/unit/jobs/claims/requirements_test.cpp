#include "jobs/claims/requirements.hpp"

#include "tests/unit/jobs/job_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::test {
namespace {

using testing::HasSubstr;

const std::string widget_label = "sync.konductor.io/widget";
const std::string units_annotation = "sync.konductor.io/units";

core::KindDeclaration doors() {
  auto kind = widgets();
  kind.names = {"Door", "doors", "door", {}};
  kind.claim = {};
  kind.mode = core::Mode::observed;
  kind.units_field = {};
  return kind;
}

jobs::Requirements needs(const JobObject& job, const std::vector<core::KindDeclaration>& kinds) {
  return jobs::requirements_of(*jobs::parse_workload(job.object()), kinds);
}

std::string shown(const jobs::Requirements& needs) {
  std::string text;
  for (const auto& one : needs.all)
    text += (text.empty() ? "" : ", ") + to_string(one) + "=" + std::to_string(one.units);
  return text;
}

TEST(Requirements, come_from_the_label_of_any_declared_kind) {
  const std::vector kinds = {widgets(), doors()};
  struct Case {
    JobObject job;
    const char* expected;
  };
  const std::vector<Case> cases = {
      {{}, "widget w=1"},
      {{.annotations = {{units_annotation, "3"}}}, "widget w=3"},
      {{.labels = {{"sync.konductor.io/door", "d"}}}, "door d=1"},
      {{.labels = {{widget_label, "w"}, {"sync.konductor.io/door", "d"}}}, "door d=1, widget w=1"},
      {{.labels = {{"app", "x"}}}, ""},
      {{.labels = {{"kueue.x-k8s.io/queue-name", "q"}}}, ""},
      {{.annotations = {{"sync.konductor.io/stop", ""}}}, ""},
      {{.labels = {{widget_label, "w"}, {units_annotation, "3"}}, .annotations = {{units_annotation, "2"}}},
       "widget w=2"},
      {{.suspended = false, .labels = {}, .annotations = {{widget_label, "w"}}}, ""},
      {{.suspended = false, .labels = {}, .annotations = {{"sync.konductor.io/for", "widget/w"}}}, ""},
      {{.labels = {{"sync.konductor.io/wait", "true"}},
        .annotations = {{"sync.konductor.io/for", "widget/w=2, door/d,widget/a"}}},
       "door d=1, widget a=1, widget w=2"},
      {{.labels = {{"sync.konductor.io/wait", "true"}},
        .annotations = {{"sync.konductor.io/for", "widget/z/a, widget/w, widget/ns/v, widget/a/w=2"}}},
       "widget a/w=2, widget v=1, widget w=1, widget z/a=1"},
      {{.labels = {{"sync.konductor.io/wait", "true"}},
        .annotations = {{"sync.konductor.io/for", "widget/a/w, door/b/d, door/a/d"}}},
       "door a/d=1, door b/d=1, widget a/w=1"},
      {{.labels = {{"sync.konductor.io/wait", "true"}},
        .annotations = {{"sync.konductor.io/for", "widget/a, widget/b=2, door/d"}, {units_annotation, "3"}}},
       "door d=1, widget a=3, widget b=2"},
      {{.labels = {{"sync.konductor.io/wait", "true"}, {widget_label, "w"}},
        .annotations = {{"sync.konductor.io/for", "widget/a"}, {units_annotation, "3"}}},
       "widget a=1, widget w=3"},
      {{.annotations = {{"sync.konductor.io/for", "widget/a=2, door/d"}}}, "door d=1, widget a=2, widget w=1"},
  };
  for (const auto& [job, expected] : cases) {
    const auto found = needs(job, kinds);
    EXPECT_EQ(shown(found), expected);
    EXPECT_FALSE(found.event) << event_message(found);
  }
}

TEST(Requirements, that_are_wrong_are_refused_with_the_name_of_the_label_or_annotation) {
  const std::vector kinds = {widgets(), doors()};
  const auto listed = [](const char* list) {
    return JobObject{.labels = {{"sync.konductor.io/wait", "true"}}, .annotations = {{"sync.konductor.io/for", list}}};
  };
  struct Case {
    JobObject job;
    const char* message;
  };
  const std::vector<Case> cases = {
      {{.annotations = {{units_annotation, "two"}}}, "annotation sync.konductor.io/units is \"two\": write a whole"},
      {{.annotations = {{units_annotation, "0"}}}, "is \"0\""},
      {{.annotations = {{units_annotation, "-1"}}}, "is \"-1\""},
      {{.annotations = {{units_annotation, "123456789012"}}}, "from 1 to 2147483647"},
      {{.labels = {{widget_label, ""}}}, "label sync.konductor.io/widget is \"\": the name of the widget must not be"},
      {{.labels = {{widget_label, "My_Widget"}}}, "label sync.konductor.io/widget is \"My_Widget\""},
      {{.labels = {{"sync.konductor.io/wait", "true"}}}, "no annotation sync.konductor.io/for"},
      {{.labels = {{widget_label, "w"}, {units_annotation, "3"}}}, "units must be an annotation, not a label"},
      {{.labels = {{widget_label, "w"}, {jobs::priority_annotation, "3"}}}, "priority must be an annotation"},
      {{.labels = {}, .annotations = {{widget_label, "w"}}}, "widget must be a label, not an annotation"},
      {{.labels = {}, .annotations = {{"sync.konductor.io/for", "widget/w"}}}, "no label sync.konductor.io/wait"},
      {{.labels = {{"sync.konductor.io/widgets", "w"}}}, "label sync.konductor.io/widgets names no kind that"},
      {{.labels = {{widget_label, "w"}, {"sync.konductor.io/Door", "d"}}}, "The kinds are: widget, door"},
      {{.labels = {{"konductor.io/widget", "w"}}}, "label konductor.io/widget must be called sync.konductor.io/widget"},
      {{.annotations = {{jobs::priority_annotation, "high"}}}, "priority is \"high\": write a whole number"},
      {{.annotations = {{jobs::timeout_annotation, "1w"}}}, "6h or 2d"},
      {{.annotations = {{jobs::timeout_annotation, "-1s"}}}, "write a duration"},
      {{.annotations = {{jobs::on_failure_annotation, "skip"}}}, "write Fail or Wait"},
      {{.annotations = {{jobs::replacement_annotation, "true"}}}, "write Failed or TerminatingOrFailed"},
      {listed(""), "for is empty"},
      {listed(" ,"), "for is empty"},
      {listed("w"), "\"w\" is not KIND/NAME"},
      {listed("window/w"), "The kinds are"},
      {listed("widget/Team/w"), "the namespace must consist of"},
      {listed("widget/a/b/c"), "the name of the widget must consist of"},
      {listed("widget/w=x"), "write a whole number"},
      {listed("door/d=2"), "has no units"},
      {listed("widget/w, widget/w=2"), "names widget w twice"},
  };
  for (const auto& [job, message] : cases) {
    const auto found = needs(job, kinds);
    EXPECT_TRUE(found.all.empty()) << message;
    EXPECT_TRUE(found.has_warning()) << message;
    EXPECT_EQ(found.event.value().reason, "InvalidRequest");
    EXPECT_THAT(event_message(found), HasSubstr(message));
  }
}

TEST(Requirements, must_be_in_the_namespace_of_the_job_if_the_kind_cannot_be_shared) {
  for (auto kind : {widgets(), counting_widgets(), doors()}) {
    kind.own_namespaces = true;
    const std::vector kinds = {kind};
    const auto list = kind.names.singular + "/team-a/x";
    const auto found = needs(
        {.labels = {{"sync.konductor.io/wait", "true"}}, .annotations = {{"sync.konductor.io/for", list}}}, kinds);
    EXPECT_TRUE(found.all.empty()) << list;
    EXPECT_THAT(event_message(found), HasSubstr(kind.names.singular + " must be in the Job's own namespace"));
  }
}

TEST(Requirements, can_have_a_timeout_in_days) {
  const std::vector kinds = {widgets()};
  const JobObject job{.annotations = {{jobs::timeout_annotation, "2d"}}};
  EXPECT_EQ(needs(job, kinds).options.timeout, kube::Duration{std::chrono::hours{48}});
}

TEST(Requirements, are_none_for_a_job_that_runs_no_pods) {
  const std::vector kinds = {widgets()};
  for (const char* field : {"parallelism", "completions"}) {
    auto object = JobObject{}.object();
    object["spec"][field] = 0;
    const auto found = jobs::requirements_of(*jobs::parse_workload(object), kinds);
    EXPECT_TRUE(found.all.empty()) << field;
    EXPECT_FALSE(found.has_warning());
  }
}

TEST(Requirements, can_be_one_unit_for_each_pod) {
  const std::vector kinds = {widgets()};
  auto job = JobObject{.annotations = {{units_annotation, "pods"}}}.object();
  job["spec"]["parallelism"] = 4;
  EXPECT_EQ(shown(jobs::requirements_of(*jobs::parse_workload(job), kinds)), "widget w=4");
  job["spec"] = nlohmann::json::parse(R"({"suspend": true, "replicatedJobs": [
      {"replicas": 3, "template": {"spec": {"parallelism": 2}}}, {"template": {"spec": {}}}]})");
  EXPECT_EQ(shown(jobs::requirements_of(*jobs::parse_workload(job, jobs::default_types()[1]), kinds)), "widget w=7");
}

TEST(Requirements, name_the_round_if_the_kind_has_rounds) {
  auto kind = counting_widgets();
  kind.wait.round_field = "lap";
  const std::vector kinds = {kind};
  const auto found = needs({.annotations = {{"sync.konductor.io/lap", "3"}}}, kinds);
  ASSERT_EQ(found.all.size(), 1U);
  EXPECT_EQ(found.all.front().round, 3);
  const auto wrong = needs({.annotations = {{"sync.konductor.io/lap", "last"}}}, kinds);
  EXPECT_THAT(event_message(wrong), HasSubstr("annotation sync.konductor.io/lap is \"last\""));
}

TEST(Requirements, count_no_more_pods_than_a_job_has_completions) {
  const auto kind = widgets();
  auto job = JobObject{.annotations = {{units_annotation, "pods"}}}.object();
  job["spec"]["parallelism"] = 10;
  for (const auto& [completions, units] : {std::pair(3, 3), std::pair(10, 10), std::pair(50, 10)}) {
    job["spec"]["completions"] = completions;
    EXPECT_EQ(jobs::requirements_of(*jobs::parse_workload(job), {&kind, 1}).all.at(0).units, units);
  }
}

TEST(Requirements, are_refused_for_a_job_whose_pods_cannot_be_found) {
  const std::vector kinds = {widgets()};
  auto object = JobObject{}.object();
  object["spec"]["manualSelector"] = true;
  const auto found = jobs::requirements_of(*jobs::parse_workload(object), kinds);
  EXPECT_TRUE(found.all.empty());
  EXPECT_THAT(event_message(found), HasSubstr("spec.manualSelector"));
}

// A plugin with a lifetime of its own could end the claim while the Job runs.
TEST(Requirements, are_refused_for_a_kind_whose_claims_cannot_last_until_they_are_released) {
  auto kind = widgets();
  kind.own_lifetime = true;
  const auto found = needs({}, {kind});
  EXPECT_TRUE(found.all.empty());
  EXPECT_THAT(event_message(found), HasSubstr("a Job cannot hold the kind widget"));
}

}  // namespace
}  // namespace konductor::test

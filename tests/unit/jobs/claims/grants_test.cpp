// Jobs with kinds whose grants carry a value, are consumed, or end with an outcome.
#include "jobs/controller/next_step.hpp"
#include "jobs/controller/workload_patches.hpp"
#include "tests/unit/jobs/job_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace konductor::test {
namespace {

const Annotations has_started = {{jobs::started_annotation, "t1"}};

core::KindDeclaration reporting_widgets() {
  auto kind = widgets();
  kind.holders_report = true;
  return kind;
}

core::KindDeclaration tagged_widgets() {
  auto kind = widgets();
  kind.identity_field = "tag";
  kind.claim_spec_schema = R"({"properties": {"tag": {}, "side": {}}})";
  kind.claim_fields = {{"spec.tag", core::ValueType::string}, {"spec.side", core::ValueType::string, {"Left"}}};
  return kind;
}

jobs::Step::Kind step_with(const core::KindDeclaration& kind, const nlohmann::json& ticket, kube::WallTime now = {}) {
  const auto job = *jobs::parse_workload(JobObject{}.object());
  const std::vector claims = {*jobs::parse_managed_claim(ticket, kind)};
  return jobs::next_step(&job, claims, jobs::requirements_of(job, {&kind, 1}), {.now = now}).kind;
}

TEST(JobGrants, end_a_waiting_job_whose_work_is_done_or_taken_over) {
  using Kind = jobs::Step::Kind;
  const auto done = KeptTicket{.phase = "Denied", .reason = "DoneAlready"}.object();
  EXPECT_EQ(step_with(reporting_widgets(), done), Kind::complete);
  EXPECT_EQ(step_with(widgets(), done), Kind::none);
  for (const char* phase : {"Denied", "Revoking"})
    EXPECT_EQ(step_with(widgets(), KeptTicket{.phase = phase, .reason = "Superseded"}.object()), Kind::fail) << phase;
}

TEST(JobGrants, start_no_job_with_a_void_grant) {
  auto kind = widgets();
  kind.use_within = 5'000'000;
  auto ticket = KeptTicket{.phase = "Granted"}.object();
  ticket["status"]["grantedAt"] = "1970-01-01T00:01:00Z";
  EXPECT_EQ(step_with(kind, ticket, kube::WallTime{std::chrono::seconds{65}}), jobs::Step::Kind::start);
  EXPECT_EQ(step_with(kind, ticket, kube::WallTime{std::chrono::seconds{66}}), jobs::Step::Kind::none);
  // Our Date header is 7 s ahead of the operator's.
  ticket["spec"]["requestedAt"] = "1970-01-01T00:01:07Z";
  EXPECT_EQ(step_with(kind, ticket, kube::WallTime{std::chrono::seconds{72}}), jobs::Step::Kind::start);
  EXPECT_EQ(step_with(kind, ticket, kube::WallTime{std::chrono::seconds{73}}), jobs::Step::Kind::none);
}

TEST(JobGrants, report_the_outcome_of_a_job_that_is_deleted_as_it_finishes) {
  for (const auto& [condition, outcome] : {std::pair{"Complete", "Succeeded"}, std::pair{"Failed", "Failed"}}) {
    JobBench bench({reporting_widgets()});
    JobObject job{.suspended = false, .annotations = has_started};
    bench.start({job.object()}, {KeptTicket{.phase = "Granted"}.object()});
    EXPECT_TRUE(bench.work().empty());
    job.condition = condition;
    ++job.rv;
    bench.job_gone(job.object());
    EXPECT_TRUE(bench.work().empty());
    bench.pass(std::chrono::seconds{60});
    bench.pods(bench.only(), 0);
    const auto report = bench.only();
    EXPECT_EQ(body(report)["spec"]["outcome"], outcome);
    auto reported = KeptTicket{.rv = 301, .phase = "Granted"}.object();
    reported["spec"]["outcome"] = outcome;
    bench.answer(report, reported);
    EXPECT_TRUE(bench.work().empty()) << "the claim must stay until the operator has ended it";
  }
}

TEST(JobGrants, take_the_fields_of_a_claim_from_annotations) {
  const std::vector kinds = {tagged_widgets()};
  const auto read = [&kinds](const Annotations& annotations) {
    const auto needs =
        jobs::requirements_of(*jobs::parse_workload(JobObject{.annotations = annotations}.object()), kinds);
    if (needs.all.empty()) return event_message(needs);
    std::string text;
    for (const auto& [name, value] : needs.all.front().fields) text += name + "=" + value + ";";
    return text;
  };
  EXPECT_EQ(read({{"sync.konductor.io/tag", "a\n"}, {"sync.konductor.io/side", "LEFT"}}), "side=Left;tag=a;");
  EXPECT_EQ(read({{"sync.konductor.io/tag", "a"}, {"sync.konductor.io/widget-tag", "b"}}), "tag=b;");
  EXPECT_EQ(read({{"sync.konductor.io/tag", "a"}, {"sync.konductor.io/widget-tag", ""}}), "");
  EXPECT_THAT(read({{"sync.konductor.io/tag", ""}}), testing::HasSubstr("sync.konductor.io/tag is empty"));
  EXPECT_THAT(read({{"sync.konductor.io/tag", "app-$RELEASE"}}), testing::HasSubstr("tag contains $RELEASE"));
  EXPECT_EQ(read({{"sync.konductor.io/tag", "verbatim:Outer$INNER"}}), "tag=Outer$INNER;");
  EXPECT_THAT(read({{"sync.konductor.io/side", "up"}}), testing::HasSubstr("is \"up\": write Left"));
}

TEST(JobGrants, name_annotations_that_are_for_another_kind) {
  std::vector kinds = {widgets(), tagged_widgets()};
  kinds[1].names.singular = "other";
  const JobObject job{.annotations = {{"sync.konductor.io/units", "2"}, {"sync.konductor.io/tag", "a"}}};
  EXPECT_THAT(jobs::requirements_of(*jobs::parse_workload(job.object()), kinds).ignored,
              testing::ElementsAre("sync.konductor.io/tag"));
}

TEST(JobGrants, name_a_label_that_is_spelled_like_a_scheduling_gate) {
  const std::vector kinds = {widgets()};
  JobObject job{.labels = {{"widget.sync.konductor.io/db", "true"}}};
  EXPECT_THAT(event_message(jobs::requirements_of(*jobs::parse_workload(job.object()), kinds)),
              testing::HasSubstr("write sync.konductor.io/widget: db"));
  job.labels.emplace_back("sync.konductor.io/widget", "w");
  const auto needs = jobs::requirements_of(*jobs::parse_workload(job.object()), kinds);
  EXPECT_EQ(needs.all.size(), 1U);
  EXPECT_THAT(needs.ignored, testing::ElementsAre("widget.sync.konductor.io/db"));
}

TEST(JobGrants, are_refused_if_the_pods_cannot_be_told_the_value) {
  std::vector kinds = {widgets()};
  kinds.front().given_word = "seat";
  auto job = *jobs::parse_workload(JobObject{}.object());
  auto ticket = KeptTicket{.phase = "Granted"}.object();
  ticket["status"]["given"] = "7a";
  const auto start = jobs::resume_workload(job, {*jobs::parse_managed_claim(ticket, kinds.front())});
  EXPECT_EQ(nlohmann::json::parse(start.body)["spec"]["template"]["metadata"]["annotations"]["sync.konductor.io/seat"],
            "7a");
  job.was_started = true;
  EXPECT_THAT(event_message(jobs::requirements_of(job, kinds)), testing::HasSubstr("the Job was started before"));
}

TEST(JobGrants, are_asked_with_the_reporting_kind_first_and_the_consuming_kind_last) {
  std::vector kinds = {widgets(), widgets(), reporting_widgets()};
  kinds[0].names.singular = "a";
  kinds[0].use_within = 5'000'000;
  kinds[1].names.singular = "b";
  kinds[2].names.singular = "c";
  const auto requirements_of = [&kinds](const char* list) {
    const JobObject job{.labels = {{jobs::wait_label, "true"}}, .annotations = {{jobs::for_annotation, list}}};
    return jobs::requirements_of(*jobs::parse_workload(job.object()), kinds);
  };
  std::string order;
  for (const auto& need : requirements_of("a/x, b/x, c/x").all) order += need.kind->display_name();
  EXPECT_EQ(order, "cba");
  EXPECT_EQ(requirements_of("a/x, a/y").all.size(), 2U);
  EXPECT_THAT(event_message(requirements_of("c/x, c/y")), testing::HasSubstr("can have only one of them"));
}

}  // namespace
}  // namespace konductor::test

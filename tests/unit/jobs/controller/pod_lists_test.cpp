#include "jobs/controller/pod_lists.hpp"

#include "kube/client/response_limit.hpp"
#include "tests/unit/jobs/job_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

namespace konductor::test {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using namespace std::chrono_literals;

constexpr const char* uid_label = "jobset.sigs.k8s.io/jobset-uid";

nlohmann::json ticket_of_jobset(const std::string& phase) {
  auto ticket = KeptTicket{.phase = phase}.object();
  ticket["metadata"]["annotations"][jobs::job_kind_annotation] = "JobSet";
  return ticket;
}

TEST(Remains, of_a_jobset_are_pods_that_run_or_that_its_jobs_can_still_create) {
  const auto kind = widgets();
  const auto claim = *jobs::parse_managed_claim(ticket_of_jobset("Granted"), kind);
  const std::string of_name = "jobset.sigs.k8s.io/jobset-name=nightly";
  const JobObject runs{.suspended = false, .labels = {{uid_label, "j1"}}};
  const JobObject is_suspended{.labels = {{uid_label, "j1"}}};
  const JobObject has_failed{.suspended = false, .labels = {{uid_label, "j1"}}, .condition = "Failed"};
  const JobObject of_old_release{.suspended = false, .labels = {}};
  const JobObject of_the_next_one{.suspended = false, .labels = {{uid_label, "j2"}}};
  struct Case {
    std::vector<JobObject> members;
    std::string selector;
  };
  const std::vector<Case> cases = {
      {{}, of_name},
      {{runs}, ""},
      {{is_suspended, has_failed}, of_name},
      {{is_suspended, runs}, ""},
      {{of_old_release}, ""},
      {{has_failed, of_the_next_one}, of_name + "," + uid_label + " notin (j2)"},
  };
  for (const auto& [members, selector] : cases) {
    auto items = nlohmann::json::array();
    for (const auto& member : members) items.push_back(member.object());
    EXPECT_EQ(jobs::selector_of_pods(claim, jobs::with_page({}, claim, {{"items", items}})), selector) << items;
  }
}

TEST(JobMachineJobSet, starts_it_when_its_claim_is_granted) {
  JobBench bench;
  bench.start({});
  bench.jobset(JobObject{}.object());
  const auto asks = bench.only();
  EXPECT_EQ(body(asks)["spec"]["holder"], "jobset/nightly");
  EXPECT_EQ(body(asks)["metadata"]["annotations"][jobs::job_kind_annotation], "JobSet");
  bench.answer(asks, ticket_of_jobset("Granted"));
  bench.answer(bench.only(), ticket_of_jobset("Granted"));
  const auto starts = bench.only();
  EXPECT_EQ(about(starts), "PATCH jobsets/nightly");
  EXPECT_EQ(body(starts)["spec"]["suspend"], false);
  EXPECT_FALSE(body(starts)["spec"].contains("template")) << "it has no Pod template of its own";
}

TEST(JobMachineJobSet, keeps_the_claim_until_its_jobs_and_their_pods_have_ended) {
  JobBench bench;
  bench.start({}, {ticket_of_jobset("Granted")});
  const auto question = bench.only();
  EXPECT_EQ(about(question), "GET jobsets/nightly");
  bench.refuse(question, 404, "NotFound");
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pass(1s);
  const auto members = bench.only();
  EXPECT_EQ(about(members), "GET jobs");
  const JobObject runs{.suspended = false, .labels = {{uid_label, "j1"}}};
  bench.answer(members, {{"items", nlohmann::json::array({runs.object()})}});
  bench.pass(1s);
  bench.answer(bench.only(), {{"items", nlohmann::json::array()}});
  bench.pass(1s);
  const auto pods = bench.only();
  EXPECT_EQ(about(pods), "GET pods");
  EXPECT_THAT(pods.request.target, HasSubstr("jobset-name%3Dnightly"));
  bench.pods(pods, 0);
  EXPECT_EQ(about(bench.only()), "DELETE tickets/nightly-w-j1");
}

TEST(JobMachineJobSet, reads_its_jobs_in_pages_and_counts_those_of_every_page) {
  JobBench bench;
  bench.start({}, {ticket_of_jobset("Granted")});
  bench.refuse(bench.only(), 404, "NotFound");
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pass(1s);
  bench.machine.on_response(bench.only().id, std::unexpected(kube::response_too_large("https://server", 1)), bench.now);
  const JobObject runs{.suspended = false, .labels = {{uid_label, "j1"}}};
  bench.answer(bench.only(), {{"metadata", {{"continue", "c1"}}}, {"items", nlohmann::json::array({runs.object()})}});
  const auto second = bench.only();
  EXPECT_THAT(second.request.target, testing::EndsWith("limit=62&continue=c1"));
  bench.answer(second, {{"items", nlohmann::json::array()}});
  bench.pass(1s);
  const auto again = bench.only();
  EXPECT_EQ(about(again), "GET jobs") << "a Job of the first page still runs";
  EXPECT_THAT(again.request.target, testing::EndsWith("limit=62"));
  bench.answer(again, {{"items", nlohmann::json::array()}});
  bench.pass(1s);
  EXPECT_EQ(about(bench.only()), "GET pods");
}

const JobObject running_jobset{.suspended = false, .annotations = {{jobs::started_annotation, "t1"}}};

void answer_that_there_is_no_such_type(JobBench& bench, const jobs::Outgoing& question) {
  EXPECT_EQ(about(question), "GET jobsets/nightly");
  bench.machine.on_response(question.id, kube::Response{.status = 404, .body = "404 page not found", .date = {}},
                            bench.now);
}

TEST(JobMachineJobSet, keeps_the_claim_if_the_type_was_missing_only_for_a_while) {
  for (const bool answer_is_late : {false, true}) {
    JobBench bench;
    bench.start({}, {ticket_of_jobset("Granted")});
    const auto question = bench.only();
    if (answer_is_late) bench.jobset(running_jobset.object());
    answer_that_there_is_no_such_type(bench, question);
    EXPECT_THAT(bench.work(), IsEmpty());
    if (!answer_is_late) bench.jobset(running_jobset.object());
    bench.pass(1min);
    EXPECT_THAT(bench.work(), IsEmpty()) << answer_is_late;
  }
}

TEST(JobMachineJobSet, that_runs_keeps_its_claim_while_its_type_is_not_served) {
  JobBench bench;
  bench.start({}, {ticket_of_jobset("Granted")});
  bench.jobset(running_jobset.object());
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.jobsets_missing();
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pass(1min);
  EXPECT_THAT(bench.work(), IsEmpty());
}

}  // namespace
}  // namespace konductor::test

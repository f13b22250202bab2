#include "jobs/controller/workload_machine.hpp"
#include "tests/support/view_events.hpp"
#include "tests/unit/jobs/job_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

namespace konductor::test {
namespace {

using testing::IsEmpty;
using namespace std::chrono_literals;

const JobObject running{.suspended = false, .annotations = {{"sync.konductor.io/started", "t1"}}};

/// A bench at rest, where the Job runs and holds a unit.
struct RunningJob : JobBench {
  RunningJob() {
    start({running.object()}, {KeptTicket{.phase = "Granted"}.object()});
    EXPECT_THAT(work(), IsEmpty());
  }
};

/// Its claim is deleted only after a list that shows no Pod.
void expect_release_after_the_pods(JobBench& bench) {
  const auto first = bench.only();
  EXPECT_EQ(about(first), "GET pods");
  EXPECT_THAT(first.request.target, testing::HasSubstr("controller-uid%3Dj1"));
  EXPECT_THAT(first.request.target, testing::Not(testing::HasSubstr("resourceVersion"))) << "the list must be fresh";
  bench.pods(first, 1);
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pass(1s);
  bench.pods(bench.only(), 0);
  const auto removal = bench.only();
  EXPECT_EQ(about(removal), "DELETE tickets/nightly-w-j1");
  EXPECT_EQ(body(removal)["preconditions"]["uid"], "t1");
  EXPECT_EQ(body(removal)["preconditions"]["resourceVersion"], "300");
  bench.answer(removal, {{"kind", "Status"}});
}

TEST(JobMachineEnd, gives_back_what_a_finished_job_holds_when_its_pods_have_ended) {
  for (const char* condition : {"Complete", "Failed"}) {
    RunningJob bench;
    auto finished = running;
    finished.rv = 210;
    finished.condition = condition;
    bench.job(finished.object());
    expect_release_after_the_pods(bench);
    EXPECT_THAT(bench.work(), IsEmpty()) << condition;
  }
}

TEST(JobMachineEnd, keeps_the_claim_while_a_foreign_controller_reports_pods) {
  RunningJob bench;
  auto job = JobObject{.annotations = running.annotations}.object();
  job["spec"]["managedBy"] = "kueue.x-k8s.io/multikueue";
  std::uint64_t rv = 210;
  for (const char* status : {R"({"status": {"active": 1}})", R"({"status": {"terminating": 1}})"}) {
    bench.job(patched(job, status, ++rv));
    EXPECT_THAT(bench.work(), IsEmpty());
    bench.pass(1min);
    EXPECT_THAT(bench.work(), IsEmpty()) << status;
  }
  bench.job(patched(job, "{}", ++rv));
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pass(1s);
  expect_release_after_the_pods(bench);
}

TEST(JobMachineEnd, takes_no_denied_list_for_the_end_of_the_pods_of_a_job_that_is_deleted_in_the_foreground) {
  RunningJob bench;
  auto deleting = running;
  deleting.rv = 210;
  deleting.deleting = true;
  bench.job(deleting.object());
  for (const int status : {401, 403}) {
    EXPECT_THAT(bench.work(), IsEmpty());
    bench.pass(1s);
    bench.refuse(bench.only(), status, status == 401 ? "Unauthorized" : "Forbidden");
  }
  bench.pass(1s);
  expect_release_after_the_pods(bench);
}

TEST(JobMachineEnd, waits_a_moment_after_a_deletion_as_the_job_controller_may_not_have_seen_it) {
  RunningJob bench;
  bench.job_gone(running.object());
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pass(1s);
  expect_release_after_the_pods(bench);
  EXPECT_THAT(bench.work(), IsEmpty());
}

// The Job controller may have decided to create the Pods, and wait for its turn to send them.
TEST(JobMachineEnd, waits_longer_if_the_job_was_deleted_right_after_its_start) {
  JobBench bench;
  const auto ticket = KeptTicket{.phase = "Granted"}.object();
  bench.start({JobObject{}.object()}, {ticket});
  bench.answer(bench.only(), ticket);
  bench.answer(bench.only(), running.object());
  bench.pass(2s);
  bench.job_gone(running.object());
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pass(7s);
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pass(1s);
  expect_release_after_the_pods(bench);
}

TEST(JobMachineEnd, asks_again_for_a_job_that_was_suspended_while_it_ran) {
  RunningJob bench;
  auto suspended = running;
  suspended.rv = 210;
  suspended.suspended = true;
  bench.job(suspended.object());
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pass(1s);
  expect_release_after_the_pods(bench);
  EXPECT_EQ(about(bench.only()), "POST tickets");
}

TEST(JobMachineEnd, finds_claims_of_jobs_that_were_deleted_while_it_was_away) {
  JobBench bench;
  bench.start({}, {KeptTicket{.phase = "Granted"}.object()});
  const auto question = bench.only();
  EXPECT_EQ(about(question), "GET jobs/nightly");
  bench.answer(question, JobObject{.uid = "another"}.object());
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pass(1s);
  expect_release_after_the_pods(bench);
}

TEST(JobMachineEnd, asks_again_about_a_job_that_a_newer_list_lacks) {
  using Kind = kube::ViewEvent::Kind;
  for (const bool is_between_pages : {false, true}) {
    JobBench bench;
    bench.start({}, {KeptTicket{.phase = "Granted"}.object()});
    const auto first = bench.only();
    bench.machine.on_workload(mark(Kind::begin));
    if (is_between_pages) bench.answer(first, running.object());
    bench.machine.on_workload(mark(Kind::synced, 400));
    if (!is_between_pages) bench.answer(first, running.object());
    const auto second = bench.only();
    ASSERT_EQ(about(second), "GET jobs/nightly") << is_between_pages;
    bench.refuse(second, 404, "NotFound");
    EXPECT_THAT(bench.work(), IsEmpty());
    bench.pass(1s);
    expect_release_after_the_pods(bench);
  }
}

// Somebody removes the label while the Job runs: it must not lose its place.
TEST(JobMachineEnd, keeps_the_claim_of_a_running_job_without_labels) {
  JobBench bench;
  bench.start({}, {KeptTicket{.phase = "Granted"}.object()});
  auto unlabelled = running;
  unlabelled.labels = {};
  bench.answer(bench.only(), unlabelled.object());
  bench.pass(1min);
  EXPECT_THAT(bench.work(), IsEmpty());
}

}  // namespace
}  // namespace konductor::test

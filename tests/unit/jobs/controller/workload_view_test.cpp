#include "jobs/controller/workload_view.hpp"

#include "tests/support/view_events.hpp"
#include "tests/unit/jobs/job_bench.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

namespace konductor::test {
namespace {

using nlohmann::json;
using Kind = kube::ViewEvent::Kind;

/// The watches have shown a Job and its claim. Both are older than the next list, which has the version 400.
class JobViewList : public testing::Test {
 protected:
  JobViewList() {
    view_.on_workload(event_about(Kind::apply, job_), 0);
    view_.on_claim(0, event_about(Kind::apply, claim_));
  }
  [[nodiscard]] const jobs::KnownWorkload& known() const { return view_.workloads().begin()->second; }
  void answer_with_job(std::uint64_t list_at_request) {
    view_.put_workload(job_, jobs::default_types()[0], list_at_request);
  }

  json job_ = JobObject{}.object();
  json claim_ = KeptTicket{}.object();
  jobs::WorkloadView view_{{widgets()}};
};

TEST_F(JobViewList, loses_a_claim_although_an_older_answer_comes_between_its_pages) {
  view_.on_claim(0, mark(Kind::begin));
  view_.put_claim(0, claim_);
  view_.on_claim(0, mark(Kind::synced, 400));
  EXPECT_TRUE(known().claims.empty());
}

TEST_F(JobViewList, loses_a_claim_although_an_older_answer_comes_after_it) {
  view_.on_claim(0, mark(Kind::begin));
  view_.on_claim(0, mark(Kind::synced, 400));
  view_.put_claim(0, claim_);
  EXPECT_TRUE(known().claims.empty());
}

TEST_F(JobViewList, keeps_a_claim_that_it_shows_before_an_answer_does) {
  view_.on_claim(0, mark(Kind::begin));
  view_.on_claim(0, event_about(Kind::apply, claim_));
  view_.put_claim(0, claim_);
  view_.on_claim(0, mark(Kind::synced, 400));
  EXPECT_EQ(known().claims.size(), 1U);
}

TEST_F(JobViewList, keeps_a_claim_that_is_newer) {
  view_.on_claim(0, mark(Kind::begin));
  view_.put_claim(0, KeptTicket{.uid = "t2", .rv = 401}.object());
  view_.on_claim(0, mark(Kind::synced, 400));
  EXPECT_EQ(known().claims.size(), 1U);
}

TEST_F(JobViewList, loses_a_job_although_an_older_answer_comes_between_its_pages) {
  view_.on_workload(mark(Kind::begin), 0);
  answer_with_job(0);
  view_.on_workload(mark(Kind::synced, 400), 0);
  EXPECT_TRUE(known().is_gone);
}

TEST_F(JobViewList, keeps_a_job_that_it_has_passed_before_a_claim_led_to_it) {
  view_.forget(std::string(view_.workloads().begin()->first));
  job_ = JobObject{.labels = {}}.object();
  view_.on_workload(mark(Kind::begin), 0);
  view_.on_workload(event_about(Kind::apply, job_), 0);
  view_.on_claim(0, event_about(Kind::apply, claim_));
  answer_with_job(1);
  view_.on_workload(mark(Kind::synced, 400), 0);
  EXPECT_FALSE(known().is_gone);
}

}  // namespace
}  // namespace konductor::test

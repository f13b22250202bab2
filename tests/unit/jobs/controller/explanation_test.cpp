#include "jobs/controller/explanation.hpp"

#include "tests/unit/jobs/job_bench.hpp"

#include <gtest/gtest.h>

namespace konductor::test {
namespace {

std::string said(const JobObject& object, const std::vector<KeptTicket>& tickets, kube::WallTime now = {}) {
  const std::vector kinds = {widgets()};
  const auto job = *jobs::parse_workload(object.object());
  std::vector<jobs::ManagedClaim> claims;
  for (const auto& ticket : tickets) claims.push_back(*jobs::parse_managed_claim(ticket.object(), kinds.front()));
  const auto remark = jobs::explain(job, claims, jobs::requirements_of(job, kinds), {.now = now}).event;
  if (!remark) return {};
  return (remark->warning ? "Warning " : "Normal ") + remark->reason + ": " + remark->message;
}

TEST(Remark, says_why_a_job_waits_and_what_is_wrong) {
  const JobObject runs{.suspended = false, .annotations = {{"sync.konductor.io/started", "t1"}}};
  auto changed = runs;
  changed.labels = {};
  auto complete = runs;
  complete.condition = "Complete";
  struct Case {
    JobObject job;
    std::vector<KeptTicket> tickets;
    std::string expected;
  };
  const std::vector<Case> cases = {
      {{}, {}, ""},
      {{}, {KeptTicket{}}, ""},
      {{}, {KeptTicket{.phase = "Granted"}}, ""},
      {{},
       {KeptTicket{.phase = "Pending", .reason = "LimitReached", .message = "its turn has not come"}},
       "Normal Waiting: widget w: its turn has not come"},
      {{},
       {KeptTicket{.phase = "Pending", .reason = "WidgetNotFound", .message = "there is no widget ns/w"}},
       "Normal Waiting: widget w: there is no widget ns/w"},
      {{},
       {KeptTicket{.phase = "Pending", .reason = "ExceedsLimit", .message = "asks for 9, and the limit is 2"}},
       "Warning ExceedsLimit: widget w: asks for 9, and the limit is 2"},
      {{}, {KeptTicket{.phase = "Denied", .reason = "Unlucky", .message = "no"}}, "Warning Unlucky: widget w: no"},
      {runs, {KeptTicket{.phase = "Granted"}}, ""},
      {complete, {}, ""},
      {changed,
       {KeptTicket{.phase = "Granted"}},
       "Warning RequestChanged: the Job keeps widget w until it ends. Its new labels and annotations apply only if it "
       "is "
       "suspended and started again"},
      {JobObject{.labels = {{"sync.konductor.io/widget", "w"}, {jobs::queue_label, "default"}}},
       {},
       std::string("Warning ManagedByKueue: ") + jobs::kueue_comes_first},
      {JobObject{.suspended = false},
       {},
       "Warning StartedWithoutTicket: the Job is running without a claim on widget w. Create such Jobs with "
       "spec.suspend: true"},
      {JobObject{.suspended = false, .annotations = {{jobs::started_annotation, "t1"}}},
       {},
       "Warning StartedWithoutTicket: the Job is running without a claim on widget w. The claim that it was started "
       "with is gone, so it counts against no limit"},
  };
  for (const auto& [job, tickets, expected] : cases) EXPECT_EQ(said(job, tickets), expected);
}

TEST(Remark, names_what_a_job_awaited_at_its_timeout) {
  const JobObject job{.labels = {{"sync.konductor.io/wait", "true"}},
                      .annotations = {{jobs::for_annotation, "widget/a, widget/w"}, {jobs::timeout_annotation, "1m"}}};
  const std::string timed_out = "Warning WaitTimedOut: the Job did not start within its timeout of 1m, while it ";
  EXPECT_EQ(said(job, {KeptTicket{.phase = "Pending"}}, kube::WallTime::max()), timed_out + "waited for widget w");
  EXPECT_EQ(said(job, {}, kube::WallTime::max()), timed_out + "waited for widget a and widget w");
}

TEST(Remark, is_not_published_again_by_a_new_leader) {
  const KeptTicket ticket{.phase = "Pending", .reason = "ExceedsLimit", .message = "too much"};
  for (const auto& [annotated, events] : {std::pair{"ExceedsLimit: widget w: too much", 0U}, {"Waiting: so far", 1U}}) {
    JobBench bench;
    bench.start({JobObject{.annotations = {{jobs::waiting_annotation, annotated}}}.object()}, {ticket.object()});
    static_cast<void>(bench.work());
    EXPECT_EQ(bench.events.size(), events) << annotated;
  }
}

}  // namespace
}  // namespace konductor::test

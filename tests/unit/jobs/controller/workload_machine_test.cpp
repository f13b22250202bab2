#include "jobs/controller/workload_machine.hpp"

#include "tests/unit/jobs/job_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>

namespace konductor::test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using namespace std::chrono_literals;

std::vector<std::string> all_about(const std::vector<jobs::Outgoing>& sent) {
  std::vector<std::string> all;
  for (const auto& one : sent) all.push_back(about(one));
  return all;
}

TEST(WorkloadMachine, creates_a_claim_and_starts_the_job_when_it_is_granted) {
  JobBench bench;
  const auto job = JobObject{.annotations = {{"sync.konductor.io/units", "2"}}};
  bench.start({job.object()});
  const auto asks = bench.only();
  EXPECT_EQ(about(asks), "POST tickets");
  const auto claim = body(asks);
  EXPECT_EQ(claim["metadata"]["name"], "nightly-w-j1");
  EXPECT_EQ(claim["metadata"]["labels"]["sync.konductor.io/job-uid"], "j1");
  EXPECT_FALSE(claim["metadata"].contains("ownerReferences")) << "it would go with the Job, before the Job's Pods end";
  EXPECT_EQ(claim["spec"]["widget"], "w");
  EXPECT_EQ(claim["spec"]["units"], 2);
  EXPECT_EQ(claim["spec"]["holder"], "job/nightly");
  EXPECT_EQ(claim["spec"]["lifetime"], "UntilReleased");
  bench.answer(asks, KeptTicket{.units = 2}.object());
  EXPECT_THAT(bench.work(), IsEmpty());

  const auto granted_one = KeptTicket{.rv = 310, .units = 2, .phase = "Granted"}.object();
  bench.ticket(granted_one);
  const auto reads = bench.only();
  EXPECT_EQ(about(reads), "GET tickets/nightly-w-j1");
  bench.answer(reads, granted_one);
  const auto starts = bench.only();
  EXPECT_EQ(about(starts), "PATCH jobs/nightly");
  const auto patch = body(starts);
  EXPECT_EQ(patch["metadata"]["uid"], "j1");
  EXPECT_EQ(patch["metadata"]["resourceVersion"], "200");
  EXPECT_EQ(patch["metadata"]["annotations"]["sync.konductor.io/started"], "t1");
  EXPECT_EQ(patch["spec"]["suspend"], false);
  EXPECT_EQ(patch["spec"]["podReplacementPolicy"], "Failed");
  EXPECT_EQ(patch["spec"]["template"]["metadata"]["annotations"]["sync.konductor.io/token"], "7");
  bench.answer(starts, patched(job.object(), starts.request.body, 320));
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events, ElementsAre("Normal Started: started with widget w (token 7)"));
}

TEST(WorkloadMachine, does_not_start_a_job_whose_claim_was_deleted_meanwhile) {
  JobBench bench;
  bench.start({JobObject{}.object()}, {KeptTicket{.phase = "Granted"}.object()});
  bench.refuse(bench.only(), 404, "NotFound");
  EXPECT_EQ(about(bench.only()), "POST tickets");
}

TEST(WorkloadMachine, asks_again_if_its_claim_was_deleted_before_the_answer_came) {
  JobBench bench;
  bench.start({JobObject{}.object()});
  const auto asks = bench.only();
  const auto ticket = KeptTicket{}.object();
  bench.ticket(ticket);
  bench.ticket_gone(ticket);
  bench.answer(asks, ticket);
  EXPECT_EQ(about(bench.only()), "POST tickets");
}

// Anybody can create a claim in a namespace of their own, and put any UID on it.
TEST(WorkloadMachine, ignores_claims_of_other_namespaces_that_name_the_job) {
  JobBench bench;
  auto forged = KeptTicket{.phase = "Granted"}.object();
  forged["metadata"]["namespace"] = "elsewhere";
  bench.start({JobObject{}.object()}, {forged});
  EXPECT_THAT(all_about(bench.work()), testing::Contains("POST tickets"));
}

TEST(WorkloadMachine, starts_a_job_once_if_another_replica_was_faster) {
  JobBench bench;
  const auto ticket = KeptTicket{.phase = "Granted"}.object();
  bench.start({JobObject{}.object()}, {ticket});
  bench.answer(bench.only(), ticket);
  bench.refuse(bench.only(), 409, "Conflict");
  bench.job(JobObject{.rv = 210, .suspended = false, .annotations = {{"sync.konductor.io/started", "t1"}}}.object());
  bench.pass(1s);
  EXPECT_THAT(bench.work(), IsEmpty());
}

TEST(WorkloadMachine, logs_a_refused_request_as_a_warning) {
  JobBench bench;
  bench.start({JobObject{}.object()});
  bench.refuse(bench.only(), 403, "Forbidden");
  const auto log = bench.machine.take_log();
  ASSERT_FALSE(log.empty());
  EXPECT_TRUE(log.front().is_warning);
  EXPECT_THAT(log.front().text, testing::HasSubstr("for job ns/nightly"));
}

TEST(WorkloadMachine, goes_on_soon_after_a_passing_refusal_of_any_request) {
  const auto ticket = KeptTicket{.phase = "Granted"}.object();
  // A ResourceQuota answers a create with Conflict.
  for (const auto& [status, reason] : {std::pair{401, "Unauthorized"}, {403, "Forbidden"}, {409, "Conflict"}}) {
    SCOPED_TRACE(reason);
    JobBench bench;
    bench.start({JobObject{}.object()});
    std::set<std::string> refused;
    auto out = bench.only();
    for (int i = 0; i < 10 && !(about(out).starts_with("PATCH") && refused.contains(about(out))); ++i) {
      if (refused.insert(about(out)).second) {
        bench.refuse(out, status, reason);
        EXPECT_THAT(bench.work(), IsEmpty());
        bench.pass(1s);
      } else {
        bench.answer(out, ticket);
      }
      out = bench.only();
    }
    EXPECT_THAT(refused, testing::ElementsAre("GET tickets/nightly-w-j1", "PATCH jobs/nightly", "POST tickets"));
    ASSERT_EQ(about(out), "PATCH jobs/nightly");
    EXPECT_EQ(body(out)["spec"]["suspend"], false);
  }
}

TEST(WorkloadMachine, asks_for_old_jobs_first_when_it_begins) {
  JobBench bench;
  bench.start({JobObject{.name = "a", .uid = "ja", .created_s = 2003}.object(),
               JobObject{.name = "b", .uid = "jb", .created_s = 2001}.object(),
               JobObject{.name = "c", .uid = "jc", .created_s = 2002}.object()});
  std::vector<std::string> names;
  std::vector<std::string> times;
  for (const auto& out : bench.work()) {
    names.push_back(body(out)["metadata"]["name"].get<std::string>());
    times.push_back(body(out)["spec"]["requestedAt"].get<std::string>());
  }
  EXPECT_THAT(names, ElementsAre("b-w-jb", "c-w-jc", "a-w-ja"));
  EXPECT_TRUE(std::ranges::is_sorted(times, std::ranges::less_equal{})) << "they are created in the same second";
}

TEST(WorkloadMachine, does_nothing_before_the_jobs_are_listed_or_while_another_replica_leads) {
  JobBench bench;
  bench.machine.lead(true);
  bench.job(JobObject{}.object());
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_FALSE(bench.machine.wake_at().has_value());
  bench.start({JobObject{}.object()});
  bench.machine.lead(false);
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.machine.lead(true);
  EXPECT_THAT(all_about(bench.work()), ElementsAre("POST tickets"));
}

TEST(WorkloadMachine, starts_jobs_although_it_may_not_list_the_objects_of_another_kind) {
  auto doors = widgets();
  doors.names = {"Door", "doors", "door", {}};
  doors.claim = {"Key", "keys", "key", {}};
  JobBench bench({widgets(), doors});
  kube::ViewEvent refused;
  refused.kind = kube::ViewEvent::Kind::failed;
  refused.code = Errc::forbidden;
  refused.message = "list keys: you may not";
  bench.machine.on_claim(1, refused);
  bench.start({JobObject{}.object(),
               JobObject{.name = "other", .uid = "j2", .labels = {{"sync.konductor.io/door", "d"}}}.object()});
  EXPECT_THAT(all_about(bench.work()), ElementsAre("POST tickets"));
  EXPECT_THAT(bench.events, ElementsAre("Normal Waiting: konductor jobs cannot serve it: list keys: you may not"));
  kube::ViewEvent listed;
  listed.kind = kube::ViewEvent::Kind::synced;
  bench.machine.on_claim(1, listed);
  EXPECT_THAT(all_about(bench.work()), ElementsAre("POST keys"));
}

TEST(WorkloadMachine, renews_its_claims_every_five_minutes) {
  JobBench bench;
  const JobObject runs{.suspended = false, .annotations = {{"sync.konductor.io/started", "t1"}}};
  bench.start({runs.object()}, {KeptTicket{.phase = "Granted"}.object()});
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_EQ(bench.machine.wake_at(), bench.now.mono + 5min);
  bench.pass(5min);
  const auto renewal = bench.only();
  EXPECT_EQ(about(renewal), "PATCH tickets/nightly-w-j1");
  EXPECT_EQ(body(renewal)["spec"]["renewTime"], "1970-01-01T00:55:00.000000Z");
}

TEST(WorkloadMachine, pauses_and_tells_if_a_claim_no_longer_names_its_job) {
  JobBench bench;
  const JobObject runs{.suspended = false, .annotations = {{"sync.konductor.io/started", "t1"}}};
  auto ticket = KeptTicket{.phase = "Granted"}.object();
  bench.start({runs.object()}, {ticket});
  bench.pass(5min);
  const auto renewal = bench.only();
  ticket["metadata"].erase("annotations");
  bench.answer(renewal, patched(ticket, renewal.request.body, 301));
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_EQ(bench.machine.wake_at(), bench.now.mono + 30s);
  EXPECT_THAT(bench.events, ElementsAre(testing::HasSubstr("annotation sync.konductor.io/job-name")));
}

TEST(WorkloadMachine, does_not_start_a_job_with_a_claim_that_it_can_no_longer_read) {
  JobBench bench;
  bench.start({JobObject{}.object()}, {KeptTicket{.phase = "Granted"}.object()});
  auto revoking = KeptTicket{.rv = 310, .phase = "Revoking"}.object();
  revoking["metadata"].erase("annotations");
  bench.answer(bench.only(), revoking);
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events, ElementsAre(testing::HasSubstr("annotation sync.konductor.io/job-name")));
  bench.pass(30s);
  EXPECT_EQ(about(bench.only()), "GET tickets/nightly-w-j1");
}

TEST(WorkloadMachine, warns_of_a_claim_that_does_not_name_its_job_and_that_nobody_would_release) {
  auto ticket = KeptTicket{.phase = "Granted"}.object();
  JobBench bench;
  bench.start({}, {ticket});
  ticket["metadata"].erase("annotations");
  bench.ticket_gone(ticket);
  auto expires = ticket;
  expires["spec"].erase("lifetime");
  bench.ticket(expires);
  EXPECT_THAT(bench.machine.take_log(), IsEmpty());

  bench.ticket(ticket);
  const auto log = bench.machine.take_log();
  ASSERT_EQ(log.size(), 1);
  EXPECT_TRUE(log.front().is_warning);
  EXPECT_THAT(log.front().text, testing::HasSubstr(" ns/nightly-w-j1: "));
  EXPECT_THAT(log.front().text, testing::HasSubstr("annotation sync.konductor.io/job-name"));
}

// The watch selects claims by their label. So a claim that loses it looks deleted.
TEST(WorkloadMachine, keeps_a_claim_again_whose_label_was_restored) {
  JobBench bench;
  const JobObject runs{.suspended = false, .annotations = {{"sync.konductor.io/started", "t1"}}};
  bench.start({runs.object()}, {KeptTicket{.phase = "Granted"}.object()});
  bench.ticket_gone(KeptTicket{.rv = 310, .phase = "Granted"}.object());
  bench.pass(5min);
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.ticket(KeptTicket{.rv = 320, .phase = "Granted"}.object());
  EXPECT_EQ(about(bench.only()), "PATCH tickets/nightly-w-j1");
}

TEST(WorkloadMachine, does_not_believe_a_watch_that_lags_behind_the_deletion_of_a_claim) {
  JobBench bench;
  bench.start({JobObject{}.object()}, {KeptTicket{.phase = "Granted"}.object()});
  bench.refuse(bench.only(), 404, "NotFound");
  bench.ticket_gone(KeptTicket{.rv = 310, .phase = "Granted"}.object());
  bench.ticket(KeptTicket{.rv = 320, .phase = "Granted"}.object());
  EXPECT_EQ(about(bench.only()), "POST tickets");
}

TEST(WorkloadMachine, shows_each_reason_to_wait_once) {
  JobBench bench;
  auto ticket = KeptTicket{.phase = "Pending", .reason = "LimitReached", .message = "not its turn"};
  bench.start({JobObject{}.object()}, {ticket.object()});
  bench.work();
  ticket.rv = 301;
  bench.ticket(ticket.object());
  bench.work();
  EXPECT_THAT(bench.events, ElementsAre("Normal Waiting: widget w: not its turn"));
  EXPECT_THAT(bench.notes, ElementsAre("Waiting: widget w: not its turn"));
}

TEST(WorkloadMachine, warns_after_30_s_of_a_name_that_does_not_exist_and_of_a_silent_operator) {
  const KeptTicket misspelt{.phase = "Pending", .reason = "WidgetNotFound", .message = "no such"};
  for (const auto& [ticket, reason] : {std::pair(misspelt, "NotFound: "), std::pair(KeptTicket{}, "NoOperator: ")}) {
    JobBench bench;
    bench.start({JobObject{}.object()}, {ticket.object()});
    bench.work();
    EXPECT_THAT(bench.events, testing::Each(testing::StartsWith("Normal")));
    EXPECT_EQ(bench.machine.wake_at(), bench.now.mono + 30s);
    bench.pass(30s);
    bench.work();
    EXPECT_THAT(bench.events, testing::Contains(testing::StartsWith(std::string("Warning ") + reason)));
    ASSERT_THAT(bench.notes, testing::Contains(testing::StartsWith(reason)));

    JobBench successor;
    successor.start({JobObject{.annotations = {{jobs::waiting_annotation, bench.notes.back()}}}.object()},
                    {ticket.object()});
    successor.work();
    EXPECT_THAT(successor.notes, IsEmpty());
  }
}

TEST(WorkloadMachine, shows_the_place_in_line_of_a_job_that_waits) {
  JobBench bench;
  std::vector<nlohmann::json> jobs;
  std::vector<nlohmann::json> tickets;
  for (const char* name : {"a", "b", "c"}) {
    jobs.push_back(JobObject{.name = name, .uid = name}.object());
    tickets.push_back(KeptTicket{
        .job = name, .job_uid = name, .uid = name, .phase = "Pending", .reason = "LimitReached", .message = "not yet"}
                          .object());
  }
  bench.start(jobs, tickets);
  bench.work();
  EXPECT_THAT(bench.events, ElementsAre("Normal Waiting: widget w: not yet",
                                        "Normal Waiting: widget w: not yet; 1 Job waits before it",
                                        "Normal Waiting: widget w: not yet; 2 Jobs wait before it"));
}

TEST(WorkloadMachine, says_on_the_job_why_the_server_refuses_its_claim) {
  JobBench bench;
  bench.start({JobObject{}.object()});
  bench.refuse(bench.only(), 422, "Invalid");
  EXPECT_THAT(bench.work(), IsEmpty()) << "the same request would be refused again";
  ASSERT_EQ(bench.events.size(), 1U);
  EXPECT_THAT(bench.events.front(), testing::StartsWith("Warning RequestFailed: create tickets.sync.konductor.io"));
}

TEST(WorkloadMachine, starts_a_job_when_its_round_has_opened_even_if_a_later_one_waits) {
  auto kind = counting_widgets();
  kind.wait = {.open_phase = "Open",
               .failed_phase = "Failed",
               .rounds_field = "laps",
               .round_field = "lap",
               .served_round_field = "lastLap"};
  JobBench bench({kind});
  bench.widget(Widget{.status = {{"phase", "Waiting"}, {"lastLap", 2}}}.object());
  kube::ViewEvent listed;
  listed.kind = kube::ViewEvent::Kind::synced;
  bench.machine.on_primitive(0, listed);
  bench.start({JobObject{.annotations = {{"sync.konductor.io/lap", "3"}}}.object()});
  const auto asks = bench.only();
  EXPECT_EQ(body(asks)["spec"]["lap"], 3);
  auto ticket = KeptTicket{}.object();
  ticket["spec"]["lap"] = 3;
  bench.answer(asks, ticket);
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events, ElementsAre("Normal Waiting: round 3 of widget w is not Open"));
  bench.widget(Widget{.rv = 130, .status = {{"phase", "Waiting"}, {"lastLap", 3}}}.object());
  const auto reads = bench.only();
  EXPECT_EQ(about(reads), "GET tickets/nightly-w-j1");
  bench.answer(reads, ticket);
  EXPECT_EQ(about(bench.only()), "PATCH jobs/nightly");
}

TEST(WorkloadMachine, starts_jobs_when_a_primitive_opens_that_grants_nothing) {
  auto kind = widgets();
  kind.mode = core::Mode::observed;
  kind.wait.open_phase = "Open";
  kind.wait.follows_spec = true;
  JobBench bench({kind});
  bench.widget(Widget{.status = {{"phase", "Waiting"}}}.object());
  kube::ViewEvent listed;
  listed.kind = kube::ViewEvent::Kind::synced;
  bench.machine.on_primitive(0, listed);
  bench.start({JobObject{}.object()});
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events, ElementsAre("Normal Waiting: widget w is not Open"));
  auto changed = Widget{.rv = 120, .status = {{"phase", "Open"}, {"observedGeneration", 1}}}.object();
  changed["metadata"]["generation"] = 2;
  bench.widget(changed);
  EXPECT_THAT(bench.work(), IsEmpty()) << "its former spec was open";
  bench.widget(Widget{.rv = 130, .status = {{"phase", "Open"}}}.object());
  EXPECT_EQ(about(bench.only()), "PATCH jobs/nightly");
}

TEST(SeveralLocks, report_their_first_reason_at_once_and_a_later_one_only_if_it_lasts) {
  const JobObject job{.labels = {{"sync.konductor.io/wait", "true"}},
                      .annotations = {{jobs::for_annotation, "widget/w, widget/x"}}};
  KeptTicket ticket{.phase = "Pending", .reason = "Waiting", .message = "first"};
  JobBench bench;
  bench.start({job.object()}, {ticket.object()});
  bench.work();
  EXPECT_THAT(bench.notes, testing::ElementsAre("Waiting: widget w: first"));
  for (const char* message : {"second", "third"}) {
    ticket.message = message;
    ++ticket.rv;
    bench.ticket(ticket.object());
    bench.work();
    EXPECT_EQ(bench.notes.size() + bench.events.size(), 2U);
    bench.pass(jobs::MachineSettings{}.brief_wait / 2);
  }
  bench.work();
  EXPECT_THAT(bench.notes, testing::ElementsAre("Waiting: widget w: first", "Waiting: widget w: third"));
}

}  // namespace
}  // namespace konductor::test

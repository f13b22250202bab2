#include "tests/unit/jobs/door_bench.hpp"
#include "tests/unit/jobs/pod_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <numeric>
#include <set>
#include <string>
#include <vector>

namespace konductor::test::closing {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr const char* closed_until = "Normal Waiting: door d: it is closed until noon";

TEST(ClosedPrimitive, is_taken_if_a_job_lists_it_as_a_dependency) {
  const std::vector<std::pair<const char*, const char*>> cases = {
      {"door/d", "door d; widget w; "},
      {"job/a, Doors/team/d, job/b", "job/a, job/b; door team/d; widget w; "},
      {"door.v1.sync.konductor.io/d, door/ns/d", "door d; widget w; "},
      {"door/d=Open, door/d:Ready, door.example.com/d", "door/d=Open, door/d:Ready, door.example.com/d; widget w; "},
      {"widget/x", "widget/x; widget w; "},
      {"door/D", ""}};
  const auto all = kinds();
  for (const auto& [list, expected] : cases) {
    const JobObject job{.annotations = {{"sync.konductor.io/after", list}}};
    const auto found = jobs::requirements_of(*jobs::parse_workload(job.object()), all);
    std::string own;
    std::set<std::string> taken;
    for (const auto& one : found.all) {
      if (one.is_own())
        own = one.items_text() + "; ";
      else
        taken.insert(to_string(one) + "; ");
    }
    EXPECT_EQ(std::accumulate(taken.begin(), taken.end(), own), expected) << event_message(found);
  }
}

TEST(ClosedPrimitive, may_be_in_both_lists) {
  JobObject job = job_for("door/d");
  job.annotations.emplace_back("sync.konductor.io/after", "door/d");
  const auto all = kinds();
  const auto found = jobs::requirements_of(*jobs::parse_workload(job.object()), all);
  EXPECT_EQ(found.all.size(), 1U) << event_message(found);
  EXPECT_FALSE(found.nothing_taken);
}

TEST(ClosedPrimitive, lets_a_job_ask_for_nothing_until_it_opens) {
  DoorBench bench({door("Closed")});
  bench.start({job_for("widget/w, door/d").object()});
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pass(std::chrono::minutes{59});
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events, ElementsAre(closed_until));
  EXPECT_THAT(bench.notes, ElementsAre("Waiting: door d: it is closed until noon"));
  EXPECT_THAT(bench.machine.blocked_workloads(), IsEmpty()) << "no alert may fire";
  bench.show(door("Open"));
  EXPECT_EQ(about(bench.only()), "POST tickets");
}

TEST(ClosedPrimitive, lets_a_gated_pod_ask_for_nothing_until_it_opens) {
  DoorBench bench({door("Closed")}, /*closes=*/true, jobs::pod_types());
  bench.machine.on_workload(mark(kube::ViewEvent::Kind::synced, 100));
  bench.machine.on_claim(0, mark(kube::ViewEvent::Kind::synced, 100));
  bench.job(gated::pod({gated::gate, "door.sync.konductor.io/d"}));
  bench.machine.lead(true);
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events, ElementsAre(closed_until));
  bench.show(door("Open"));
  EXPECT_EQ(about(bench.only()), "POST tickets");
}

TEST(ClosedPrimitive, gives_a_waiting_replica_a_warning_that_does_not_expire) {
  struct Case {
    const char* restart_policy;
    bool has_controller;
    const char* phase;
    std::size_t warnings;
  };
  for (const Case& one : {Case{"Always", true, "Closed", 3}, Case{"OnFailure", true, "Closed", 0},
                          Case{"Always", false, "Closed", 0}, Case{"Always", true, "Open", 0}}) {
    DoorBench bench({door(one.phase)}, /*closes=*/true, jobs::pod_types());
    json pod = gated::pod({"door.sync.konductor.io/d"});
    pod["spec"]["restartPolicy"] = one.restart_policy;
    pod["metadata"]["ownerReferences"][0] = {{"apiVersion", "apps/v1"},
                                             {"kind", "StatefulSet"},
                                             {"name", "db"},
                                             {"uid", "s1"},
                                             {"controller", one.has_controller}};
    bench.machine.on_workload(mark(kube::ViewEvent::Kind::synced, 100));
    bench.job(pod);
    bench.machine.lead(true);
    for (int minute = 0; minute < 59; ++minute) {
      bench.work();
      bench.pass(seconds{60});
    }
    EXPECT_THAT(bench.events, testing::Contains(HasSubstr("Warning ReplicaWaitsForOpening: StatefulSet db lacks this "
                                                          "replica until door d opens"))
                                  .Times(one.warnings));
  }
}

TEST(ClosedPrimitive, starts_no_job_by_its_open_phase_alone) {
  DoorBench bench({door("Open")});
  bench.start({job_for("door/d").object()});
  EXPECT_EQ(about(bench.only()), "POST knocks");
}

TEST(ClosedPrimitive, takes_a_waiting_claim_out_of_its_queue) {
  DoorBench bench({door("Open")});
  bench.start({job_for("widget/w, door/d").object()}, {KeptTicket{.phase = "Pending"}.object()});
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.show(door("Closed"));
  EXPECT_EQ(about(bench.only()), "DELETE tickets/nightly-w-j1");
}

TEST(ClosedPrimitive, makes_a_job_give_up_its_grant) {
  DoorBench bench({door("Closed")});
  const json ticket = KeptTicket{.phase = "Granted"}.object();
  bench.start({job_for("widget/w, door/d").object()}, {ticket});
  bench.answer(bench.only(), ticket);
  const json patch = body(bench.only());
  EXPECT_THAT(patch["metadata"]["annotations"].value(jobs::started_annotation, ""), HasSubstr("t1"));
  EXPECT_FALSE(patch.contains("spec"));
}

TEST(ClosedPrimitive, leaves_a_running_job_its_grant) {
  DoorBench bench({door("Closed")});
  JobObject job = job_for("widget/w, door/d");
  job.suspended = false;
  job.annotations.emplace_back(jobs::started_annotation, "t1");
  bench.start({job.object()}, {KeptTicket{.phase = "Granted"}.object()});
  for (const auto& request : bench.work()) EXPECT_EQ(request.request.method, kube::Method::get) << about(request);
  EXPECT_THAT(bench.events, IsEmpty());
}

TEST(ClosedPrimitive, lets_jobs_ask_in_the_order_of_their_creation) {
  DoorBench bench({door("Closed")});
  std::vector<json> waiting;
  for (const std::string name : {"c", "a", "b"}) {
    JobObject job = job_for("widget/w, door/d");
    job.name = job.uid = name;
    job.created_s += std::ssize(waiting);
    waiting.push_back(job.object());
  }
  bench.start(waiting);
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.show(door("Open"));
  std::vector<std::string> holders;
  for (const auto& request : bench.work()) holders.push_back(body(request)["spec"]["holder"]);
  EXPECT_THAT(holders, ElementsAre("job/c", "job/a", "job/b"));
}

TEST(ClosedPrimitive, is_one_whose_open_phase_cannot_be_trusted) {
  json invalid = door("Open");
  invalid["status"]["conditions"] = {condition("Ready", "False", "InvalidSpec", "no such zone"),
                                     condition("Stalled", "True", "InvalidSpec", "no such zone")};
  json stalled = door("Closed");
  stalled["status"]["conditions"].push_back(condition("Stalled", "True", "NeverOpens", "it never opens"));
  const std::vector<std::pair<json, std::string>> cases = {
      {patched(door("Open"), R"({"metadata": {"generation": 3}})", 101), "Warning NoOperator: "},
      {patched(door("Open"), R"({"status": null})", 101), "Warning NoOperator: "},
      {invalid, "Warning InvalidSpec: door d: no such zone"},
      {stalled, "Warning NeverOpens: door d: it never opens"},
      {door("Open", "other"), "Warning NotFound: there is no door d"}};
  for (const auto& [object, warning] : cases) {
    // The fault is reported also behind another door that is only closed.
    DoorBench bench({door("Closed", "a"), object});
    bench.start({job_for("widget/w, door/a, door/d").object()});
    EXPECT_THAT(bench.work(), IsEmpty()) << warning;
    bench.pass(seconds{30});
    EXPECT_THAT(bench.work(), IsEmpty()) << warning;
    EXPECT_THAT(bench.events, testing::Contains(testing::StartsWith(warning)));
    EXPECT_EQ(bench.machine.blocked_workloads().size(), 1U) << warning;
    bench.show(door("Open", "a"));
    EXPECT_THAT(bench.work(), IsEmpty()) << warning;
  }
}

TEST(ClosedPrimitive, gives_a_warning_if_it_does_not_open_in_time) {
  DoorBench bench({door("Closed")});
  bench.start({job_for("door/d").object()});
  for (const auto time : {seconds{0}, seconds{3600}, seconds{29}}) {
    bench.pass(time);
    EXPECT_THAT(bench.work(), IsEmpty());
  }
  EXPECT_THAT(bench.events, ElementsAre(closed_until));
  bench.pass(seconds{1});
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events, ElementsAre(closed_until, HasSubstr("Warning NoOperator: no operator has answered")));
}

TEST(ClosedPrimitive, does_not_delay_the_own_primitive_of_a_job) {
  DoorBench bench({door("Closed")});
  JobObject job = job_for("door/d");
  job.annotations.emplace_back("sync.konductor.io/after", "job/load");
  bench.start({job.object()});
  EXPECT_EQ(about(bench.only()), "POST latches");
}

TEST(ClosedPrimitive, of_another_namespace_looks_absent_unless_it_allows_the_job) {
  for (const std::string state : {"absent", "Open", "Closed"}) {
    json foreign = door(state);
    foreign["metadata"]["namespace"] = "team-a";
    DoorBench bench(state == "absent" ? std::vector<json>{} : std::vector<json>(1, foreign));
    bench.start({job_for("widget/w, door/team-a/d").object()});
    EXPECT_THAT(bench.work(), IsEmpty());
    EXPECT_THAT(bench.events, IsEmpty()) << "the labels of its namespace are not known yet";
    bench.name_space("ns");
    EXPECT_THAT(bench.work(), IsEmpty());
    EXPECT_THAT(bench.events, ElementsAre("Warning NotAvailable: door team-a/d does not exist, or its "
                                          "spec.allowedNamespaces does not include namespace ns"));
    bench.show(patched(foreign, R"({"spec": {"allowedNamespaces": {"from": "All"}}})", 101));
    EXPECT_EQ(bench.work().size(), state == "Open" ? 1U : 0U) << state;
  }
}

TEST(ClosedPrimitive, keeps_a_job_from_kueue_and_warns_that_kueue_may_start_it_late) {
  DoorBench bench({door("Closed")});
  JobObject job = job_for("door/d");
  job.labels.emplace_back(jobs::queue_label, "team");
  job.annotations.emplace_back(jobs::admission_annotation, jobs::admission_name);
  bench.start({job.object()});
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events, ElementsAre(HasSubstr("Warning StartMayBeLate: Kueue starts the Job"), closed_until));
  EXPECT_THAT(bench.machine.blocked_workloads(), IsEmpty());
}

TEST(ClosedPrimitive, changes_nothing_for_a_kind_without_the_trait) {
  EXPECT_FALSE(jobs::is_watched(kinds(/*closes=*/false)[1], jobs::default_types().front()));
  DoorBench bench({door("Closed")}, /*closes=*/false);
  bench.start({job_for("widget/w, door/d").object()});
  EXPECT_EQ(about(bench.only()), "POST tickets");
}

}  // namespace
}  // namespace konductor::test::closing

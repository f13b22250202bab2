// One namespace must not use up the memory, the requests or the Events that all namespaces share.
#include "jobs/workloads/pod.hpp"
#include "jobs/workloads/trimming.hpp"
#include "tests/support/view_events.hpp"
#include "tests/unit/jobs/job_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace konductor::test::neighbours {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Key;
using testing::StartsWith;
using Kind = kube::ViewEvent::Kind;

const std::string large(250'000, 'x');

json in(const std::string& ns, json object) {
  object["metadata"]["namespace"] = ns;
  return object;
}

/// Jobs of a higher number are newer.
JobObject numbered(std::size_t number) {
  const std::string name = "j" + std::to_string(number);
  return {.name = name, .uid = name, .rv = 200 + number};
}

std::vector<json> crowd(std::size_t count, const std::string& ns = "ns") {
  std::vector<json> all(count);
  for (std::size_t i = 0; i < count; ++i) all[i] = in(ns, numbered(i).object());
  return all;
}

std::size_t count_in(const std::string& ns, const std::vector<jobs::Outgoing>& sent) {
  return static_cast<std::size_t>(std::ranges::count_if(
      sent, [&ns](const auto& out) { return out.request.target.contains("/namespaces/" + ns + "/"); }));
}

const jobs::Workload& only_job(const JobBench& bench) {
  return bench.machine.view().workloads().begin()->second.workload.value();
}

TEST(LargeJob, is_kept_without_the_keys_that_nothing_reads) {
  JobObject job{.annotations = {{"manifest", large}, {jobs::priority_annotation, "3"}}};
  job.labels.insert(job.labels.end(), {{"app", "x"}, {"widget.sync.konductor.io/w", ""}});
  JobBench bench;
  bench.start({job.object()});
  EXPECT_THAT(only_job(bench).annotations, ElementsAre(Key(jobs::priority_annotation)));
  EXPECT_THAT(only_job(bench).labels, ElementsAre(Key("sync.konductor.io/widget"), Key("widget.sync.konductor.io/w")));
  EXPECT_EQ(body(bench.only())["spec"]["priority"], 3);
  bench.job_gone(job.object());
  EXPECT_EQ(bench.machine.view().workloads().begin()->second.deleted.value().labels.size(), 2U);
}

TEST(LargeJob, asks_for_nothing_if_our_own_keys_are_beyond_a_limit) {
  Annotations many;
  for (std::size_t i = 0; i < jobs::max_own_keys; ++i) many.emplace_back(jobs::prefix + std::to_string(i), "");
  const std::vector<std::pair<Annotations, std::string>> cases = {
      {{{jobs::for_annotation, large}}, "the limit is 32768. The largest is sync.konductor.io/for"},
      {{{"sync.konductor.io/unknown", large}}, "The largest is sync.konductor.io/unknown"},
      {many, "it has 129 labels and annotations of Konductor, and the limit is 128"}};
  for (const auto& [annotations, message] : cases) {
    JobBench bench;
    bench.start({JobObject{.annotations = annotations}.object()});
    EXPECT_THAT(only_job(bench).annotations, IsEmpty());
    EXPECT_THAT(bench.work(), IsEmpty());
    EXPECT_THAT(bench.notes, ElementsAre(testing::AllOf(StartsWith("InvalidRequest: "), EndsWith(message))));
  }
}

TEST(LargeJob, keeps_its_claim_until_its_pods_have_ended) {
  JobObject job{.suspended = false, .annotations = {{jobs::started_annotation, "t1"}, {jobs::for_annotation, large}}};
  JobBench bench;
  bench.start({job.object()}, {KeptTicket{.phase = "Granted"}.object()});
  EXPECT_THAT(bench.work(), IsEmpty());
  job.condition = "Complete";
  bench.job(job.object());
  bench.pods(bench.only(), 0);
  EXPECT_EQ(about(bench.only()), "DELETE tickets/nightly-w-j1");
}

TEST(LargeJob, keeps_the_newest_marks_of_its_starts) {
  const JobObject object{
      .annotations = {{jobs::started_annotation, large + ",t0,t1"}, {jobs::waiting_annotation, large}}};
  const auto job = jobs::parse_workload(object.object()).value();
  EXPECT_EQ(job.too_large, std::nullopt);
  EXPECT_EQ(job.annotation(jobs::started_annotation), "t0,t1");
  EXPECT_LT(job.annotations.at(jobs::waiting_annotation).capacity(), 4096U);
}

TEST(LargePod, still_waits_for_other_gates_if_most_are_dropped) {
  json object = JobObject{.labels = {}, .annotations = {{"scheduling.k8s.io/group-name", large}}}.object();
  for (int i = 0; i < 3000; ++i) object["spec"]["schedulingGates"].push_back({{"name", "g" + std::to_string(i)}});
  object["spec"]["schedulingGates"].push_back({{"name", "widget.sync.konductor.io/w"}});
  const auto pod = jobs::parse_workload(object, jobs::pod_type()).value();
  EXPECT_LT(pod.scheduling_gates.capacity(), 200U);
  EXPECT_LT(pod.pod_group.capacity(), 1000U);
  const std::vector kinds = {widgets()};
  const auto needs = jobs::requirements_of(pod, kinds);
  EXPECT_THAT(needs.all, IsEmpty());
  EXPECT_THAT(event_message(needs), HasSubstr("must first remove the scheduling gate g0"));
}

TEST(LargeClaim, is_kept_without_its_long_strings) {
  const auto kind = widgets();
  json fields = {{"a", large}};
  for (int i = 0; i < 1000; ++i) fields["f" + std::to_string(i)] = "";
  json object = KeptTicket{}.object();
  object["metadata"]["annotations"].update(
      {{jobs::spec_version_annotation, large}, {jobs::job_fields_annotation, fields.dump()}});
  object["metadata"]["ownerReferences"] = {
      {{"apiVersion", kind.group_version()}, {"kind", kind.names.kind}, {"uid", large}}};
  const auto kept = jobs::parse_managed_claim(object, kind).value();
  EXPECT_LT(kept.spec_version.size() + kept.workload_fields.at("a").size() + kept.claim.metadata.owner_uid.size(),
            1000U);
  EXPECT_LT(kept.workload_fields.size(), 20U);
}

TEST(Neighbour, starts_its_job_while_no_request_of_a_crowd_is_answered) {
  JobBench bench;
  bench.start(crowd(2000, "crowd"));
  EXPECT_EQ(bench.machine.work(bench.now).size(), 16U);
  EXPECT_EQ(bench.machine.wake_at(), std::nullopt);
  bench.job(JobObject{.rv = 5000}.object());
  const json granted = KeptTicket{.phase = "Granted"}.object();
  const auto asks = bench.only();
  ASSERT_EQ(about(asks), "POST tickets") << "the older dry runs are for another widget";
  bench.answer(asks, granted);
  bench.answer(bench.only(), granted);
  EXPECT_EQ(about(bench.only()), "PATCH jobs/nightly");
}

TEST(Neighbour, finds_a_free_slot_beside_several_crowds) {
  JobBench bench;
  bench.start({});
  for (int i = 0; i < 20; ++i)
    for (const json& job : crowd(20, "crowd" + std::to_string(i))) bench.job(job);
  EXPECT_LT(bench.machine.work(bench.now).size(), 32U);
  bench.job(JobObject{.rv = 5000}.object());
  EXPECT_EQ(count_in("ns", bench.machine.work(bench.now)), 1U);
}

TEST(Neighbour, asks_after_an_older_job_that_needs_the_same_primitive) {
  JobBench bench;
  bench.passes_dry_runs = false;
  JobObject guest = numbered(0);
  guest.labels = {{jobs::wait_label, "true"}};
  guest.annotations = {{jobs::for_annotation, "widget/ns/w"}};
  bench.start({in("guest", guest.object()), numbered(1).object()});
  const auto dry = bench.work();
  ASSERT_EQ(dry.size(), 2U);
  bench.answer(dry[1], json::object());
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.answer(dry[0], json::object());
  const auto asks = bench.work();
  ASSERT_EQ(asks.size(), 2U);
  EXPECT_EQ(body(asks[0])["spec"]["holder"], "job/j0");
}

TEST(Neighbour, has_its_turn_among_older_jobs_that_send_nothing) {
  JobBench bench;
  bench.start({});
  for (std::size_t i = 0; i < 200; ++i) {
    JobObject job = numbered(i);
    bench.job(in("crowd", job.object()));
    job.annotations = {{jobs::stop_annotation, ""}};
    bench.job(in("crowd", job.object()));
  }
  EXPECT_THAT(bench.machine.work(bench.now, 8), IsEmpty());
  EXPECT_LE(bench.machine.wake_at().value(), bench.now.mono);
  bench.job(JobObject{.rv = 5000}.object());
  EXPECT_EQ(count_in("ns", bench.machine.work(bench.now, jobs::ReconcileQueue::batch_size)), 1U);
}

TEST(Neighbour, gets_its_event_and_its_series_beside_a_crowd_of_wrong_jobs) {
  JobBench bench;
  bench.start({});
  const auto wrong = [](std::size_t number) {
    JobObject job = numbered(number);
    job.annotations = {{jobs::priority_annotation, job.name}};
    return job.object();
  };
  for (std::size_t i = 0; i < 500; ++i) bench.job(in("crowd", wrong(i)));
  bench.work();
  EXPECT_EQ(bench.events.size(), 200U);
  bench.job(wrong(999));
  bench.work();
  EXPECT_THAT(bench.events.back(), HasSubstr("j999"));
  EXPECT_EQ(bench.machine.blocked_workloads().at(1).obstacle.object.ns, "ns");
}

TEST(Neighbour, is_served_in_each_of_1000_namespaces) {
  JobBench bench;
  bench.start({});
  for (std::size_t i = 0; i < 1000; ++i) bench.job(in("ns" + std::to_string(i), numbered(i).object()));
  std::size_t asked = 0;
  for (auto sent = bench.work(); !sent.empty(); sent = bench.work()) {
    EXPECT_LE(sent.size(), 32U);
    asked += sent.size();
    for (const auto& out : sent) bench.refuse(out, 422, "Invalid");
  }
  EXPECT_EQ(asked, 1000U);
}

TEST(WorkloadView, wakes_only_the_jobs_of_a_namespace_that_has_changed) {
  jobs::WorkloadView view({widgets()});
  for (const char* ns : {"a", "a-b", "a0", "b"})
    view.on_workload(event_about(Kind::apply, in(ns, JobObject{}.object())), 0);
  EXPECT_THAT(view.on_namespace(event_about(Kind::apply, {{"metadata", {{"name", "a"}, {"resourceVersion", "5"}}}})),
              ElementsAre("a/j1"));
}

TEST(WorkloadView, counts_only_the_pending_claims_of_the_same_primitive_up_to_a_limit) {
  jobs::WorkloadView view({widgets()});
  const auto show = [&view](Kind kind, const char* job, const char* widget, const char* phase) {
    view.on_claim(
        0, event_about(kind,
                       KeptTicket{.job = job, .job_uid = job, .uid = job, .widget = widget, .phase = phase}.object()));
  };
  show(Kind::apply, "a", "v", "Pending");
  for (const char* job : {"b", "c", "d", "e"}) show(Kind::apply, job, "w", "Pending");
  const auto before = [&view](std::size_t limit) {
    return view.claims_ahead(view.find("ns/e")->claims.front(), limit);
  };
  EXPECT_EQ(before(10), 3U);
  EXPECT_EQ(before(2), 2U);
  show(Kind::apply, "b", "w", "Granted");
  show(Kind::remove, "c", "w", "Pending");
  EXPECT_EQ(before(10), 1U);
}

}  // namespace
}  // namespace konductor::test::neighbours

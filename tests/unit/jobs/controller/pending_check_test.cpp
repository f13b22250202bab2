// Jobs and Pods that hold a claim, but of which no container starts. Each was started when the bench begins.
#include "tests/support/view_events.hpp"
#include "tests/unit/jobs/pod_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::test::pending {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;
using Requests = std::vector<std::string>;
using namespace std::chrono_literals;

constexpr const char* list = "GET pods";
constexpr const char* failure = "PATCH jobs/nightly/status";
constexpr const char* no_image = R"({"spec": {"nodeName": "n"}, "status": {"phase": "Pending", "containerStatuses": [
    {"name": "main", "state": {"waiting": {"reason": "ImagePullBackOff", "message": "not found"}}}]}})";
constexpr const char* in_init = R"({"status": {"initContainerStatuses": [{"state": {"running": {}}}]}})";
constexpr const char* behind_gate = R"({"spec": {"schedulingGates": [{"name": "example.com/quota"}]}})";

json pod_of_job(const char* patch = no_image) {
  return patched({{"metadata", {{"name", "nightly-x"}, {"creationTimestamp", "1970-01-01T00:50:00Z"}}}}, patch, 1);
}

json started_job(const std::string& timeout, const char* patch = "{}") {
  JobObject job{.suspended = false, .annotations = {{jobs::started_annotation, "t1"}}};
  if (!timeout.empty()) job.annotations.emplace_back(jobs::pending_timeout_annotation, timeout);
  json object = job.object();
  object["status"] = {{"startTime", "1970-01-01T00:50:00Z"}, {"active", 1}};
  return patched(object, patch, job.rv);
}

class PendingBench : public JobBench {
 public:
  explicit PendingBench(json object, kube::Duration default_timeout = jobs::no_pending_timeout)
      : JobBench({widgets()}, jobs::default_types(), {.renew = 1000h, .pending_timeout = default_timeout}),
        job_object(std::move(object)) {
    start({job_object}, {KeptTicket{.phase = "Granted"}.object()});
    EXPECT_THAT(work(), IsEmpty());  // the contact with the API server begins
  }

  /// Lets the time pass, and plays the API server. Returns the requests other than Events.
  Requests run_for(kube::Duration time) {
    Requests requests;
    for (const auto end = now.mono + time; now.mono < end; pass(1s)) {
      for (auto sent = work(); !sent.empty(); sent = work()) {
        requests.push_back(about(sent.front()));
        respond(sent.front());
      }
    }
    return requests;
  }

  json job_object;
  json listed_pods = json::array({pod_of_job()});
  int status_of_failure = 200;

 private:
  void respond(const jobs::Outgoing& out) {
    if (about(out) == list) return answer(out, {{"metadata", json::object()}, {"items", listed_pods}});
    if (about(out) != failure) return answer(out, json::object());
    if (status_of_failure != 200) return refuse(out, status_of_failure, "");
    job_object = patched(job_object, out.request.body, 500);
    answer(out, job_object);
  }
};

TEST(PendingJob, gets_a_warning_with_the_cause_after_ten_minutes) {
  PendingBench bench(started_job(""));
  EXPECT_THAT(bench.run_for(10min), IsEmpty());
  EXPECT_THAT(bench.run_for(5s), ElementsAre(list));
  EXPECT_THAT(bench.events, ElementsAre(AllOf(StartsWith("Warning HolderNotStarted: the Job holds widget w"),
                                              HasSubstr("nightly-x cannot run its container main: ImagePullBackOff"))));
  ASSERT_EQ(bench.machine.pending_holders().size(), 1U);
  EXPECT_EQ(bench.machine.pending_holders().front().reason, "ImagePullBackOff");

  EXPECT_THAT(bench.run_for(20min), ElementsAre(list, list));
  EXPECT_EQ(bench.events.size(), 1U);
  bench.listed_pods = json::array({pod_of_job(in_init)});
  EXPECT_THAT(bench.run_for(1h), ElementsAre(list));
  EXPECT_THAT(bench.machine.pending_holders(), IsEmpty());
}

TEST(PendingJob, fails_at_its_timeout_and_keeps_its_claim_until_its_pods_are_gone) {
  PendingBench bench(started_job("1m"));
  EXPECT_THAT(bench.run_for(61s), IsEmpty());
  EXPECT_THAT(bench.run_for(1h), ElementsAre(list, failure));
  EXPECT_EQ(bench.job_object["status"]["conditions"][0]["type"], "FailureTarget");
  EXPECT_EQ(bench.job_object["status"]["conditions"][0]["reason"], "PendingTimedOut");
  EXPECT_THAT(bench.job_object["status"]["conditions"][0]["message"].dump(), HasSubstr("ImagePullBackOff"));
  EXPECT_THAT(bench.events, ElementsAre(StartsWith("Warning PendingTimedOut: the Job is being stopped: ")));

  bench.job(patched(bench.job_object, R"({"status": {"conditions": [{"type": "Failed", "status": "True"}]}})", 600));
  EXPECT_THAT(bench.run_for(3s), testing::Each(list));
  bench.listed_pods = json::array();
  EXPECT_THAT(bench.run_for(3s), ElementsAre(list, "DELETE tickets/nightly-w-j1"));
}

TEST(PendingJob, has_the_default_timeout_unless_its_annotation_overrides_that) {
  const std::vector<std::pair<std::string, Requests>> cases = {
      {"", {list, failure}}, {"5m", {}}, {" Never\n", {}}, {"nevr", {}}, {"30S", {list, failure}}};
  for (const auto& [annotation, expected] : cases)
    EXPECT_EQ(PendingBench(started_job(annotation), 1min).run_for(2min), expected) << annotation;
}

TEST(PendingJob, fails_without_a_pod_too) {
  PendingBench bench(started_job("1m"));
  bench.listed_pods = json::array();
  EXPECT_THAT(bench.run_for(2min), ElementsAre(list, failure));
  EXPECT_THAT(bench.events, ElementsAre(HasSubstr("has no Pod")));
}

TEST(PendingJob, costs_no_list_if_its_status_shows_progress_or_it_waits_on_purpose) {
  for (const char* patch :
       {R"({"status": {"ready": 1}})", R"({"status": {"succeeded": 1}})", R"({"status": {"failed": 1}})",
        R"({"status": {"uncountedTerminatedPods": {"failed": ["p1"]}}})", R"({"status": {"startTime": null}})",
        R"({"status": {"conditions": [{"type": "Suspended", "status": "True"}]}})", R"({"spec": {"parallelism": 0}})",
        R"({"spec": {"managedBy": "example.com/other"}})",
        R"({"spec": {"suspend": true}, "metadata": {"labels": {"kueue.x-k8s.io/queue-name": "q"},
                                "annotations": {"sync.konductor.io/running": "j1"}}})"})
    EXPECT_THAT(PendingBench(started_job("", patch), 1min).run_for(30min), IsEmpty()) << patch;
}

TEST(PendingJob, is_not_failed_after_it_has_been_ready) {
  PendingBench bench(started_job("1m", R"({"status": {"ready": 1}})"));
  bench.run_for(1s);
  bench.job(patched(bench.job_object, R"({"status": {"ready": 0}})", 300));
  EXPECT_THAT(bench.run_for(30min), IsEmpty());
}

TEST(PendingJob, is_not_failed_if_any_pod_has_started_a_container) {
  PendingBench bench(started_job("1m"));
  bench.listed_pods.push_back(pod_of_job(in_init));
  EXPECT_THAT(bench.run_for(30min), ElementsAre(list));
  EXPECT_THAT(bench.events, IsEmpty());
}

TEST(PendingJob, reads_all_pages_before_it_fails) {
  PendingBench bench(started_job("1m"));
  bench.pass(2min);
  bench.answer(bench.only(), {{"metadata", {{"continue", "more"}}}, {"items", bench.listed_pods}});
  const auto second = bench.only();
  EXPECT_THAT(second.request.target, HasSubstr("continue=more"));
  bench.answer(second, {{"metadata", json::object()}, {"items", json::array({pod_of_job(in_init)})}});
  EXPECT_THAT(bench.run_for(1min), IsEmpty());
}

TEST(PendingJob, is_not_failed_by_a_list_that_began_long_ago) {
  PendingBench bench(started_job("1m"));
  bench.pass(2min);
  bench.answer(bench.only(), {{"metadata", {{"continue", "more"}}}, {"items", bench.listed_pods}});
  bench.pass(4min);
  bench.answer(bench.only(), {{"metadata", json::object()}, {"items", json::array()}});
  bench.listed_pods = json::array({pod_of_job(in_init)});
  EXPECT_THAT(bench.run_for(1min), ElementsAre(list));
}

TEST(PendingJob, is_failed_only_after_a_minute_of_contact) {
  using Kind = kube::ViewEvent::Kind;
  for (const bool by_watch : {true, false}) {
    PendingBench bench(started_job("1m"));
    if (by_watch) bench.machine.on_workload(mark(Kind::failed));
    bench.machine.lead(by_watch);
    EXPECT_THAT(bench.run_for(150s), IsEmpty()) << by_watch;
    bench.machine.on_workload(mark(Kind::progress, 200));
    bench.machine.lead(true);
    EXPECT_THAT(bench.run_for(59s), IsEmpty()) << by_watch;
    EXPECT_THAT(bench.run_for(3s), ElementsAre(list, failure)) << by_watch;
  }
}

TEST(PendingJob, is_failed_only_a_minute_after_its_list_got_no_answer) {
  PendingBench bench(started_job("1m"));
  bench.pass(2min);
  bench.refuse(bench.only(), 503, "ServiceUnavailable");
  EXPECT_THAT(bench.run_for(59s), ElementsAre(list));
  EXPECT_THAT(bench.run_for(5s), ElementsAre(list, failure));
}

TEST(PendingJob, is_never_failed_if_kueue_starts_it_or_its_pods_are_gated) {
  const std::vector<std::pair<const char*, const char*>> cases = {
      {R"({"metadata": {"labels": {"kueue.x-k8s.io/queue-name": "q"}, "annotations": {"sync.konductor.io/running": "j1"}}})",
       no_image},
      {R"({"spec": {"template": {"spec": {"schedulingGates": [{"name": "example.com/quota"}]}}}})", no_image},
      {"{}", R"({"metadata": {"annotations": {"sync.konductor.io/opened-at": "1970-01-01T00:50:30Z"}}})"},
      {"{}", behind_gate}};
  for (const auto& [job, pod] : cases) {
    PendingBench bench(started_job("1m", job));
    bench.listed_pods = json::array({pod_of_job(pod)});
    EXPECT_THAT(bench.run_for(5min), testing::Each(list)) << job << pod;
    EXPECT_THAT(bench.events, ElementsAre(StartsWith("Warning AnnotationIgnored"))) << job << pod;
  }
}

TEST(PendingJob, does_not_count_the_time_behind_scheduling_gates) {
  PendingBench bench(started_job(""), 1min);
  bench.listed_pods = json::array({pod_of_job(behind_gate)});
  bench.run_for(1h);
  bench.listed_pods = json::array({pod_of_job()});
  bench.run_for(10min);
  EXPECT_THAT(bench.events, IsEmpty());
  EXPECT_THAT(bench.run_for(11min), testing::Each(list));
  EXPECT_THAT(bench.events, ElementsAre(StartsWith("Warning HolderNotStarted")));
}

TEST(PendingJob, counts_from_its_latest_start) {
  PendingBench bench(started_job("1m", R"({"status": {"conditions": [
      {"type": "Suspended", "status": "False", "lastTransitionTime": "1970-01-01T01:00:00Z"}]}})"));
  bench.pass(10min);
  EXPECT_THAT(bench.run_for(1min), IsEmpty());
  EXPECT_THAT(bench.run_for(5s), ElementsAre(list, failure));
}

TEST(PendingJob, gets_only_the_warning_for_a_replacement_pod_after_a_restart) {
  PendingBench bench(started_job("1m"));
  bench.pass(1h);
  bench.listed_pods[0]["metadata"]["creationTimestamp"] = "1970-01-01T01:50:00Z";
  EXPECT_THAT(bench.run_for(10min), ElementsAre(list));
  EXPECT_THAT(bench.events, IsEmpty());
  EXPECT_THAT(bench.run_for(5s), ElementsAre(list));
  EXPECT_THAT(bench.events, ElementsAre(StartsWith("Warning HolderNotStarted")));
}

TEST(PendingJob, lists_again_before_each_attempt_to_fail_it) {
  PendingBench bench(started_job("1m"));
  bench.status_of_failure = 409;
  EXPECT_THAT(bench.run_for(62s), ElementsAre(list, failure));
  bench.listed_pods = json::array({pod_of_job(in_init)});
  EXPECT_THAT(bench.run_for(1min), ElementsAre(list));
  EXPECT_THAT(bench.events, IsEmpty());
}

TEST(PendingJob, backs_off_if_it_cannot_be_failed) {
  PendingBench bench(started_job("1m"));
  bench.status_of_failure = 403;
  EXPECT_LT(bench.run_for(6min).size(), 50U);
  EXPECT_THAT(bench.events, testing::Contains(StartsWith("Warning RequestFailed")));
}

TEST(PendingPod, gets_only_a_warning_after_ten_minutes) {
  gated::PodBench bench(patched(gated::running_pod(), no_image, 200), {gated::claim("Granted")});
  bench.pass(10min - 1s);
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events, IsEmpty());
  ASSERT_EQ(bench.machine.wake_at(), bench.now.mono + 1s);
  bench.pass(1s);
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events, ElementsAre(AllOf(StartsWith("Warning HolderNotStarted: the Pod holds widget w"),
                                              HasSubstr("ImagePullBackOff: not found"))));
  EXPECT_EQ(bench.machine.pending_holders().size(), 1U);
  bench.job(patched(gated::running_pod(), "{}", 300));
  bench.work();
  EXPECT_THAT(bench.machine.pending_holders(), IsEmpty());
}

TEST(PendingPod, does_not_count_the_time_behind_the_gate_of_another_controller) {
  const json pending_pod = patched(gated::running_pod(), no_image, 300);
  gated::PodBench bench(patched(pending_pod, behind_gate, 200), {gated::claim("Granted")});
  bench.work();
  bench.pass(1h);
  bench.job(pending_pod);
  bench.work();
  EXPECT_THAT(bench.events, IsEmpty());
  bench.pass(10min);
  bench.work();
  EXPECT_THAT(bench.events, ElementsAre(StartsWith("Warning HolderNotStarted")));
}

}  // namespace
}  // namespace konductor::test::pending

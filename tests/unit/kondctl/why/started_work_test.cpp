// What `why` says if the work does not follow its grant: it never starts, never waited, or never leaves.
#include "gated_world.hpp"
#include "graph_world.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "tests/unit/kondctl/table_time.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

namespace konductor::kondctl::test::started_work {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

constexpr const char* timeout_command = "annotate job stuck -n team sync.konductor.io/pending-timeout=10m";

json& of_gate(json& ticket) {
  ticket["metadata"]["labels"][jobs::pod_uid_label] = ticket["spec"]["pod"]["uid"];
  return ticket;
}

/// job/stuck holds widget db, and job/next waits for it.
json& add_stuck_job(GraphWorld& world) {
  world.widget("db", 1);
  world.holds("job/stuck", "db");
  world.job("next", "widget/db");
  world.waits("job/next", "db");
  json& job = world.job("stuck");
  job["status"] = {{"startTime", "2024-01-15T10:18:00Z"}, {"active", 1}};
  return job;
}

json& add_pending_pod(GraphWorld& world, const char* status = "{}") {
  json& pod = world.pod("stuck-0", "stuck");
  pod["spec"] = R"({"nodeName": "n", "containers": [{"name": "c"}]})"_json;
  pod["status"] = json::parse(status);
  pod["status"]["phase"] = "Pending";
  return pod;
}

json& add_pod_event(GraphWorld& world, const std::string& pod, const char* reason, const char* message = "") {
  json& event = world.refusal(pod, message);
  event["involvedObject"].update({{"kind", "Pod"}, {"namespace", "team"}, {"name", pod}});
  event.update({{"reason", reason}, {"lastTimestamp", "2024-01-15T10:19:00Z"}});
  return event;
}

TEST(PendingHolder, is_named_with_its_cause_and_the_pending_timeout) {
  const std::pair<const char*, const char*> cases[] = {
      {R"({"containerStatuses": [{"name": "c", "state": {"waiting": {"reason": "ErrImageNeverPull"}}}]})",
       "pod/stuck-0 cannot run its container c: ErrImageNeverPull"},
      {R"({"containerStatuses": [{"name": "c", "state": {"waiting": {"reason": "CreateContainerConfigError", "message": "no Secret"}}}]})",
       "CreateContainerConfigError: no Secret"},
      {R"({"conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]})",
       "pod/stuck-0 cannot be scheduled: Unschedulable"},
      {R"({"containerStatuses": [{"name": "c", "state": {"waiting": {"reason": "ContainerCreating"}}}]})",
       "pod/stuck-0 has started no container after 12m. It has a node, but may still wait for its image or a volume"}};
  for (const auto& [status, words] : cases) {
    GraphWorld world;
    add_stuck_job(world);
    add_pending_pod(world, status);
    EXPECT_THAT(world.reasons("job/next"), ElementsAre("PodNotRunning", "InUse")) << words;
    EXPECT_THAT(world.why("job/stuck"), HasSubstr(words));
    for (const char* object : {"job/next", ""})
      EXPECT_THAT(world.why(object), AllOf(HasSubstr(words), HasSubstr("delete job stuck"), HasSubstr(timeout_command),
                                           Not(HasSubstr("logs"))));
  }
}

TEST(PendingHolder, without_a_pod_is_offered_the_pending_timeout) {
  GraphWorld world;
  add_stuck_job(world)["status"].erase("active");
  world.refusal("stuck", "exceeded quota");
  EXPECT_THAT(world.why("job/next"), AllOf(HasSubstr("has no Pod: exceeded quota"), HasSubstr(timeout_command)));
}

TEST(PendingHolder, is_no_problem_at_first_unless_the_kubelet_warns) {
  GraphWorld world;
  add_stuck_job(world);
  json& created = add_pending_pod(world)["metadata"]["creationTimestamp"] = "2024-01-15T10:25:00Z";
  EXPECT_THAT(world.reasons("job/next"), ElementsAre("InUse"));
  EXPECT_THAT(world.why("job/next"), AllOf(HasSubstr("may still wait for its image"), Not(HasSubstr("broken"))));
  EXPECT_EQ(world.graph().valid_until, now + std::chrono::minutes{5});
  add_pod_event(world, "stuck-0", "FailedMount", "no such volume");
  EXPECT_THAT(world.why("job/next"), HasSubstr("The kubelet reports: FailedMount: no such volume"));
  created = "2024-01-15T10:29:30Z";
  EXPECT_THAT(world.reasons("job/next"), ElementsAre("InUse"));
}

TEST(PendingHolder, is_not_a_job_in_a_slow_init_container) {
  GraphWorld world;
  add_stuck_job(world);
  json& pod = add_pending_pod(world, R"({"initContainerStatuses": [{"name": "i", "state": {"running": {}}}]})");
  pod["spec"]["initContainers"] = {{{"name", "i"}}};
  EXPECT_THAT(world.why("job/next"), HasSubstr("when a holder ends.\n"));
}

TEST(PendingHolder, is_offered_no_pending_timeout_that_would_have_no_effect) {
  const std::pair<const char*, const char*> cases[] = {
      {R"({"metadata": {"labels": {"kueue.x-k8s.io/queue-name": "q"}}})", "{}"},
      {R"({"metadata": {"annotations": {"sync.konductor.io/pending-timeout": "never"}}})", "{}"},
      {R"({"spec": {"managedBy": "example.com/far"}})", "{}"},
      {R"({"spec": {"template": {"spec": {"schedulingGates": [{"name": "example.com/g"}]}}}})", "{}"},
      {R"({"status": {"failed": 1}})", "{}"},
      {"{}", R"({"spec": {"schedulingGates": [{"name": "example.com/g"}]}})"},
      {"{}", R"({"metadata": {"annotations": {"sync.konductor.io/opened-at": "2024-01-15T10:18:00Z"}}})"},
      {"{}",
       R"({"status": {"containerStatuses": [{"name": "c", "restartCount": 1, "state": {"waiting": {"reason": "CrashLoopBackOff"}}}]}})"}};
  for (const auto& [of_job, of_pod] : cases) {
    GraphWorld world;
    add_stuck_job(world).merge_patch(json::parse(of_job));
    add_pending_pod(world).merge_patch(json::parse(of_pod));
    EXPECT_THAT(world.why("job/next"), AllOf(HasSubstr("keeps widget db meanwhile"), Not(HasSubstr("pending-timeout"))))
        << of_job << of_pod;
  }
}

TEST(PendingHolder, says_that_its_pending_timeout_no_longer_applies_after_its_first_pod_was_deleted) {
  GraphWorld world;
  json& job = add_stuck_job(world);
  add_pending_pod(world);
  annotate(job, {{"pending-timeout", "1h"}});
  job["status"]["failed"] = 1;
  EXPECT_THAT(world.why("job/next"), AllOf(HasSubstr("pending-timeout no longer applies"),
                                           HasSubstr("delete job stuck"), Not(HasSubstr("Konductor fails the Job"))));
}

TEST(PendingHolder, shows_its_pending_timeout_before_during_and_after_its_failure) {
  GraphWorld world;
  json& job = add_stuck_job(world);
  add_pending_pod(world);
  annotate(job, {{"pending-timeout", "1h"}});
  EXPECT_THAT(world.why("job/next"), AllOf(HasSubstr("within its pending-timeout of 1h"), Not(HasSubstr("annotate"))));
  json condition = {
      {"type", "FailureTarget"}, {"status", "True"}, {"reason", "PendingTimedOut"}, {"message", "too late"}};
  job["status"]["conditions"].push_back(condition);
  EXPECT_THAT(world.why("job/stuck"), HasSubstr("keeps its claims until its Pods are gone: PendingTimedOut: too late"));
  condition["type"] = "Failed";
  job["status"]["conditions"].push_back(condition);
  EXPECT_THAT(world.why("job/stuck"), HasSubstr("job/stuck has failed: PendingTimedOut: too late"));
}

TEST(UngatedPod, is_named_unless_it_holds_its_claim_after_a_normal_start) {
  enum class Claim { none, waits, holds };
  struct Case {
    Claim claim;
    jobs::StringMap annotations;
    bool is_named;
  };
  const Case cases[] = {{Claim::none, {}, true},
                        {Claim::waits, {}, true},
                        {Claim::holds, {{"waiting", "Waiting: yes"}}, true},
                        {Claim::holds, {}, false},
                        {Claim::none, {{"opened-at", "2024-01-15T10:20:00Z"}}, false}};
  for (const Case& one : cases) {
    GraphWorld world;
    world.widget("db", 1);
    json& pod = world.pod("p");
    pod["metadata"]["annotations"]["imposed.sync.konductor.io/backups"] = "widget/db";
    annotate(pod, one.annotations);
    if (one.claim == Claim::waits) of_gate(world.waits("pod/p", "db"));
    if (one.claim == Claim::holds) of_gate(world.holds("pod/p", "db"));
    for (const char* object : {"pod/p", ""})
      EXPECT_EQ(world.why(object).contains("pod/p has not waited"), one.is_named) << world.why(object);
    if (one.claim == Claim::waits) {
      EXPECT_THAT(world.reasons("widget/db"), testing::Contains("RunsWithoutClaim"));
    }
  }
}

TEST(UngatedPod, is_not_named_if_the_user_cannot_see_its_claim) {
  GraphWorld world;
  world.pod("p")["metadata"]["annotations"]["imposed.sync.konductor.io/backups"] = "widget/db";
  world.forbid("tickets");
  EXPECT_THAT(world.reasons("pod/p"), ElementsAre());
}

TEST(UngatedPod, with_the_label_is_not_called_unlimited_after_its_owner_has_removed_the_annotations) {
  GraphWorld world;
  world.widget("db", 1);
  world.pod("p")["metadata"]["labels"]["konductor.io/pod-gate"] = "wait";
  EXPECT_THAT(world.reasons("pod/p"), ElementsAre("RunsWithoutClaim"));
  of_gate(world.holds("pod/p", "db"));
  EXPECT_THAT(world.reasons("pod/p"), ElementsAre());
}

TEST(RevokedHolder, is_told_how_to_stop_unless_it_leaves_by_itself) {
  struct Case {
    std::string holder;
    const char* of_claim;
    const char* of_job;
    std::string command;  // empty: nothing is wrong
  };
  const Case cases[] = {
      {"job/work", "{}", "{}",
       R"(patch job work -n team --type=merge -p '{"metadata":{"annotations":{"sync.konductor.io/stop":""}},"spec":{"suspend":true}}')"},
      {"job/work", "{}", R"({"metadata": {"labels": {"kueue.x-k8s.io/queue-name": "q"}}})", "delete job work"},
      {"pod/work-0", R"({"metadata": {"labels": {"sync.konductor.io/gated-pod": "uid-work-0"}}})", "{}",
       "delete pod work-0"},
      {"pod/work-0", "{}", "{}", ""},
      {"job/work", R"({"status": {"conditions": [{"type": "Granted", "status": "True", "reason": "Superseded"}]}})",
       "{}", ""},
      {"job/work", "{}", R"({"spec": {"suspend": true}})", ""}};
  for (const Case& one : cases) {
    GraphWorld world;
    world.widget("db", 1);
    world.job("work").merge_patch(json::parse(one.of_job));
    world.pod("work-0", "work");
    json& claim = world.holds(one.holder, "db");
    claim["status"]["phase"] = "Revoking";
    claim.merge_patch(json::parse(one.of_claim));
    world.waits("hotfix", "db");
    if (one.command.empty()) {
      EXPECT_THAT(world.why("holder/hotfix"), Not(HasSubstr("does not stop"))) << claim;
      continue;
    }
    for (const std::string& object : {std::string("holder/hotfix"), one.holder}) {
      EXPECT_THAT(world.reasons(object), ElementsAre("RevocationIgnored")) << claim;
      EXPECT_THAT(world.why(object), AllOf(HasSubstr("has asked " + one.holder + " to leave"), HasSubstr(one.command)));
    }
  }
}

TEST(MissingObject, is_corrected_in_the_work_that_the_user_asks_about) {
  GraphWorld world;
  for (const char* name : {"alpha", "omega"}) {
    world.job(name, "widget/gone");
    world.mobile(name, {"absent"});
  }
  for (const char* type : {"job/", "mobile/"}) {
    EXPECT_THAT(world.why(type + std::string("omega")),
                AllOf(HasSubstr("correct it: kubectl edit"), Not(HasSubstr("alpha"))));
    EXPECT_THAT(world.why(type + std::string("alpha")),
                AllOf(HasSubstr("correct it: kubectl edit"), Not(HasSubstr("omega"))));
  }
}

TEST(ActiveDeadline, is_counted_down_while_the_pod_is_gated) {
  GraphWorld world;
  world.widget("db", 1);
  world.holds("other", "db");
  json& job = world.job("work");
  job["status"] = {{"startTime", "2024-01-15T10:18:00Z"}, {"active", 1}};
  gated(world.pod("work-0", "work"));
  of_gate(world.waits("pod/work-0", "db"));
  EXPECT_THAT(world.reasons("job/work"), ElementsAre("InUse"));
  job["spec"].update({{"activeDeadlineSeconds", 1800}, {"template", json::object()}});
  for (const char* object : {"job/work", "pod/work-0"})
    EXPECT_THAT(world.why(object), HasSubstr("job/work has 18m left of its activeDeadlineSeconds of 30m"));
  EXPECT_THAT(world.why(""), HasSubstr("has found no root cause"));
}

TEST(ActiveDeadline, ran_out_in_the_queue_if_the_events_show_no_start) {
  struct Case {
    std::string pod;
    std::vector<const char*> events;
    bool is_indexed, has_gate;
    const char* words;
  };
  const char* unexplained = "has failed: too long.\n";
  const Case cases[] = {{"work-abcde", {"Waiting"}, false, false, "The time ran out in the queue: pod/work-abcde"},
                        {"work-12-abcde", {"Waiting"}, true, true, "The time ran out in the queue: pod/work-12-abcde"},
                        {"work-abcde", {"Waiting", "Started"}, false, true, unexplained},
                        {"work-12-abcde", {"Waiting"}, false, false, unexplained},
                        {"work-abcde", {}, false, true, "The time may have run out in the queue"}};
  for (const Case& one : cases) {
    GraphWorld world;
    json& job = world.job("work");
    job["spec"].update({{"activeDeadlineSeconds", 60}, {"template", json::object()}});
    if (one.is_indexed) job["spec"]["completionMode"] = "Indexed";
    if (one.has_gate) job["spec"]["template"]["spec"]["schedulingGates"] = {{{"name", db_gate}}};
    for (const char* type : {"FailureTarget", "Failed"})
      job["status"]["conditions"].push_back(
          {{"type", type}, {"status", "True"}, {"reason", "DeadlineExceeded"}, {"message", "too long"}});
    for (const char* reason : one.events) add_pod_event(world, one.pod, reason);
    EXPECT_THAT(world.why("job/work"), HasSubstr(one.words));
  }
}

TEST(PodLabel, is_the_cause_if_it_gates_a_pod_that_never_finishes) {
  const auto labelled = [](json& pod) -> json& {
    pod["metadata"]["labels"]["konductor.io/pod-gate"] = "widget.db";
    return pod;
  };
  const auto names_label =
      AllOf(HasSubstr("pod/assistant claims widget db because of its label konductor.io/pod-gate=widget.db"),
            HasSubstr("konductor manifests --impose db --selector"), Not(HasSubstr("rollout")));
  GraphWorld world;
  world.widget("db", 1);
  annotate(labelled(replica(world.pod("assistant"))), {{"opened-at", "2024-01-15T10:20:00Z"}});
  of_gate(world.holds("pod/assistant", "db"));
  json& task = labelled(gated(world.pod("task")));
  of_gate(world.waits("pod/task", "db"));
  EXPECT_THAT(world.reasons("pod/task"), ElementsAre("HeldByReplicas"));
  for (const char* object : {"pod/task", ""}) EXPECT_THAT(world.why(object), names_label);
  replica(task);  // the replicas of one Deployment have the label on purpose
  EXPECT_THAT(world.why("pod/task"), Not(HasSubstr("its label")));

  GraphWorld reversed;
  reversed.widget("db", 1);
  annotate(labelled(reversed.pod("task")), {{"opened-at", "2024-01-15T10:20:00Z"}});
  of_gate(reversed.holds("pod/task", "db"));
  labelled(replica(gated(reversed.pod("assistant"))));
  of_gate(reversed.waits("pod/assistant", "db"));
  EXPECT_THAT(reversed.reasons("pod/assistant"), ElementsAre("InUse", "LabelGatesReplica"));
  EXPECT_THAT(reversed.why("pod/assistant"), names_label);
}

}  // namespace
}  // namespace konductor::kondctl::test::started_work

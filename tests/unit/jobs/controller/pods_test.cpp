// Pods that wait behind scheduling gates.
#include "jobs/claims/pod_rules.hpp"
#include "jobs/controller/workload_patches.hpp"
#include "jobs/workloads/pod.hpp"
#include "tests/support/view_events.hpp"
#include "tests/unit/jobs/pod_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::test::gated {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST(GatedPod, needs_what_its_gates_and_lists_name_and_not_its_labels) {
  json object = pod({gate, "lock.example.com.sync.konductor.io/l", jobs::wait_gate},
                    {{"for", "widget/team/x=3"}, {widgets().units_field, " 2 "}, {"untill", "Ready"}});
  object["metadata"]["labels"]["sync.konductor.io/chore"] = "of-its-job";
  const auto found = needs(object);
  std::vector<std::string> named;
  named.reserve(found.all.size());
  for (const auto& need : found.all) named.push_back(to_string(need) + "=" + std::to_string(need.units));
  EXPECT_THAT(named, ElementsAre("lock l=2", "widget w=2", "widget team/x=3"));
  EXPECT_THAT(found.ignored, ElementsAre("sync.konductor.io/untill"));
}

TEST(GatedPod, takes_its_list_behind_any_gate_of_ours) {
  const auto found = needs(pod({gate}, {{"for", "widget/x"}}));
  ASSERT_EQ(found.all.size(), 2U) << event_message(found);
  EXPECT_EQ(to_string(found.all.back()), "widget x");
}

TEST(GatedPod, is_told_what_to_write_instead) {
  const std::vector<std::pair<json, const char*>> cases = {
      {pod({"widgets.sync.konductor.io/w"}), "The kinds are: widget, lock, chore"},
      {pod({"sync.konductor.io/widget"}), "Write KIND.sync.konductor.io/NAME"},
      {pod({"widget.konductor.io/w"}), "must be called KIND.sync.konductor.io/NAME"},
      {pod({"widget-sync.konductor.io/w", gate}), "must be called"},
      {pod({"widget.sync.konductor.io/W"}), "the name of the widget"},
      {pod({jobs::wait_gate}), "scheduling gate sync.konductor.io/wait, but no annotation"},
      {pod({"chore.sync.konductor.io/c"}), "kondctl chore run"},
      {pod({gate}, {{"timeout", "1h"}}), "activeDeadlineSeconds"},
      {pod({gate}, {{"on-failure", "Fail"}}), "cannot end a Pod"},
      {pod({gate}, {{"on-replace", "Cancel"}}), "cannot cancel a Pod"},
      {pod({gate}, {{widgets().units_field, "pods"}}), "write a whole number"},
      {pod({gate}, {{"until", "Running"}}), "write Ready"},
      {pod({gate}, {{"ready-timeout", "5m"}}), "needs the annotation sync.konductor.io/until"},
      {pod({gate}, {{"until", "Ready"}, {"ready-timeout", "300"}}), "write a duration"},
      {pod({gate, "lock.sync.konductor.io/l"}, {{"until", "Ready"}}), "must hold lock l for as long as it runs"}};
  for (const auto& [object, words] : cases) {
    const auto found = needs(object);
    EXPECT_TRUE(found.all.empty() && found.has_warning()) << words;
    EXPECT_THAT(event_message(found), HasSubstr(words));
  }
}

TEST(GatedPod, is_left_alone_without_a_gate_of_ours) {
  PodBench bench(pod({"example.com/konductor"}, {{"timeout", "1h"}, {"waiting", "copied"}}));
  EXPECT_TRUE(bench.machine.view().workloads().empty());
}

TEST(GatedPod, asks_only_after_other_controllers) {
  PodBench bench(pod({gate, "example.com/quota"}));
  EXPECT_TRUE(bench.work().empty());
  EXPECT_THAT(bench.notes, ElementsAre(HasSubstr("example.com/quota")));
  bench.job(patched(pod({gate}), "{}", 400));
  const json made = body(bench.only());
  EXPECT_EQ(made["spec"]["lifetime"], "Pod");
  EXPECT_EQ(made["spec"]["pod"], (json{{"name", "nightly"}, {"uid", "j1"}}));
  EXPECT_FALSE(made["metadata"].contains("ownerReferences"));
}

TEST(GatedPod, does_not_wait_for_a_later_gate_and_leaves_it_closed) {
  auto type = jobs::pod_type();
  type.later_gates = {"Last"};
  const auto all = kinds();
  const auto last = *jobs::parse_workload(pod({"Last", gate}), type);
  EXPECT_EQ(jobs::requirements_of(last, all).all.size(), 1U);
  EXPECT_EQ(json::parse(jobs::start_workload(last, {}, {}, {}).body)["spec"].dump(),
            R"({"schedulingGates":[{"name":"Last"}]})");
  EXPECT_THAT(event_message(jobs::requirements_of(*jobs::parse_workload(pod({"Last", "First", gate}), type), all)),
              testing::EndsWith("gate First"));
}

TEST(GatedPod, names_its_blocking_gates_in_the_form_that_every_release_reads) {
  const std::string message = "another controller must first remove the scheduling gate A and B";
  EXPECT_EQ(event_message(needs(pod({"A", "B", gate}))), message);
  auto read =
      *jobs::parse_workload(pod({"A", "B", "Last", gate}, {{"waiting", "Waiting: " + message}}), jobs::pod_type());
  jobs::hide_later_gates(read);
  EXPECT_THAT(read.scheduling_gates, ElementsAre("A", "B", gate));
}

TEST(GatedPod, gets_its_token_behind_that_of_its_job_in_the_write_that_opens_the_gate) {
  for (const auto& [label, tokens] : {std::pair("app", "7"), std::pair("batch.kubernetes.io/controller-uid", "3,7")}) {
    json object = pod({gate}, {{"token", "3"}});
    object["metadata"]["labels"][label] = "x";
    PodBench bench(object, {claim("Granted")});
    const json patch = body(bench.only());
    EXPECT_EQ(patch["spec"], (json{{"schedulingGates", nullptr}}));
    EXPECT_EQ(patch["metadata"]["resourceVersion"], "200");
    EXPECT_EQ(patch["metadata"]["annotations"][jobs::token_annotation], tokens);
    EXPECT_EQ(patch["metadata"]["annotations"][jobs::started_annotation], "t1,held-t1");
  }
}

TEST(GatedPod, reads_a_grant_again_that_is_older_than_its_own_last_change) {
  PodBench bench(patched(pod({gate}), "{}", 400), {claim("Granted")});
  const auto read = bench.only();
  EXPECT_EQ(about(read), "GET tickets/nightly-w-j1");
  bench.refuse(read, 404, "NotFound");
  EXPECT_EQ(about(bench.only()), "POST tickets");
}

TEST(GatedPod, does_not_lose_the_item_of_its_job) {
  json object = pod({"lock.sync.konductor.io/l"}, {{"item", "gpu-0"}});
  object["metadata"]["labels"]["batch.kubernetes.io/controller-uid"] = "x";
  EXPECT_THAT(event_message(needs(object)), HasSubstr("would overwrite it"));
}

TEST(GatedPod, does_not_start_with_a_grant_that_expires) {
  PodBench bench(pod({gate}), {claim("Granted", "TTL")});
  EXPECT_TRUE(bench.work().empty());
  EXPECT_THAT(bench.notes, ElementsAre(HasSubstr("NeedsRenewal")));
}

TEST(GatedPod, asks_again_after_a_denial_only_when_the_primitive_has_changed) {
  json denied = claim("Denied");
  denied["metadata"]["annotations"][jobs::spec_version_annotation] = "w-1/1";
  PodBench bench(pod({gate}), {denied});
  bench.widget(Widget{.status = {{"observedGeneration", 1}}}.object());
  EXPECT_TRUE(bench.work().empty());
  bench.widget(Widget{.status = {{"observedGeneration", 2}}}.object());
  EXPECT_EQ(about(bench.only()), deletion);
}

TEST(GatedPod, causes_no_write_while_it_waits_or_runs) {
  for (const auto& [object, phase] : {std::pair(pod({gate}), "Pending"), std::pair(running_pod(), "Granted")}) {
    PodBench bench(object, {claim(phase)});
    EXPECT_TRUE(bench.work().empty());
    EXPECT_FALSE(bench.machine.wake_at()) << phase;
  }
}

TEST(GatedPod, holds_while_it_terminates_unless_it_has_no_node) {
  json object = running_pod();
  object["metadata"]["deletionTimestamp"] = "1970-01-01T00:50:00Z";
  PodBench bench(object, {claim("Granted")});
  EXPECT_TRUE(bench.work().empty());
  EXPECT_FALSE(bench.machine.wake_at());
  bench.job_gone(object);
  EXPECT_TRUE(bench.work().empty()) << "the operator comes first";
  bench.pass(seconds{1});
  EXPECT_EQ(about(bench.only()), deletion);
  object["spec"].erase("nodeName");
  EXPECT_EQ(about(PodBench(object, {claim("Granted")}).only()), deletion);
}

TEST(GatedPod, frees_its_place_when_it_is_ready_only_if_it_says_so) {
  const char* ready = R"({"status": {"conditions": [{"type": "Ready", "status": "True"}]}})";
  EXPECT_TRUE(PodBench(patched(running_pod(), ready, 400), {claim("Granted")}).work().empty());
  const json object = running_pod({{"until", " ready\n"}});
  PodBench bench(object, {claim("Granted")});
  EXPECT_TRUE(bench.work().empty());
  bench.job(patched(object, ready, 400));
  EXPECT_EQ(about(bench.only()), deletion);
  EXPECT_THAT(bench.events, IsEmpty());
}

TEST(GatedPod, frees_its_place_at_its_ready_timeout_with_a_warning) {
  PodBench bench(running_pod({{"until", "Ready"}, {"ready-timeout", "1m"}}), {claim("Granted")});
  bench.pass(seconds{59});
  EXPECT_TRUE(bench.work().empty());
  bench.pass(seconds{1});
  EXPECT_EQ(about(bench.only()), deletion);
  EXPECT_THAT(bench.events, ElementsAre(HasSubstr("Warning ReadyTimedOut")));
}

TEST(GatedPod, frees_its_place_although_another_annotation_is_wrong) {
  const char* ready = R"({"status": {"conditions": [{"type": "Ready", "status": "True"}]}})";
  for (const char* wrong : {"priority", "ready-timeout", "timeout"}) {
    PodBench bench(patched(running_pod({{"until", "Ready"}, {wrong, "high"}}), ready, 400), {claim("Granted")});
    EXPECT_EQ(about(bench.only()), deletion) << wrong;
    EXPECT_THAT(bench.events, ElementsAre(HasSubstr(wrong)));
  }
  PodBench bench(running_pod({{"until", "Ready"}, {"ready-timeout", "1m"}, {"priority", "high"}}), {claim("Granted")});
  bench.pass(seconds{60});
  EXPECT_EQ(about(bench.only()), deletion);
  EXPECT_THAT(bench.events, ElementsAre(HasSubstr("Warning ReadyTimedOut")));
}

TEST(GatedPod, is_warned_if_it_holds_as_a_part_of_a_group) {
  const std::vector<std::pair<const char*, bool>> cases = {
      {R"({"spec": {"schedulingGroup": {"podGroupName": "train"}}})", true},
      {R"({"spec": {"workloadRef": {"name": "w", "podGroup": "train"}}})", true},
      {R"({"metadata": {"labels": {"scheduling.x-k8s.io/pod-group": "train"}}})", true},
      {R"({"metadata": {"labels": {"kueue.x-k8s.io/pod-group-name": "train"}}})", true},
      {R"({"metadata": {"labels": {"leaderworkerset.sigs.k8s.io/name": "train"}}})", true},
      {R"({"metadata": {"labels": {"leaderworkerset.sigs.k8s.io/name": "train"},
                        "annotations": {"leaderworkerset.sigs.k8s.io/size": "1"}}})",
       false},
      {R"({"metadata": {"annotations": {"yunikorn.apache.org/task-group-name": "train"}}})", true},
      {R"({"metadata": {"annotations": {"scheduling.k8s.io/group-name": "train"}}})", true},
      {R"({"metadata": {"annotations": {"scheduling.k8s.io/group-name": "podgroup-4f52"}}})", false}};
  const auto warning = testing::Contains(HasSubstr("Warning PartOfPodGroup"));
  for (const auto& [patch, is_warned] : cases) {
    PodBench holder(patched(pod({gate}), patch, 400));
    EXPECT_EQ(about(holder.only()), "POST tickets");
    EXPECT_EQ(testing::Value(holder.events, warning), is_warned) << patch;
    PodBench counted(patched(pod({gate}), patch, 400), {}, {counting_widgets()});
    counted.work();
    EXPECT_FALSE(testing::Value(counted.events, warning)) << patch;
  }
}

TEST(GatedPod, gets_warnings_but_no_write_once_its_gates_are_gone) {
  const std::vector<std::tuple<json, std::vector<json>, const char*>> cases = {
      {pod({}, {{"waiting", "Waiting: x"}}), {claim("Pending")}, "somebody else has removed"},
      {pod({}), {claim("Pending")}, "somebody else has removed"},
      {running_pod({{"stop", ""}}), {claim("Granted")}, "AnnotationIgnored"},
      {running_pod(), {claim("Revoking")}, "RevocationIgnored"},
      {running_pod({{"until", "later"}}), {claim("Granted")}, "write Ready"}};
  for (const auto& [object, claims, words] : cases) {
    PodBench bench(object, claims);
    EXPECT_TRUE(bench.work().empty());
    EXPECT_THAT(bench.notes, IsEmpty());
    EXPECT_THAT(bench.events, ElementsAre(HasSubstr(words)));
  }
}

TEST(GatedPod, gets_a_warning_if_it_goes_on_without_its_claim) {
  json another = claim("Granted");
  another["metadata"]["uid"] = "t2";
  for (const auto& claims : {std::vector<json>{}, std::vector<json>(1, another)}) {
    PodBench bench(running_pod(), claims, {widgets()});
    bench.work();
    EXPECT_THAT(bench.events, IsEmpty());
    bench.pass(seconds{30});
    bench.work();
    EXPECT_THAT(bench.events, ElementsAre(HasSubstr("Warning RunsWithoutClaim")));
  }
}

TEST(GatedPod, has_not_lost_a_claim_that_is_only_not_listed_yet) {
  PodBench bench(running_pod(), {}, {kinds()[0], kinds()[2]});
  for (int turn = 0; turn < 3; ++turn) {
    bench.work();
    bench.pass(seconds{30});
  }
  EXPECT_THAT(bench.events, IsEmpty());
  bench.machine.on_claim(1, mark(kube::ViewEvent::Kind::synced, 100));
  bench.work();
  EXPECT_THAT(bench.events, ElementsAre(HasSubstr("Warning RunsWithoutClaim")));
}

TEST(GatedPod, costs_a_new_leader_no_write) {
  PodBench bench(pod({gate}, {{"waiting", "Waiting: widget w: Because"}}), {claim("Pending")});
  bench.passes_dry_runs = false;
  EXPECT_TRUE(bench.work().empty());
  EXPECT_THAT(bench.events, IsEmpty());
  EXPECT_THAT(bench.notes, IsEmpty());
}

TEST(GatedPod, is_not_counted_beside_the_deleted_pod_that_it_replaces) {
  json next = pod({gate});
  next["metadata"].update({{"name", "next"}, {"uid", "j2"}});
  PodBench bench(next, {claim("")}, {counting_widgets()});
  bench.widget(Widget{}.object());
  bench.refuse(bench.only(), 404, "NotFound");
  bench.pass(seconds{1});
  const auto removal = bench.only();
  EXPECT_EQ(about(removal), deletion);
  bench.answer(removal, json::object());
  bench.pass(seconds{1});
  EXPECT_EQ(about(bench.only()), "POST tickets");
}

TEST(GatedPod, is_forgotten_by_a_standby_when_it_has_ended) {
  PodBench bench(running_pod(), {claim("Granted")});
  bench.machine.lead(false);
  bench.job_gone(running_pod());
  EXPECT_TRUE(bench.work().empty());
  EXPECT_EQ(bench.machine.view().workloads().size(), 1U);
  bench.ticket_gone(claim("Expired"));
  EXPECT_TRUE(bench.work().empty());
  EXPECT_TRUE(bench.machine.view().workloads().empty());
}

}  // namespace
}  // namespace konductor::test::gated

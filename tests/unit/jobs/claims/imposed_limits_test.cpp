// Limits that rules impose on Pods.
#include "jobs/claims/imposed_limits.hpp"

#include "jobs/controller/workload_patches.hpp"
#include "jobs/workloads/imposed.hpp"
#include "tests/unit/jobs/pod_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fmt/format.h>

namespace konductor::test::gated {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr const char* gets_ready = R"({"status": {"conditions": [{"type": "Ready", "status": "True"}]}})";

/// Adds the rules a, b and so on, which have these terms.
json ruled(json object, const std::vector<std::string>& rules) {
  char name = 'a';
  for (const std::string& terms : rules) {
    const std::string key = std::string(jobs::imposed_prefix) + name++;
    object["spec"]["schedulingGates"].push_back({{"name", key}});
    object["metadata"]["annotations"][key] = terms;
  }
  return object;
}

std::string summary_of(const jobs::Requirements& found) {
  std::string text = event_message(found);
  for (const auto& need : found.all) {
    text += fmt::format("{}{}={}", text.empty() ? "" : "; ", to_string(need), need.units);
    for (const auto& [name, value] : need.fields) text += fmt::format(",{}={}", name, value);
    if (!need.imposed) continue;
    text += " by " + to_string(*need.imposed) + (need.imposed->holds_until_ready ? " until ready" : "");
    if (need.imposed->ready_timeout) text += " or " + kube::to_string(*need.imposed->ready_timeout);
  }
  return text;
}

/// Returns the claim that the machine creates for this Pod, in a phase.
json claim_of(const json& object, const std::string& phase) {
  json made = claim(phase);
  made["metadata"]["annotations"] = body(PodBench(object).only())["metadata"]["annotations"];
  return made;
}

TEST(ImposedLimit, takes_each_primitive_once_on_the_strictest_terms) {
  const std::vector<std::pair<json, const char*>> cases = {
      {ruled(pod({}), {"widget/team/w=2"}), "widget team/w=2 by rule a"},
      {ruled(pod({}), {" Key=k,\tuntil=ready ready-timeout=5m widgets/w, widget/x,key="}),
       "widget w=1,key=k by rule a until ready or 5m; widget x=1 by rule a until ready or 5m"},
      {ruled(pod({}, {{"for", "widget/x"}, {"key", "mine"}, {"units", "0"}, {"stop", ""}, {"timeout", "1h"}}),
             {"widget/w"}),
       "widget w=1 by rule a"},
      {ruled(pod({jobs::wait_gate}, {{"for", "widget/x"}, {"key", "mine"}, {"units", "3"}, {"until", "Ready"}}),
             {"widget/w"}),
       "widget w=1 by rule a; widget x=3,key=mine"},
      {ruled(pod({gate}, {{"key", "mine"}, {"units", "3"}, {"until", "Ready"}}), {"key=k, widget/w=2"}),
       "widget w=3,key=k by rule a"},
      {ruled(pod({gate}, {{"key", "mine"}}), {"until=Ready, widget/w=2"}), "widget w=2 by rule a"},
      {ruled(pod({gate}, {{"until", "Ready"}}), {"until=Ready, ready-timeout=1m, widget/w"}),
       "widget w=1 by rule a until ready"},
      {ruled(pod({gate}, {{"mode", "Read"}}), {"widget/w"}), "widget w=1 by rule a"},
      {ruled(pod({gate}), {"widget/w,mode=Read"}), "widget w=1 by rule a"},
      {ruled(pod({gate}, {{"mode", "Read"}}), {"widget/w,mode=Read"}), "widget w=1,mode=Read by rule a"},
      {ruled(pod({}), {"widget/x", "lock/l"}), "lock l=1 by rule b; widget x=1 by rule a"},
      {ruled(pod({}), {"key=k, until=Ready, widget/w", "widget/w=4"}), "widget w=4,key=k by rules a and b"},
      {ruled(pod({}), {"until=Ready, ready-timeout=1m, widget/w", "until=Ready, ready-timeout=2m, widget/w,key=k"}),
       "widget w=1,key=k by rules a and b until ready or 2m"}};
  for (const auto& [object, expected] : cases) EXPECT_EQ(summary_of(needs(object)), expected);
}

TEST(ImposedLimit, keeps_the_pod_gated_and_names_the_rule_that_cannot_work) {
  const std::vector<std::pair<json, const char*>> cases = {
      {pod({"imposed.sync.konductor.io/a"}), "rule a: the Pod has its scheduling gate, but lacks the annotation"},
      {ruled(pod({}), {"key=k"}), "rule a: the list has 0 items"},
      {ruled(pod({}), {"gadget/g"}), "rule a: \"gadget/g\" is not KIND/NAME"},
      {ruled(pod({}), {"chore/c"}), "rule a: a Pod cannot wait for chore c"},
      {ruled(pod({}), {"widget/w, widget/w"}), "twice"},
      {ruled(pod({}), {"lock/l, lock/m"}), "cannot have both lock m and lock l"},
      {ruled(pod({}), {"priority=5, widget/w"}), "no kind in the list takes that"},
      {ruled(pod({}), {"key=k, lock/l"}), "no kind in the list takes that"},
      {ruled(pod({}), {"=k, lock/l"}), "write NAME=VALUE"},
      {ruled(pod({}), {"until=Ready, lock/l"}), "must hold lock l for as long as it runs"},
      {ruled(pod({}), {"until=Running, widget/w"}), "write Ready"},
      {ruled(pod({}), {"ready-timeout=1m, widget/w"}), "needs until=Ready"},
      {ruled(pod({}), {"until=Ready, ready-timeout=60, widget/w"}), "write a duration"},
      {ruled(pod({}), {"key=k, widget/w", "key=l, widget/w"}),
       "rule b: a Pod takes widget w once, but rule a gives it another key"},
      {ruled(pod({"widget.konductor.io/w"}), {"widget/w"}), "must be called KIND.sync.konductor.io/NAME"},
      {ruled(pod({gate}, {{"timeout", "1h"}}), {"widget/w"}), "activeDeadlineSeconds"}};
  for (const auto& [object, words] : cases) {
    const auto found = needs(object);
    EXPECT_TRUE(found.all.empty() && found.has_warning()) << words;
    EXPECT_THAT(event_message(found), HasSubstr(words));
  }
}

TEST(ImposedLimit, is_asked_for_only_after_other_controllers) {
  EXPECT_THAT(summary_of(needs(ruled(pod({"example.com/quota"}), {"widget/w"}))),
              testing::EndsWith("gate example.com/quota"));
}

TEST(ImposedLimit, has_no_priority_of_the_author_who_is_warned) {
  for (const Gates& gates : {Gates{}, Gates{gate}}) {
    const json object = ruled(pod(gates, {{"priority", "9"}, {"token", "3"}}), {"widget/w"});
    PodBench bench(object);
    EXPECT_FALSE(body(bench.only())["spec"].contains("priority"));
    EXPECT_THAT(bench.events,
                ElementsAre(AllOf(HasSubstr("AnnotationIgnored"), HasSubstr("priority"), Not(HasSubstr("token")))));
    PodBench waiting(object, {claim_of(object, "Pending")});
    EXPECT_TRUE(waiting.work().empty());
    EXPECT_THAT(waiting.notes, ElementsAre(HasSubstr("rule a: widget w")));
  }
}

TEST(ImposedLimit, ends_at_readiness_only_if_the_rule_says_so) {
  const json for_life = ruled(pod({}), {"widget/w"});
  const json started = body(PodBench(for_life, {claim_of(for_life, "Granted")}).only());
  EXPECT_EQ(started["spec"], (json{{"schedulingGates", nullptr}}));
  EXPECT_EQ(started["metadata"]["annotations"][jobs::started_annotation], "t1,imposed-t1");
  PodBench kept(patched(running_pod({{"until", "Ready"}, {"ready-timeout", "1s"}}), gets_ready, 400),
                {claim_of(for_life, "Granted")});
  kept.pass(std::chrono::seconds{5});
  EXPECT_TRUE(kept.work().empty());

  const json granted = claim_of(ruled(pod({}), {"until=Ready, ready-timeout=1m, widget/w"}), "Granted");
  EXPECT_EQ(about(PodBench(patched(running_pod(), gets_ready, 400), {granted}).only()), deletion);
  PodBench slow(running_pod(), {granted});
  EXPECT_TRUE(slow.work().empty());
  slow.pass(std::chrono::seconds{60});
  EXPECT_EQ(about(slow.only()), deletion);
}

TEST(ImposedLimit, is_asked_for_again_if_the_author_withdraws_until) {
  const json before = ruled(pod({gate}, {{"until", "Ready"}}), {"until=Ready, widget/w"});
  EXPECT_EQ(about(PodBench(ruled(pod({gate}), {"until=Ready, widget/w"}), {claim_of(before, "Pending")}).only()),
            deletion);
}

TEST(DryRunOfStart, marks_an_imposed_claim_as_the_real_start_does) {
  const auto started_annotation_for = [](const std::string& terms) {
    const json object = ruled(pod({}), {terms});
    const auto request = jobs::dry_run_of_start(*jobs::parse_workload(object, jobs::pod_type()), needs(object), {});
    return json::parse(request.body)["metadata"]["annotations"][jobs::started_annotation].get<std::string>();
  };
  const std::string uid = "00000000-0000-0000-0000-000000000000";
  EXPECT_EQ(started_annotation_for("widget/w"), uid + ",imposed-" + uid);
  EXPECT_EQ(started_annotation_for("until=Ready, widget/w"), uid);
}

TEST(PodLabel, that_is_malformed_is_quoted_in_the_warning) {
  json object = pod({jobs::malformed_label_gate});
  object["metadata"]["labels"][jobs::pod_gate_label] = "api-quota";
  EXPECT_THAT(event_message(needs(object)), HasSubstr("label konductor.io/pod-gate is \"api-quota\": write KIND.NAME"));
}

}  // namespace
}  // namespace konductor::test::gated

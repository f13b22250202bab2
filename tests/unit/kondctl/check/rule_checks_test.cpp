#include "core/manifests/rbac.hpp"
#include "kondctl/check/all_checks.hpp"
#include "kondctl/check/evidence.hpp"
#include "kondctl/check/report.hpp"
#include "kondctl/check/rules.hpp"
#include "kube/values/error.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <initializer_list>
#include <memory>
#include <string>

namespace konductor::kondctl::rule_checks_test {
namespace {

using nlohmann::json;
using ::testing::HasSubstr;

Error refusal() {
  return {Errc::forbidden, "forbidden"};
}

JsonResponse parsed(const char* text) {
  return std::make_shared<const json>(json::parse(text));
}

JsonResponse no_items() {
  return parsed(R"({"items": []})");
}

void set(JsonResponse& response, const char* pointer, const json& value) {
  json changed = response ? **response : json::object();
  changed[json::json_pointer(pointer)] = value;
  response = std::make_shared<const json>(changed);
}

void add_policy(Evidence& seen, const std::string& name, const char* terms) {
  const json policy = {{"metadata", {{"name", name}, {"annotations", {{"sync.konductor.io/terms", terms}}}}},
                       {"spec", {{"policyName", name}}}};
  for (JsonResponse* list : {&seen.policies, &seen.bindings, &seen.rules.policies, &seen.rules.bindings})
    set(*list, "/items/-", policy);
}

/// The rule "backups" selects the namespaces a, b and platform. Its Widget allows all.
Evidence with_a_rule() {
  Evidence seen;
  seen.kinds = {test::widget_kind()};
  seen.operator_ns = "locks";
  seen.now = kube::WallTime{std::chrono::hours{1000}};
  seen.discovery = parsed(R"({"items": [{"metadata": {"name": "admissionregistration.k8s.io"}, "versions": [
      {"version": "v1", "resources": []}, {"version": "v1beta1", "resources": [{"resource": "mutatingadmissionpolicies"}]}]}]})");
  seen.policies = seen.bindings = seen.rules.policies = seen.rules.bindings = seen.deployments = no_items();
  add_policy(seen, "konductor-imposed-backups", "widget/platform/w=1");
  JsonResponse lease = parsed(R"({"spec": {"holderIdentity": "a", "leaseDurationSeconds": 15}})");
  set(lease, "/spec/renewTime", kube::to_rfc3339(seen.now));
  seen.elections.emplace(core::pods_lock_name, lease);
  seen.rules.role = parsed("{}");
  seen.rules.namespaces = parsed(R"({"items": [
      {"metadata": {"name": "a", "labels": {"team": "a"}}}, {"metadata": {"name": "b"}}, {"metadata": {"name": "platform"}},
      {"metadata": {"name": "kube-public"}}, {"metadata": {"name": "locks"}},
      {"metadata": {"name": "old", "deletionTimestamp": "x"}}]})");
  seen.rules.primitives.emplace("widget platform/w", parsed(R"({"items": [
      {"metadata": {"namespace": "platform"}, "spec": {"allowedNamespaces": {"from": "All"}}}]})"));
  seen.rules.trials.emplace(
      "konductor-imposed-backups",
      parsed(R"({"spec": {"schedulingGates": [{"name": "imposed.sync.konductor.io/backups"}]}})"));
  return seen;
}

JsonResponse& widgets(Evidence& seen) {
  return seen.rules.primitives.begin()->second;
}

JsonResponse& trial(Evidence& seen) {
  return seen.rules.trials.begin()->second;
}

void set_terms(Evidence& seen, const char* terms) {
  set(seen.rules.policies, "/items/0/metadata/annotations/sync.konductor.io~1terms", terms);
}

void select_team(Evidence& seen, const char* team) {
  set(seen.rules.bindings, "/items/0/spec/matchResources/namespaceSelector/matchLabels/team", team);
}

void allow_team_a(Evidence& seen) {
  set(widgets(seen), "/items/0/spec/allowedNamespaces",
      json::parse(R"({"from": "Selector", "selector": {"matchLabels": {"team": "a"}}})"));
}

void add_waiting_pod(Evidence& seen, const char* ns, const std::string& rule = "backups",
                     const char* why = "Waiting: w") {
  const json annotations = {{"imposed.sync.konductor.io/" + rule, "x"}, {"sync.konductor.io/waiting", why}};
  set(seen.rules.pods.emplace("konductor-imposed-backups", no_items()).first->second, "/items/-",
      {{"metadata", {{"name", "p"}, {"namespace", ns}, {"annotations", annotations}}}});
}

void name_no_namespace(Evidence& seen) {
  set_terms(seen, "widget/w");
  seen.rules.primitives = {{"widget w", widgets(seen)}};
}

struct RuleCase {
  void (*change)(Evidence&);
  const char* statuses;  // of all lines
  const char* words;
};

void expect_lines(std::initializer_list<RuleCase> cases) {
  for (const RuleCase& one : cases) {
    Evidence seen = with_a_rule();
    one.change(seen);
    const CheckLines lines = check_rules(seen);
    const json report = report_json(lines);
    std::string statuses;
    for (const json& line : report["checks"]) {
      statuses += (statuses.empty() ? "" : " ") + kube::text_at(line, "status");
      EXPECT_EQ(line.contains("fix"), line["status"] == "Failed" || line["status"] == "Warning") << line;
    }
    EXPECT_EQ(statuses, one.statuses) << one.words;
    EXPECT_THAT(report_text(lines, false), HasSubstr(one.words));
  }
}

TEST(RuleChecks, list_each_rule_and_the_policy_for_the_label) {
  expect_lines({{[](Evidence&) {}, "Passed", "backups: widget/platform/w=1\n"},
                {[](Evidence& e) { e.policies = e.rules.policies = no_items(); }, "", ""},
                {[](Evidence& e) { add_policy(e, "konductor-jobs-suspend", ""); }, "Passed", ""},
                {[](Evidence& e) { add_policy(e, "konductor-pod-label", ""); }, "Passed Passed",
                 "label konductor.io/pod-gate: it becomes"}});
}

TEST(RuleChecks, fail_if_no_pod_is_gated) {
  expect_lines(
      {{[](Evidence& e) { set(e.discovery, "/items/0/versions/1", {}); }, "Failed", "#before-kubernetes-136"},
       {[](Evidence& e) { e.rules.policies = no_items(); }, "Failed", "MutatingAdmissionPolicy is missing"},
       {[](Evidence& e) { e.rules.bindings = no_items(); }, "Failed", "MutatingAdmissionPolicyBinding is missing"},
       {[](Evidence& e) { e.bindings = no_items(); }, "Warning", "ValidatingAdmissionPolicy or its binding"},
       {[](Evidence& e) {
          add_policy(e, "konductor-imposed-scans", "");
          e.rules.role = std::unexpected(Error{Errc::not_found, ""});
        },
        "Failed", "backups and scans: no Pod is limited, because the ClusterRole konductor-pods"},
       {[](Evidence& e) { select_team(e, "z"); }, "Warning", "no namespace is selected"},
       {[](Evidence& e) { trial(e) = parsed("{}"); }, "Failed", "feature gate"},
       {[](Evidence& e) {
          trial(e) = parsed("{}");
          set(e.rules.policies, "/items/0/metadata/creationTimestamp", kube::to_rfc3339(e.now));
        },
        "NotChecked", "not loaded the policy yet"}});
}

TEST(RuleChecks, fail_if_gated_pods_cannot_start) {
  expect_lines(
      {{[](Evidence& e) { e.now += std::chrono::hours{1}; }, "Failed", "`konductor pods` is not running"},
       {[](Evidence& e) { set_terms(e, "gadget/g"); }, "Failed", "gadget/g"},
       {[](Evidence& e) { widgets(e) = no_items(); }, "Failed", "widget platform/w does not exist"},
       {[](Evidence& e) { widgets(e) = std::unexpected(Error{Errc::not_installed, ""}); }, "Failed", "does not exist"},
       {[](Evidence& e) { set(widgets(e), "/items/0/spec/lifetime", "TTL"); }, "Failed", "remove its spec.lifetime"},
       {[](Evidence& e) { set(widgets(e), "/items/0/spec", {}); }, "Failed", "not allow namespaces a and b,"},
       {allow_team_a, "Warning", "not allow namespace b,"},
       {[](Evidence& e) {
          allow_team_a(e);
          add_waiting_pod(e, "b");
        },
        "Failed", "not allow namespace b,"},
       {[](Evidence& e) {
          allow_team_a(e);
          select_team(e, "a");
        },
        "Passed", ""}});
}

TEST(RuleChecks, want_a_primitive_of_its_own_only_in_a_namespace_with_waiting_pods) {
  expect_lines({{[](Evidence& e) {
                   name_no_namespace(e);
                   add_waiting_pod(e, "platform");
                   add_waiting_pod(e, "a", "another-rule");
                 },
                 "Passed", "widget w exists in 1 of 3 selected namespaces"},
                {[](Evidence& e) {
                   name_no_namespace(e);
                   add_waiting_pod(e, "b");
                 },
                 "Failed", "widget w does not exist in namespace b,"},
                {[](Evidence& e) {
                   name_no_namespace(e);
                   select_team(e, "a");
                 },
                 "Failed", "does not exist in namespace a,"}});
}

TEST(RuleChecks, name_pods_that_cannot_start_and_pods_that_pass) {
  expect_lines({{[](Evidence& e) { add_waiting_pod(e, "a"); }, "Passed", "w=1\n"},
                {[](Evidence& e) { add_waiting_pod(e, "locks", "another-rule"); }, "Passed", "w=1\n"},
                {[](Evidence& e) { add_waiting_pod(e, "a", "another-rule"); }, "Passed", "it does not limit pod a/p"},
                {[](Evidence& e) {
                   add_waiting_pod(e, "a", "backups", "ExceedsLimit: 5 of 1");
                   add_waiting_pod(e, "b", "backups", "NotFound: w");
                 },
                 "Warning", "pod a/p and 1 more cannot start: ExceedsLimit: 5 of 1"}});
}

/// Gives the rule a Pod "a/NAME" with its terms, but without its scheduling gate. `patch` changes that Pod.
void add_ungated_pod(Evidence& seen, const std::string& name, const char* patch = "{}") {
  json pod = {{"metadata",
               {{"name", name},
                {"namespace", "a"},
                {"uid", "uid-" + name},
                {"resourceVersion", "1"},
                {"creationTimestamp", "1970-01-02T00:00:00Z"},
                {"annotations", {{"imposed.sync.konductor.io/backups", "widget/platform/w"}}}}}};
  pod.merge_patch(json::parse(patch));
  const PodRule rule = pod_rules_in(seen).front();
  set(seen.rules.pods.emplace(rule.object_name, no_items()).first->second, "/items/-", pod);
  if (may_have_ungated_pods(rule, seen)) add_if_ungated(rule, pod, seen.rules.ungated[rule.object_name]);
}

TEST(RuleChecks, name_each_pod_whose_gate_somebody_has_removed) {
  expect_lines(
      {{[](Evidence& e) {
          for (const char* name : {"p", "q"}) add_ungated_pod(e, name);
        },
        "Warning", "pod a/p and a/q did not wait"},
       {[](Evidence& e) {
          for (int i = 10; i < 35; ++i) add_ungated_pod(e, "p" + std::to_string(i));
        },
        "Warning", "a/p29 and 5 more did not wait"},
       {[](Evidence& e) {
          add_ungated_pod(e, "p", R"({"spec": {"schedulingGates": [{"name": "imposed.sync.konductor.io/backups"}]}})");
        },
        "Passed", ""},
       {[](Evidence& e) {
          add_ungated_pod(e, "p", R"({"metadata": {"annotations": {"sync.konductor.io/opened-at": "x"}}})");
        },
        "Passed", ""},
       {[](Evidence& e) {
          add_ungated_pod(e, "p");
          e.holders.by_uid[{"a", "uid-p"}].is_pod = true;
        },
        "Passed", ""},
       {[](Evidence& e) {
          add_ungated_pod(e, "p", R"({"metadata": {"annotations": {"sync.konductor.io/waiting": "Waiting: w"}}})");
          e.holders.by_uid[{"a", "uid-p"}].is_pod = true;
        },
        "Warning", "pod a/p did not wait"},
       {[](Evidence& e) {
          add_ungated_pod(e, "p");
          e.holders.claim_gaps.error = refusal();
        },
        "NotChecked", "backups: forbidden"},
       {[](Evidence& e) { e.rules.ungated["konductor-imposed-backups"].gaps.too_many = "pods"; }, "NotChecked",
        "only a part of the pods"}});
}

TEST(RuleChecks, name_a_pod_whose_gate_admission_has_put_back) {
  expect_lines({{[](Evidence& e) {
                   add_waiting_pod(e, "a", "backups", "StartRefused: a webhook");
                   set(e.rules.pods.begin()->second, "/items/0/metadata/annotations/sync.konductor.io~1opened-at", "x");
                 },
                 "Warning", "pod a/p cannot start: StartRefused"}});
}

TEST(RuleChecks, raise_no_alarm_for_what_the_user_may_not_read) {
  expect_lines(
      {{[](Evidence& e) { e.policies = e.rules.policies = std::unexpected(refusal()); }, "", ""},
       {[](Evidence& e) { e.policies = e.bindings = std::unexpected(refusal()); }, "Passed", ""},
       {[](Evidence& e) { e.discovery = no_items(); }, "NotChecked", "APIs"},
       {[](Evidence& e) { e.rules.policies = std::unexpected(refusal()); }, "NotChecked", "backups: forbidden"},
       {[](Evidence& e) { e.rules.bindings = std::unexpected(refusal()); }, "NotChecked", ""},
       {[](Evidence& e) { e.rules.role = std::unexpected(refusal()); }, "NotChecked", ""},
       {[](Evidence& e) { e.rules.namespaces = std::unexpected(refusal()); }, "NotChecked", ""},
       {[](Evidence& e) { widgets(e) = std::unexpected(refusal()); }, "NotChecked", ""},
       {[](Evidence& e) { e.elections.at(core::pods_lock_name) = std::unexpected(refusal()); }, "Passed", ""},
       {[](Evidence& e) { trial(e) = std::unexpected(refusal()); }, "Passed", "not tried with a Pod: forbidden"}});
}

TEST(RuleChecks, try_a_pod_that_the_rule_selects_in_a_dry_run) {
  Evidence seen = with_a_rule();
  select_team(seen, "a");
  set(seen.rules.policies, "/items/0/metadata/annotations/sync.konductor.io~1key-from", "label:repo");
  set(seen.rules.policies, "/items/0/spec/matchConstraints/objectSelector", json::parse(R"({
      "matchLabels": {"app": "mover"},
      "matchExpressions": [{"key": "job", "operator": "Exists"}, {"key": "urgent", "operator": "DoesNotExist"}]})"));
  const auto request = trial_pod(pod_rules_in(seen).front(), seen).value_or(kube::Request{});
  EXPECT_EQ(request.target, "/api/v1/namespaces/a/pods?dryRun=All");
  EXPECT_EQ(json::parse(request.body)["metadata"]["labels"],
            json::parse(R"({"app": "mover", "job": "kondctl-check", "repo": "kondctl-check"})"));
  set(seen.rules.policies, "/items/0/spec/matchConstraints/objectSelector/matchLabels/urgent", "yes");
  EXPECT_FALSE(trial_pod(pod_rules_in(seen).front(), seen));
}

}  // namespace
}  // namespace konductor::kondctl::rule_checks_test

#include "core/loader/declarations.hpp"
#include "core/manifests/crd.hpp"
#include "core/manifests/plugin_objects.hpp"
#include "kondctl/check/all_checks.hpp"
#include "kondctl/check/controllers.hpp"
#include "kondctl/check/permissions.hpp"
#include "kondctl/commands/command_line.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/man_page.hpp"
#include "kube/client/election_record.hpp"
#include "kube/values/api_messages.hpp"
#include "tests/unit/core/lamp.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace konductor::kondctl::check_test {
namespace {

using nlohmann::json;
using ::testing::HasSubstr;
using namespace std::chrono_literals;

const std::unexpected absent(Error{Errc::not_found, "not found"});

Error forbidden(const std::string& user = "ann") {
  const std::string message =
      "x is forbidden: User \"" + user + R"(" cannot list resource "things" in API group "" at the cluster scope)";
  return {Errc::forbidden, message, 0, kube::cause_of_message(Errc::forbidden, message)};
}

JsonResponse reply(json object) {
  return std::make_shared<const json>(std::move(object));
}

JsonResponse list_of(const std::vector<json>& items) {
  return reply({{"items", items}});
}

void put(JsonResponse& object, const char* pointer, const json& value) {
  json changed = object ? **object : json::object();
  changed[json::json_pointer(pointer)] = value;
  object = reply(changed);
}

void drop(JsonResponse& list, const std::string& prefix) {
  std::vector<json> kept;
  for (const json& item : items_of(list))
    if (!item["metadata"]["name"].get<std::string>().starts_with(prefix)) kept.push_back(item);
  ASSERT_LT(kept.size(), items_of(list).size()) << prefix;
  list = list_of(kept);
}

void lead(Evidence& seen, const std::string& name, kube::Duration ago = 0s, const std::string& version = "0.5.0") {
  const json notes = {
      {kube::leader_annotation, "a/" + version},
      {kube::plugins_annotation, "a/" + version + " " + core::published_text(core::origins_of(seen.kinds))}};
  seen.elections[name] = reply(
      {{"metadata", {{"annotations", notes}}},
       {"spec",
        {{"holderIdentity", "a"}, {"leaseDurationSeconds", 15}, {"renewTime", kube::to_rfc3339(seen.now - ago)}}}});
}

void deploy(Evidence& seen, const std::string& name, int ready) {
  put(seen.deployments, "/items/-",
      {{"metadata", {{"namespace", "system"}, {"labels", {{"app.kubernetes.io/name", name}}}}},
       {"spec", {{"replicas", 2}}},
       {"status", {{"readyReplicas", ready}}}});
}

void deny(Evidence& seen, const std::string& verb) {
  for (auto& [right, review] : seen.reviews)
    if (right[2] == verb) put(review, "/status/allowed", false);
}

TriedClaim& try_it(Evidence& seen, ExitCode code) {
  seen.tried = TriedClaim{"lamp/team/l", {code, "", std::nullopt}, 12ms, 3ms};
  if (code == ExitCode::done) seen.tried->outcome.grant = ClaimOutcome::Grant{};
  return *seen.tried;
}

/// An operator with a third party's plugin and with guards, as its administrator sees it.
Evidence healthy() {
  core::testing::Lamp lamp;
  auto kind = core::declare_kind(lamp.kind, "plugin lamps", [] { return kube::MonoTime{}; }).value();
  kind.plugin_name = "lamps";
  kind.plugin_version = "1.0.0";
  kind.group = "example.com";
  kind.identity_field = "colour";
  Evidence seen;
  seen.own_version = "0.5.0";
  seen.kinds = {kind};
  put(seen.version, "/gitVersion", "v1.34.1");
  put(seen.caller, "/status/userInfo/username", "ann");
  put(seen.discovery, "/items/0/metadata/name", kind.group);
  put(seen.discovery, "/items/0/versions/0/resources/0/resource", kind.names.plural);
  put(seen.discovery, "/items/0/versions/0/resources/1/resource", kind.claim.plural);
  put(seen.discovery, "/items/1/metadata/name", "sync.konductor.io");
  put(seen.discovery, "/items/1/versions/0/resources/0/resource", "historychunks");
  seen.crds = list_of({core::primitive_crd(kind), core::claim_crd(kind)});
  for (const auto& some :
       {core::mandatory_guards(), core::plugin_policies(seen.kinds), core::shared_guards(core::GuardLevel::warn),
        core::plugin_guards(seen.kinds, core::GuardLevel::warn)})
    for (const json& one : some)
      put(one["kind"] == "ValidatingAdmissionPolicy" ? seen.policies : seen.bindings, "/items/-", one);
  seen.roles = {{core::operators_role, reply(core::operator_role(seen.kinds))},
                {core::workloads_role, reply(core::user_role(seen.kinds))},
                {core::job_starters_role, absent}};
  seen.deployments = list_of({});
  seen.operator_ns = "system";
  seen.now = kube::WallTime{1000h};
  for (const char* name : controller_names) seen.elections.emplace(name, absent);
  lead(seen, "konductor");
  seen.ns = "team";
  seen.objects.push_back({kind, list_of({}), list_of({})});
  for (const auto& right : needed_permissions(seen, {}))
    seen.reviews.emplace(right, reply({{"status", {{"allowed", true}}}}));
  return seen;
}

struct Case {
  void (*change)(Evidence&);
  const char* lines;  // all that are neither Passed nor Off
  const char* words;
};

void expect_reports(std::initializer_list<Case> cases) {
  const Evidence before = healthy();
  for (const Case& one : cases) {
    Evidence seen = before;
    one.change(seen);
    const CheckLines lines = evaluate_checks(seen);
    const json report = report_json(lines);
    std::string found;
    for (const json& line : report["checks"]) {
      const auto status = line["status"].get<std::string>();
      if (status != "Passed" && status != "Off")
        found += (found.empty() ? "" : " ") + line["name"].get<std::string>() + "=" + status;
      EXPECT_EQ(line.contains("fix"), status == "Failed" || status == "Warning") << line;
    }
    EXPECT_EQ(found, one.lines) << one.words;
    EXPECT_EQ(report["passed"], !found.contains("Failed")) << one.words;
    EXPECT_EQ(report["complete"], !found.contains("NotChecked")) << one.words;
    EXPECT_THAT(report_text(lines, false), HasSubstr(one.words));
  }
}

void add_not_ready(Evidence& seen, const char* name, const char* reason) {
  const json ready = {{"type", "Ready"}, {"status", "False"}, {"reason", reason}, {"message", "the cause"}};
  put(seen.objects[0].primitives, "/items/-",
      {{"metadata", {{"namespace", "team"}, {"name", name}}}, {"status", {{"conditions", json::array({ready})}}}});
}

void add_unanswered(Evidence& seen, kube::Duration age) {
  put(seen.objects[0].unanswered, "/items/-",
      {{"metadata",
        {{"namespace", "team"},
         {"name", "c"},
         {"uid", "u"},
         {"resourceVersion", "1"},
         {"creationTimestamp", kube::to_rfc3339(seen.now - age)}}},
       {"spec", {{seen.kinds[0].primitive_field, "a"}}}});
}

TEST(Check, fails_for_a_stall_and_warns_of_other_objects_that_are_not_ready) {
  expect_reports(
      {{[](Evidence& e) { add_not_ready(e, "a", "DecisionStalled"); }, "objects=Failed", "lamp team/a: the cause"},
       {[](Evidence& e) { add_unanswered(e, 29s); }, "", "none is stalled in any namespace"},
       {[](Evidence& e) { add_unanswered(e, 31s); }, "objects=Failed", "kondctl why lamp/a -n team"},
       {[](Evidence& e) {
          for (const char* name : {"a", "b"}) add_not_ready(e, name, "InvalidSpec");
          add_unanswered(e, 1h);
        },
        "objects=Warning", "2 objects have InvalidSpec"},
       {[](Evidence& e) { e.objects[0].unanswered = std::unexpected(forbidden()); }, "objects=NotChecked",
        "you may not list"}});
}

TEST(Check, reads_the_versions_of_providers) {
  Evidence seen;
  for (const auto& [version, grade] : {std::pair("v1.31.4-gke.100", CheckStatus::ok),
                                       {"v1.31.4+k3s1", CheckStatus::ok},
                                       {"v1.33.0-eks-2d5f260", CheckStatus::ok},
                                       {"v1.100.0", CheckStatus::ok},
                                       {"v2.0.0", CheckStatus::ok},
                                       {"v1.30.14+rke2r1", CheckStatus::failed},
                                       {"v1.9.0", CheckStatus::failed},
                                       {"", CheckStatus::not_checked}}) {
    put(seen.version, "/gitVersion", version);
    EXPECT_EQ(check_server(seen).status, grade) << version;
  }
}

TEST(Check, never_passes_what_it_could_not_read) {
  expect_reports(
      {{[](Evidence&) {}, "", "\n11 ok, 2 off\n"},
       {[](Evidence& e) { e.version = e.caller = std::unexpected(Error{Errc::unavailable, "cut\x1b"}); },
        "kubernetes=Failed others=NotChecked", "cut\\x1b"},
       {[](Evidence& e) { e.caller = std::unexpected(forbidden("system:anonymous")); },
        "kubernetes=Failed others=NotChecked", "log in"},
       {[](Evidence& e) { e.version = std::unexpected(forbidden()); }, "kubernetes=NotChecked", "forbidden"},
       {[](Evidence& e) { e.kinds.clear(); }, "plugins=Failed others=NotChecked", "--plugin-dir"},
       {[](Evidence& e) {
          e.kinds.clear();
          e.refused_plugins = {"a.so: it is too new", "b.so: it is empty"};
        },
        "plugins=Failed others=NotChecked", "it has refused a.so: it is too new (and 1 more)"},
       {[](Evidence& e) { e.discovery = list_of({}); }, "crds=NotChecked", "discovery"},
       {[](Evidence& e) { e.crds = std::unexpected(forbidden()); }, "schemas=NotChecked plugins=NotChecked",
        "you may not list things"},
       {[](Evidence& e) { e.bindings = std::unexpected(forbidden()); }, "policies=NotChecked guards=NotChecked",
        "may not"},
       {[](Evidence& e) { e.policies = std::unexpected(Error{Errc::timeout, "late"}); },
        "policies=Failed guards=Failed", "late"},
       {[](Evidence& e) { e.roles["konductor-user"] = std::unexpected(forbidden()); }, "roles=NotChecked", "may not"},
       {[](Evidence& e) { e.elections["konductor"] = std::unexpected(forbidden()); },
        "operator=NotChecked plugins=NotChecked", "konductor-elections"},
       {[](Evidence& e) { e.deployments = std::unexpected(forbidden()); }, "jobs=NotChecked pods=NotChecked",
        "readiness is not checked"},
       {[](Evidence& e) { e.reviews.rbegin()->second = std::unexpected(forbidden()); }, "permissions=NotChecked",
        "may not"}});
}

TEST(Check, finds_missing_manifests_but_accepts_those_that_are_turned_off) {
  expect_reports(
      {{[](Evidence& e) { put(e.discovery, "/items/0/metadata/name", "apps"); }, "crds=Failed others=NotChecked",
        "install"},
       {[](Evidence& e) { put(e.discovery, "/items/0/versions/0/resources/1", {}); }, "crds=Failed", "does not serve"},
       {[](Evidence& e) { put(e.discovery, "/items/1/versions/0/resources/0", {}); }, "crds=Warning",
        "history is lost"},
       {[](Evidence& e) { e.kinds.push_back(test::widget_kind()); }, "", "serves Lamp\n"},
       {[](Evidence& e) { put(e.crds, "/items/1/spec/versions/0/served", false); }, "schemas=Failed", "version v1\n"},
       {[](Evidence& e) { put(e.crds, "/items/0/metadata/deletionTimestamp", "x"); }, "schemas=Failed",
        "being deleted"},
       {[](Evidence& e) { put(e.roles["konductor-user"], "/rules/1", {}); }, "roles=Failed",
        "--plugin lamps --guards warn"},
       {[](Evidence& e) { e.roles["konductor-user"] = absent; }, "roles=Warning", "roles of your own"},
       {[](Evidence& e) { drop(e.bindings, "konductor-held"); }, "policies=Failed", "held-claims.lamps.example.com"},
       {[](Evidence& e) { drop(e.policies, "konductor-kept"); }, "policies=Failed policies=Failed", "kept-claims\n"},
       {[](Evidence& e) {
          drop(e.bindings, "konductor-held");
          lead(e, "konductor", 0s, "0.4.0");
        },
        "policies=Warning", "may not need it"},
       {[](Evidence& e) { lead(e, "konductor-pods"); }, "policies=Failed", "binding konductor-pods"},
       {[](Evidence& e) { drop(e.bindings, "konductor-keys"); }, "", "11 ok"},
       {[](Evidence& e) { drop(e.bindings, "konductor-claims"); }, "", "off          guards"},
       {[](Evidence& e) { drop(e.policies, "konductor-status"); }, "guards=Failed guards=Warning",
        "without konductor-status"},
       {[](Evidence& e) { e.kinds[0].plugin_version = "0.9.0"; }, "plugins=Warning", "fix: upgrade it to 1.0.0"},
       {[](Evidence& e) {
          e.kinds[0].plugin_version = "0.9.0";
          lead(e, "konductor");
        },
        "plugins=Failed", "the operator has 0.9.0"}});
}

TEST(Check, tells_a_controller_that_is_down_from_one_that_is_not_installed) {
  expect_reports(
      {{[](Evidence& e) { lead(e, "konductor", 1min); }, "operator=Failed plugins=NotChecked",
        "kubectl logs -n system"},
       {[](Evidence& e) { e.elections["konductor"] = absent; }, "operator=Failed plugins=NotChecked", "--leader-elect"},
       {[](Evidence& e) {
          e.elections["konductor"] = absent;
          try_it(e, ExitCode::done);
        },
        "operator=NotChecked plugins=NotChecked", "has answered"},
       {[](Evidence& e) { lead(e, "konductor", 0s, "0.7.0"); }, "operator=Warning", "upgrade the older"},
       {[](Evidence& e) {
          put(e.elections["konductor-pods"], "/metadata/annotations/sync.konductor.io~1restored", "x");
        },
        "pods=Failed", "etcd was restored"},
       {[](Evidence& e) { deploy(e, "konductor", 2); }, "", "a leads, version 0.5.0\n"},
       {[](Evidence& e) { deploy(e, "konductor", 1); }, "operator=Warning", "1 of 2"},
       {[](Evidence& e) { deploy(e, "konductor", 0); }, "operator=Failed", "0 of 2"},
       {[](Evidence& e) { deploy(e, "konductor-jobs", 0); }, "policies=Failed jobs=Failed", "no suspended Job"},
       {[](Evidence& e) { lead(e, "konductor-jobs", 1h); }, "", "`konductor jobs` is not installed"},
       {[](Evidence& e) {
          lead(e, "konductor-jobs", 1h);
          e.deployments = std::unexpected(forbidden());
        },
        "jobs=Warning pods=NotChecked", "unless it was uninstalled"}});
  Evidence seen;
  EXPECT_EQ(namespace_of_operator(seen.deployments, "usual"), "usual");
  deploy(seen, "konductor", 2);
  EXPECT_EQ(namespace_of_operator(seen.deployments, "usual"), "system");
}

TEST(Check, judges_permissions_and_the_tried_claim) {
  expect_reports(
      {{[](Evidence& e) { deny(e, "delete"); }, "permissions=Failed", "--clusterrole=konductor-user --user=ann"},
       {[](Evidence& e) { deny(e, "watch"); }, "permissions=Warning", "polls"},
       {[](Evidence& e) { e.subject = absent; }, "permissions=Failed", "namespace team does not exist"},
       {[](Evidence& e) { try_it(e, ExitCode::done); }, "", "granted in 12 ms, and released in 3 ms"},
       {[](Evidence& e) { try_it(e, ExitCode::done).release_error = "stays"; }, "try=Failed", "stays"},
       {[](Evidence& e) { try_it(e, ExitCode::not_available); }, "try=NotChecked", "not free now"},
       {[](Evidence& e) { try_it(e, ExitCode::not_available).outcome.leaves_claim = true; }, "try=Failed",
        "release the claim"},
       {[](Evidence& e) { try_it(e, ExitCode::unreachable); }, "try=Failed", "kondctl why lamp/team/l"}});
}

CommandLine typed(const std::vector<std::string>& words, const core::KindDeclaration& kind) {
  return parse_command_line(words, {&kind, 1});
}

TEST(CheckFlags, try_never_waits_and_refuses_grants_that_leave_a_trace) {
  std::vector kinds(4, test::widget_kind());
  kinds[0].always_waits = true;
  kinds[1].use_within = 1;
  kinds[2].holders_report = true;
  kinds[3].reports_unused_grants = true;
  const auto tried =
      std::get<CheckOptions>(std::get<Invocation>(typed({"check", "--try", " Widget/team/w "}, kinds[0])).options)
          .trial.value();
  EXPECT_EQ(tried.name_ns.value() + "/" + tried.name, "team/w");
  EXPECT_FALSE(tried.claim.wait);
  EXPECT_EQ(tried.claim.priority, -1000000);
  kinds[0].mode = core::Mode::counted;
  for (const auto& kind : kinds)
    EXPECT_THAT(std::get<EarlyExit>(typed({"check", "--try", "widget/w"}, kind)).err, HasSubstr("use nothing up"));
}

TEST(CheckFlags, take_a_service_account_as_kubectl_writes_it) {
  const auto kind = test::widget_kind();
  for (const char* name : {"team/ci", "team:ci\r\n", "system:serviceaccount:team:ci"}) {
    const auto check = std::get<Invocation>(typed({"check", "--service-account", name}, kind));
    EXPECT_EQ(check.global.ns + " " + kube::to_string(std::get<CheckOptions>(check.options).account), "team team/ci");
  }
  for (const char* name : {"", "CI", "a/b/c"})
    EXPECT_THAT(std::get<EarlyExit>(typed({"check", "--service-account", name}, kind)).err,
                HasSubstr("NAMESPACE/NAME"));
  EXPECT_THAT(man_page(CommandTree({&kind, 1}).describe(), "1"), HasSubstr("service\\-account"));
}

TEST(CheckFlags, leave_the_word_to_a_plugin_or_object_that_has_it) {
  auto kind = test::widget_kind();
  kind.commands[0].verb = "check";
  EXPECT_EQ(std::get<Invocation>(typed({"widget", "check", "check"}, kind)).if_action()->name, "check");
  for (const core::Names& names :
       {core::Names{"Check", "checks", "check", ""}, {"Probe", "probes", "probe", "check"}}) {
    kind.names = names;
    EXPECT_EQ(std::get<Invocation>(typed({"check", "look", "w"}, kind)).if_action()->kind, &kind);
  }
}

}  // namespace
}  // namespace konductor::kondctl::check_test

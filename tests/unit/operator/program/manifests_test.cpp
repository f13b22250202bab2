#include "operator/program/manifests.hpp"

#include "core/loader/declarations.hpp"
#include "core/manifests/guards.hpp"
#include "core/manifests/rbac.hpp"
#include "jobs/manifests/installation.hpp"
#include "jobs/manifests/job_manifests.hpp"
#include "jobs/manifests/job_roles.hpp"
#include "jobs/manifests/pod_manifests.hpp"
#include "jobs/workloads/workload_table.hpp"
#include "tests/unit/core/lamp.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <yaml-cpp/yaml.h>

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace konductor::core {
namespace {

using namespace engine;

using nlohmann::json;

std::vector<core::KindDeclaration> kinds() {
  testing::Lamp lamp;
  auto first = declare_kind(lamp.kind, "plugin lamps", [] { return kube::MonoTime{}; }).value();
  first.plugin_name = "lamps";
  auto second = first;
  second.plugin_name = "bells";
  second.mode = core::Mode::observed;
  second.names = {"Bell", "bells", "bell", ""};
  second.claim = {};
  second.claim_spec_schema.clear();
  return {first, second};
}

TEST(Manifests, are_documents_in_a_fixed_order) {
  auto given = kinds();
  const auto text = manifests(given);
  std::swap(given[0], given[1]);
  EXPECT_EQ(manifests(given), text);
  EXPECT_LT(text.rfind("kind: CustomResourceDefinition"), text.find("kind: ClusterRole"));
  EXPECT_LT(text.find("name: konductor-user.lamps\n"), text.find("name: konductor-user\n"))
      << "it gets these rules at once";
}

// `kubectl apply --force` and Flux delete an object after 422 Invalid. Flux also does after a message with "immutable".
TEST(Manifests, refuse_nothing_so_that_a_forced_apply_deletes_the_object) {
  const auto& types = jobs::built_in_types();
  for (const std::string& text :
       {manifests(kinds()), jobs::job_manifests(kinds(), jobs::JobManifests::role, types), jobs::pod_manifests(kinds()),
        plugin_manifests("lamps", kinds(), GuardLevel::refuse, types).value(),
        guard_manifests(kinds(), GuardLevel::refuse)}) {
    std::map<std::string, YAML::Node> validations;
    int checked = 0;
    for (const auto& object : YAML::LoadAll(text)) {
      const auto kind = object["kind"].as<std::string>();
      if (kind == "ValidatingAdmissionPolicy")
        validations.emplace(object["metadata"]["name"].as<std::string>(), object["spec"]["validations"]);
      if (kind != "ValidatingAdmissionPolicyBinding") continue;
      if (object["spec"]["validationActions"][0].as<std::string>() != "Deny") continue;
      for (const auto& validation : validations.at(object["spec"]["policyName"].as<std::string>())) {
        const std::string dump = YAML::Dump(validation);
        EXPECT_THAT(dump, ::testing::HasSubstr("reason: Forbidden"));
        EXPECT_THAT(dump, ::testing::Not(::testing::HasSubstr("immutable")));
        ++checked;
      }
    }
    EXPECT_GT(checked, 0);
  }
}

/// Returns the text of each object by its kind and name.
std::map<std::string, std::string> objects_in(const std::string& text) {
  std::map<std::string, std::string> objects;
  for (const auto& one : YAML::LoadAll(text))
    objects[one["kind"].as<std::string>() + " " + one["metadata"]["name"].as<std::string>()] = YAML::Dump(one);
  return objects;
}

TEST(Manifests, of_a_plugin_share_no_object_with_konductor_or_another_plugin) {
  const auto types = jobs::default_types();
  for (const char* group : {"sync.konductor.io", "example.com"}) {
    auto given = kinds();
    given[0].group = group;
    const auto text = plugin_manifests("lamps", given, GuardLevel::refuse, types).value();
    EXPECT_EQ(text, plugin_manifests("lamps", std::span(given).first(1), GuardLevel::refuse, types).value());
    const auto rest = std::span(given).last(1);
    const auto others =
        objects_in(manifests(rest) + guard_manifests(rest, GuardLevel::refuse) +
                   jobs::job_manifests(rest, jobs::JobManifests::role, types) + jobs::pod_manifests(rest) +
                   plugin_manifests("bells", given, GuardLevel::refuse, types).value());
    const auto own = objects_in(text);
    for (const auto& [name, object] : own) EXPECT_FALSE(others.contains(name)) << name;
    for (const auto& [name, object] : objects_in(manifests(given) + guard_manifests(given, GuardLevel::refuse))) {
      if (object.contains("paramKind")) continue;  // such a policy also reads the keys from a role
      if (name == "ValidatingAdmissionPolicy konductor-job-checks") continue;  // the plugin has a copy with its keys
      EXPECT_EQ((own.contains(name) ? own : others).at(name), object);
    }
  }
}

TEST(Manifests, of_a_plugin_that_is_not_loaded_name_the_loaded_ones) {
  EXPECT_THAT(plugin_manifests("lamp", kinds(), std::nullopt, {}).error().detail,
              ::testing::HasSubstr("no plugin \"lamp\" is loaded. The plugins are: bells, lamps."));
}

TEST(Installation, says_what_a_plugin_lacks) {
  std::vector own = {kinds().front()};
  own[0].group = "example.com";
  const auto standing = plugin_policies(own);
  const auto guards = plugin_guards(own, GuardLevel::warn);
  const std::vector<json> roles = {operator_role(own), user_role(own), jobs::jobs_role(own)};
  const std::vector<json> roles_of_others = {operator_role(own), user_role(kinds()), jobs::shared_jobs_role()};
  const struct {
    std::vector<std::vector<json>> objects;
    std::string lacks;
    std::string level;
  } cases[] = {
      {{roles, standing, shared_guards(GuardLevel::warn), guards}, "", ""},
      {{roles, standing}, "", ""},
      {{standing}, "", ""},
      {{roles}, "the admission policies for its claims", "off"},
      {{roles, standing, shared_guards(GuardLevel::warn)}, "its guards", "warn"},
      {{roles, standing, shared_guards(GuardLevel::refuse), std::vector(guards.begin() + 1, guards.end())},
       "its guards",
       "refuse"},
      {{roles, standing, shared_guards(GuardLevel::refuse), std::vector(guards.begin(), guards.end() - 1)},
       "its guards",
       "refuse"},
      {{roles_of_others, standing}, "its permissions in konductor-user, konductor-jobs", "off"},
  };
  for (const auto& [objects, lacks, level] : cases) {
    jobs::Installation installation;
    for (const auto& some : objects) {
      for (const json& one : some) {
        if (one["kind"] == "ClusterRole") installation.add_role(one);
        if (one["kind"] == "ValidatingAdmissionPolicy") installation.add_policy(one);
        if (one["kind"] == "ValidatingAdmissionPolicyBinding") installation.add_binding(one);
      }
    }
    const auto why = installation.find_missing_parts(own).value_or("");
    EXPECT_EQ(why.substr(0, why.find(" |")),
              lacks.empty()
                  ? ""
                  : "plugin lamps lacks " + lacks + ": run `konductor manifests --plugin lamps --guards " + level);
  }
}

TEST(Manifests, of_no_kinds_are_empty) {
  EXPECT_EQ(manifests({}), "");
  EXPECT_EQ(guard_manifests({}, GuardLevel::refuse), "");
}

json rule(const char* group, json resources, json verbs) {
  return {{"apiGroups", {group}}, {"resources", std::move(resources)}, {"verbs", std::move(verbs)}};
}

json rule_for(const char* name, const char* group, const char* resource, json verbs) {
  auto limited = rule(group, json::array({resource}), std::move(verbs));
  limited["resourceNames"] = json::array({name});
  return limited;
}

TEST(Rbac, lets_the_operator_do_exactly_what_it_does) {
  auto role = operator_role(kinds());
  EXPECT_EQ(role["rules"].back()["resourceNames"],
            json({"lamps.sync.konductor.io", "switches.sync.konductor.io", "bells.sync.konductor.io"}));
  role["rules"].erase(role["rules"].size() - 1);
  const char* ours = "sync.konductor.io";
  EXPECT_EQ(role["rules"], json::array({rule(ours, {"lamps", "bells"}, {"get", "list", "watch"}),
                                        rule(ours, {"lamps/status", "bells/status"}, {"patch"}),
                                        rule(ours, json::array({"switches"}), {"list", "watch", "delete"}),
                                        rule(ours, json::array({"switches/status"}), json::array({"patch"})),
                                        rule("", json::array({"namespaces"}), {"get", "list", "watch"}),
                                        rule("", json::array({"nodes"}), json::array({"get"}))}));
  auto own_roles = rule("rbac.authorization.k8s.io", json::array({"clusterroles"}), json::array({"get"}));
  own_roles["resourceNames"] = {"konductor-operator", "konductor-user", "konductor-jobs"};
  EXPECT_EQ(operator_base_role()["rules"],
            json::array({rule(ours, json::array({"*"}), json::array({"list"})),
                         rule(ours, json::array({"*/status"}), json::array({"patch"})),
                         rule("", json::array({"pods"}), {"get", "list", "watch"}),
                         rule("", json::array({"events"}), json::array({"create"})),
                         rule("coordination.k8s.io", json::array({"leases"}), json::array({"create"})),
                         rule_for("konductor", "coordination.k8s.io", "leases", {"get", "patch"}),
                         rule(ours, json::array({"historychunks"}), {"get", "list", "create", "patch", "delete"}),
                         rule("apiextensions.k8s.io", json::array({"customresourcedefinitions"}),
                              json::array({"list", "watch"})),
                         own_roles,
                         rule("admissionregistration.k8s.io",
                              json::array({"validatingadmissionpolicies", "validatingadmissionpolicybindings"}),
                              json::array({"list"}))}));
}

TEST(Manifests, name_each_resource_of_another_group) {
  auto given = kinds();
  given[0].group = "example.com";
  const char* theirs = "example.com";
  const json rules = operator_role(given)["rules"];
  EXPECT_THAT(rules, ::testing::Contains(rule(theirs, json::array({"switches"}), {"list", "watch", "delete"})));
  for (const auto& one : rules)
    EXPECT_TRUE(one["apiGroups"][0] != theirs || !one["resources"].dump().contains('*')) << one;
  EXPECT_EQ(rules.back()["resourceNames"],
            json({"lamps.example.com", "switches.example.com", "bells.sync.konductor.io"}));
  EXPECT_THAT(manifests(given), ::testing::HasSubstr("konductor-kind-lamp.example.com"));
  const json matched =
      plugin_guards(std::span(given).first(1), GuardLevel::refuse)[1]["spec"]["matchConstraints"]["resourceRules"];
  EXPECT_EQ(matched[0]["apiGroups"], json::array({theirs}));
  EXPECT_EQ(matched[0]["resources"], json::array({"lamps/status", "switches/status"}));
  EXPECT_EQ(matched.size(), 1U) << "no write passes two sets of guards";
}

TEST(Rbac, lets_the_operator_read_what_its_kinds_observe) {
  auto given = kinds();
  given[0].observes = {{"batch", "jobs"}, {"", "configmaps"}};
  given[1].observes = {{"batch", "cronjobs"}, {"batch", "jobs"}};
  const auto role = operator_role(given);
  given[1].observes.push_back({"", "secrets"});
  EXPECT_EQ(operator_role(given).dump().find("secrets"), std::string::npos);
  const json verbs = {"list", "watch"};
  EXPECT_THAT(role["rules"], ::testing::Contains(rule("", json::array({"configmaps"}), verbs)));
  EXPECT_THAT(role["rules"], ::testing::Contains(rule("batch", {"cronjobs", "jobs"}, verbs)));
}

TEST(Rbac, names_no_resource_of_the_kinds_twice_when_they_observe_each_other) {
  auto given = kinds();
  const auto rules = operator_role(given)["rules"];
  given[0].observes = {{"sync.konductor.io", "bells"}, {"sync.konductor.io", "lamps"}};
  EXPECT_EQ(operator_role(given)["rules"], rules);
}

TEST(Rbac, lets_an_administrator_add_to_what_the_operator_observes) {
  const auto role = observer_role();
  EXPECT_EQ(role["aggregationRule"]["clusterRoleSelectors"][0]["matchLabels"],
            json({{"sync.konductor.io/aggregate-to-observer", "true"}}));
  EXPECT_FALSE(role.contains("rules")) << "the control plane's";
}

TEST(Rbac, lets_a_workload_claim_and_nothing_else) {
  const auto role = user_role(kinds());
  EXPECT_EQ(role["rules"], json::array({rule("sync.konductor.io", {"lamps", "bells"}, {"get", "list", "watch"}),
                                        rule("sync.konductor.io", json::array({"switches"}),
                                             {"create", "get", "list", "watch", "patch", "delete"})}));
}

TEST(Rbac, adds_to_the_roles_view_and_edit) {
  const auto roles = aggregated_roles(kinds());
  ASSERT_EQ(roles.size(), 2U);
  EXPECT_EQ(roles[0]["metadata"]["labels"]["rbac.authorization.k8s.io/aggregate-to-view"], "true");
  EXPECT_EQ(roles[1]["metadata"]["labels"]["rbac.authorization.k8s.io/aggregate-to-edit"], "true");
  EXPECT_NE(roles[1].dump().find("switches"), std::string::npos);
  EXPECT_EQ(roles[1].dump().find("status"), std::string::npos) << "nobody but the operator writes status";
}

TEST(Rbac, lets_people_scale_what_has_a_scale) {
  auto given = kinds();
  EXPECT_EQ(aggregated_roles(given)[1].dump().find("/scale"), std::string::npos);
  given[0].scale = {"spec.bulbs", "status.lit"};
  const auto roles = aggregated_roles(given);
  const auto scale = json::array({"lamps/scale"});
  EXPECT_EQ(roles[0]["rules"].back(), rule("sync.konductor.io", scale, json::array({"get"})));
  EXPECT_EQ(roles[1]["rules"].back(), rule("sync.konductor.io", scale, {"update", "patch"}));
  EXPECT_EQ(operator_role(given).dump().find("/scale"), std::string::npos);
  EXPECT_EQ(user_role(given).dump().find("/scale"), std::string::npos);
}

TEST(Rbac, lets_users_act_for_others_on_claims_alone) {
  const auto role = act_for_others_role(kinds());
  EXPECT_EQ(role["rules"],
            json::array({rule("sync.konductor.io", json::array({"switches"}), json::array({"act-for-others"}))}));
  EXPECT_EQ(role["metadata"]["labels"]["rbac.authorization.k8s.io/aggregate-to-edit"], "true");
  EXPECT_EQ(user_role(kinds()).dump().find("act-for-others"), std::string::npos);
}

TEST(Guards, name_no_kind_so_that_a_later_plugin_is_guarded_too) {
  const auto text = guard_manifests(kinds(), GuardLevel::refuse);
  for (const auto* name : {"lamps", "switches", "bells", "Lamp", "Switch", "Bell"})
    EXPECT_EQ(text.find(name), std::string::npos) << name;
  for (const auto& document : shared_guards(GuardLevel::refuse)) {
    if (document["kind"] != "ValidatingAdmissionPolicy") continue;
    EXPECT_EQ(document["spec"]["matchConstraints"]["resourceRules"][0]["apiGroups"],
              json::array({"sync.konductor.io"}));
  }
}

json choices(GuardLevel level) {
  json found = json::object();
  for (const auto& document : shared_guards(level)) {
    if (document["kind"] != "ValidatingAdmissionPolicyBinding") continue;
    const auto& choice = document["spec"]["matchResources"]["namespaceSelector"]["matchExpressions"][0];
    found[document["metadata"]["name"].get<std::string>()] = {choice["operator"], choice["values"]};
  }
  return found;
}

/// Returns choices() if the bindings of each policy have these.
json choices_of_all(const json& refuse, const json& warn) {
  json all = json::object();
  for (const auto* policy : {"konductor-claims", "konductor-names", "konductor-status", "konductor-users"}) {
    all[std::string(policy) + "-refuse"] = refuse;
    all[std::string(policy) + "-warn"] = warn;
  }
  return all;
}

TEST(Guards, of_each_level_replace_those_of_the_other) {
  const json rest_but_warn = {"NotIn", {"warn", "off"}};
  const json rest_but_refuse = {"NotIn", {"refuse", "off"}};
  const json only_warn = {"In", json::array({"warn"})};
  const json only_refuse = {"In", json::array({"refuse"})};
  EXPECT_EQ(choices(GuardLevel::refuse), choices_of_all(rest_but_warn, only_warn));
  EXPECT_EQ(choices(GuardLevel::warn), choices_of_all(only_refuse, rest_but_refuse));
}

}  // namespace
}  // namespace konductor::core

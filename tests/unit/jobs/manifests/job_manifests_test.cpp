#include "jobs/manifests/job_manifests.hpp"

#include "core/loader/declarations.hpp"
#include "core/manifests/admission.hpp"
#include "core/manifests/rbac.hpp"
#include "jobs/manifests/job_guards.hpp"
#include "jobs/manifests/job_roles.hpp"
#include "jobs/manifests/job_suspension.hpp"
#include "jobs/manifests/workload_cel.hpp"
#include "jobs/workloads/workload_table.hpp"
#include "operator/program/manifests.hpp"
#include "tests/unit/core/lamp.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <yaml-cpp/yaml.h>

#include <span>
#include <string>
#include <vector>

namespace konductor::core {
namespace {

using namespace jobs;

using nlohmann::json;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

/// A kind that grants, and one whose primitives only open.
std::vector<core::KindDeclaration> lamps_and_bells() {
  testing::Lamp lamp;
  auto lamps = declare_kind(lamp.kind, "plugin lamps", [] { return kube::MonoTime{}; }).value();
  auto bells = lamps;
  bells.mode = core::Mode::observed;
  bells.names = {"Bell", "bells", "bell", ""};
  bells.claim = {};
  lamps.plugin_name = bells.plugin_name = "lamps";
  return {lamps, bells};
}

std::vector<jobs::WorkloadType> types_with(const std::string& names) {
  return jobs::enabled_types({&names, 1}, {}).value();
}

std::vector<std::string> printed_objects(JobManifests which, std::span<const jobs::WorkloadType> types) {
  std::vector<std::string> all;
  for (const auto& document : YAML::LoadAll(job_manifests(lamps_and_bells(), which, types)))
    all.push_back(document["kind"].as<std::string>() + " " + document["metadata"]["name"].as<std::string>());
  return all;
}

/// Returns each rule as its resources, names and verbs.
std::vector<std::string> rights_in(const json& role) {
  std::vector<std::string> all;
  for (const auto& rule : role["rules"])
    all.push_back(rule["resources"].dump() + rule.value("resourceNames", json::array()).dump() + rule["verbs"].dump());
  return all;
}

TEST(JobManifests, are_a_role_and_policies_in_a_fixed_order) {
  const auto names = [](JobManifests which) { return printed_objects(which, jobs::default_types()); };
  EXPECT_THAT(
      names(JobManifests::role),
      ElementsAre("ClusterRole konductor-jobs.lamps", "ClusterRole konductor-jobs-base", "ClusterRole konductor-jobs",
                  "ValidatingAdmissionPolicy konductor-jobs", "ValidatingAdmissionPolicyBinding konductor-jobs",
                  "ValidatingAdmissionPolicy konductor-jobs-jobsets.jobset.x-k8s.io",
                  "ValidatingAdmissionPolicyBinding konductor-jobs-jobsets.jobset.x-k8s.io"));
  std::vector<std::string> suspension;
  for (const std::string name :
       {"suspend", "keep", "cron", "suspend-jobsets.jobset.x-k8s.io", "keep-jobsets.jobset.x-k8s.io"}) {
    suspension.push_back("MutatingAdmissionPolicy konductor-jobs-" + name);
    suspension.push_back("MutatingAdmissionPolicyBinding konductor-jobs-" + name);
    if (name == "cron") suspension.emplace_back("ClusterRole konductor-jobs-suspend");
  }
  EXPECT_EQ(names(JobManifests::suspension), suspension);
  EXPECT_EQ(job_manifests({}, JobManifests::role, jobs::default_types()), "");
}

TEST(JobManifests, for_workloads_have_only_the_types_that_are_not_always_on) {
  EXPECT_THAT(printed_objects(JobManifests::workloads, types_with("workflow,jobset")),
              ElementsAre("ClusterRole konductor-jobs-workflows.argoproj.io",
                          "ValidatingAdmissionPolicy konductor-jobs-workflows.argoproj.io",
                          "ValidatingAdmissionPolicyBinding konductor-jobs-workflows.argoproj.io"));
}

TEST(JobManifests, add_rights_for_a_type_its_children_and_its_own_definition) {
  const auto types = types_with("pipelinerun");
  const auto added = rights_in(workload_role(types.back()));
  EXPECT_THAT(added, ElementsAre(R"(["pipelineruns"][]["get","list","watch","patch"])", R"(["taskruns"][]["list"])",
                                 R"(["customresourcedefinitions"]["pipelineruns.tekton.dev"]["get"])"));
  auto both = rights_in(jobs_base_role(jobs::default_types()));
  both.append_range(added);
  EXPECT_THAT(rights_in(jobs_base_role(types)), ::testing::UnorderedElementsAreArray(both));
}

TEST(JobManifests, keep_names_and_values_of_a_row_in_string_literals) {
  EXPECT_EQ(cel_text("it's \\ a\nb"), R"('it\'s \\ a\x0ab')");
  EXPECT_EQ(cel_has_value("o", "spec.in", std::string("' || '")),
            R"(dyn(o[?'spec'][?'in'].orValue(null)) == '\' || \'')");
  EXPECT_EQ(cel_has_value("o", "spec", std::string("true")), "dyn(o[?'spec'].orValue(null)) == 'true'");
  EXPECT_EQ(cel_has_value("o", "spec", true), "dyn(o[?'spec'].orValue(null)) == true");
}

TEST(JobManifests, let_kueue_suspend_a_job_again) {
  EXPECT_THAT(job_suspension(jobs::default_types().front()).at(2)["spec"]["matchConditions"].dump(),
              HasSubstr("!('kueue.x-k8s.io/queue-name' in object.metadata"));
}

TEST(JobManifests, allow_no_write_on_pods_and_no_change_of_primitives) {
  json rules = jobs_base_role(jobs::built_in_types())["rules"];
  const json of_kinds = jobs_role(lamps_and_bells())["rules"];
  rules.insert(rules.end(), of_kinds.begin(), of_kinds.end());
  for (const auto& rule : rules) {
    const auto resources = rule["resources"].dump();
    if (resources == R"(["pods"])") {
      EXPECT_EQ(rule["verbs"], json::array({"list"}));
    }
    if (resources == R"(["bells"])") {
      EXPECT_EQ(rule["verbs"], json({"list", "watch"}));
    }
    EXPECT_THAT(resources, Not(HasSubstr("lamps"))) << "the operator grants, and this program sees it on the claim";
    if (resources != R"(["jobs/status"])") {  // to fail a Job
      EXPECT_THAT(resources, Not(HasSubstr("status")));
    }
  }
}

TEST(JobManifests, allow_to_read_namespaces_if_a_kind_has_no_claims) {
  const auto verbs = [](const std::vector<core::KindDeclaration>& kinds) {
    const json role = jobs_role(kinds);
    for (const auto& rule : role["rules"])
      if (rule["resources"] == json::array({"namespaces"})) return rule["verbs"].dump();
    return std::string("none");
  };
  auto kinds = lamps_and_bells();
  EXPECT_EQ(verbs(kinds), R"(["list","watch"])");
  kinds.back().own_namespaces = true;
  EXPECT_EQ(verbs(kinds), "none") << "a Job can only name such objects of its own namespace";
  kinds.pop_back();
  EXPECT_EQ(verbs(kinds), "none") << "the operator decides whose claims it serves";
}

TEST(JobManifests, allow_to_watch_a_kind_that_grants_only_if_it_closes) {
  std::vector kinds = {lamps_and_bells().front()};
  const json old_role = jobs_role(kinds);
  kinds.front().use_within = 5'000'000;
  kinds.front().wait.open_phase = "Open";
  EXPECT_EQ(jobs_role(kinds), old_role) << "a plugin without the trait keeps its role";
  kinds.front().closes = true;
  const json added = json::diff(old_role["rules"], jobs_role(kinds)["rules"]);
  ASSERT_EQ(added.size(), 2U) << added;
  EXPECT_EQ(added[0]["value"]["resources"], json::array({"lamps"}));
  EXPECT_EQ(added[1]["value"]["resources"], json::array({"namespaces"}));
  for (const auto& rule : added) EXPECT_EQ(rule["value"]["verbs"], json({"list", "watch"}));
}

TEST(JobManifests, cover_each_type_of_workloads) {
  const auto default_role = jobs_base_role(jobs::default_types()).dump();
  for (const auto& type : jobs::built_in_types()) {
    const auto plural = json::array({type.resource.plural}).dump();
    EXPECT_EQ(default_role.contains(plural), jobs::is_always_on(type)) << plural;
    EXPECT_THAT(job_guards(lamps_and_bells(), type).front().dump(), HasSubstr(plural));
  }
}

TEST(JobManifests, know_the_label_of_each_kind_and_the_annotation_of_its_units) {
  const auto text = plugin_job_guards(lamps_and_bells(), jobs::default_types().front()).front().dump();
  for (const char* name : {"sync.konductor.io/lamp'", "sync.konductor.io/bell'", "sync.konductor.io/bulbs'"})
    EXPECT_THAT(text, HasSubstr(name));
}

}  // namespace
}  // namespace konductor::core

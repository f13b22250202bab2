#include "host/declarations.hpp"
#include "lamp.hpp"
#include "manifests/job_guards.hpp"
#include "manifests/manifests.hpp"
#include "manifests/rbac.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <yaml-cpp/yaml.h>

#include <string>
#include <vector>

namespace konductor::host {
namespace {

using nlohmann::json;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

/// A kind that grants, and one whose primitives only open.
std::vector<runtime::KindDeclaration> lamps_and_bells() {
  testing::Lamp lamp;
  auto lamps = declare_kind(lamp.kind, "plugin lamps", [] { return runtime::MonoTime{}; }).value();
  auto bells = lamps;
  bells.mode = runtime::Mode::observed;
  bells.names = {"Bell", "bells", "bell", ""};
  bells.claim = {};
  return {lamps, bells};
}

TEST(JobManifests, are_a_role_and_policies_in_a_fixed_order) {
  const auto names = [](JobManifests which) {
    std::vector<std::string> all;
    for (const auto& document : YAML::LoadAll(job_manifests(lamps_and_bells(), which)))
      all.push_back(document["kind"].as<std::string>() + " " + document["metadata"]["name"].as<std::string>());
    return all;
  };
  EXPECT_THAT(names(JobManifests::role),
              ElementsAre("ClusterRole konductor-jobs", "ValidatingAdmissionPolicy konductor-jobs",
                          "ValidatingAdmissionPolicyBinding konductor-jobs"));
  EXPECT_THAT(names(JobManifests::suspension), ElementsAre("MutatingAdmissionPolicy konductor-jobs-suspend",
                                                           "MutatingAdmissionPolicy konductor-jobs-keep",
                                                           "MutatingAdmissionPolicyBinding konductor-jobs-suspend",
                                                           "MutatingAdmissionPolicyBinding konductor-jobs-keep"));
  EXPECT_EQ(job_manifests({}, JobManifests::role), "");
}

TEST(JobManifests, allow_no_write_on_pods_and_no_change_of_primitives) {
  const json role = jobs_role(lamps_and_bells());
  for (const auto& rule : role["rules"]) {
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
  const auto verbs = [](const std::vector<runtime::KindDeclaration>& kinds) {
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

TEST(JobManifests, cover_each_type_of_workloads) {
  for (const char* type : {"jobs", "jobsets"}) {
    EXPECT_THAT(jobs_role(lamps_and_bells()).dump(), HasSubstr(json::array({type}).dump()));
    EXPECT_THAT(job_guards(lamps_and_bells()).front().dump(), HasSubstr(json::array({type}).dump()));
  }
}

TEST(JobManifests, know_the_label_of_each_kind_and_the_annotation_of_its_units) {
  const auto text = job_guards(lamps_and_bells()).front().dump();
  for (const char* name : {"sync.konductor.io/lamp'", "sync.konductor.io/bell'", "sync.konductor.io/bulbs'"})
    EXPECT_THAT(text, HasSubstr(name));
  EXPECT_THAT(job_suspension(lamps_and_bells()).front().dump(), HasSubstr("sync.konductor.io/lamp'"));
}

}  // namespace
}  // namespace konductor::host

#include "jobs/manifests/rule_manifests.hpp"

#include "core/manifests/admission.hpp"
#include "core/model/kind.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <yaml-cpp/yaml.h>

#include <string>
#include <utility>
#include <vector>

namespace konductor::jobs {
namespace {

Result<std::string> rule_for_bells(const RuleFlags& flags) {
  std::vector<core::KindDeclaration> kinds(1);
  kinds[0].names = {"Bell", "bells", "bell", ""};
  kinds[0].group = core::api_group;
  kinds[0].mode = core::Mode::observed;
  return rule_manifests(flags, kinds);
}

TEST(RuleManifests, are_four_objects_that_name_the_rule_and_its_terms) {
  const auto text = rule_for_bells({.name = "r", .selector = "a=b", .list = " bell/x\nbell/y,"});
  ASSERT_TRUE(text) << text.error().detail;
  std::vector<std::string> objects;
  for (const auto& object : YAML::LoadAll(core::with_mutating_version(*text, "v1beta1"))) {
    const auto metadata = object["metadata"];
    EXPECT_EQ(metadata["name"].Scalar(), "konductor-imposed-r");
    EXPECT_EQ(metadata["labels"][rule_name_label].Scalar(), "r");
    objects.push_back(object["apiVersion"].Scalar() + " " + object["kind"].Scalar() +
                      (metadata["annotations"] ? " " + metadata["annotations"][rule_terms_annotation].Scalar() : ""));
  }
  EXPECT_THAT(objects,
              ::testing::ElementsAre("admissionregistration.k8s.io/v1beta1 MutatingAdmissionPolicy bell/x, bell/y",
                                     "admissionregistration.k8s.io/v1beta1 MutatingAdmissionPolicyBinding",
                                     "admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy bell/x, bell/y",
                                     "admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding"));
}

TEST(RuleManifests, are_refused_with_the_flag_and_the_cause) {
  const std::vector<std::pair<RuleFlags, const char*>> cases = {
      {{"", "a", "bell/x"}, "--impose: .* must not be empty"},
      {{"Backups", "a", "bell/x"}, "--impose: .* lower-case"},
      {{std::string(64, 'r'), "a", "bell/x"}, "--impose: .* at most 63"},
      {{"r", "", "bell/x"}, "--selector: the selector is empty"},
      {{"r", "a", " , "}, "--for: the list is empty"},
      {{"r", "a", "bell/\xff"}, "--for: .*UTF-8"},
      {{"r", "a", "horn/x"}, "--for: .*The kinds are: bell"},
      {{"r", "a", "until=Ready, bell/x"}, "--for: .* must follow"},
      {{"r", "a", "bell/x", ""}, "--namespace-selector: the selector is empty"},
      {{"r", "a", "bell/x", {}, "namespace"}, "--key-from: "},
      {{"r", "a", "bell/x", {}, {}, true, "5m, bell/y"}, "--ready-timeout: "},
      {{"r", "a", "bell/x", {}, {}, true, "0s"}, "--ready-timeout: .* longer than 0s"}};
  for (const auto& [flags, cause] : cases) {
    const auto text = rule_for_bells(flags);
    ASSERT_FALSE(text) << cause;
    EXPECT_THAT(text.error().detail, ::testing::ContainsRegex(cause));
  }
}

}  // namespace
}  // namespace konductor::jobs

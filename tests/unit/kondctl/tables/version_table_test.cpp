#include "kondctl/tables/version_table.hpp"

#include "kube/client/election_record.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <string>

namespace konductor::kondctl {
namespace {

using kube::leader_version;
using nlohmann::json;

json lock_of(const std::string& holder, const json& annotations) {
  return {{"metadata", {{"annotations", annotations}}}, {"spec", {{"holderIdentity", holder}}}};
}

TEST(Version, is_told_by_the_lock_of_the_operator_that_leads) {
  const json signed_by_a = {{"sync.konductor.io/leader", "a/b/1.2.3"}};
  EXPECT_EQ(leader_version(lock_of("a/b", signed_by_a)), "1.2.3");
  EXPECT_EQ(leader_version(lock_of("a", {{"sync.konductor.io/leader", "b/1.2.3"}})), "") << "a is too old to sign";
  EXPECT_EQ(leader_version(lock_of("", signed_by_a)), "") << "nobody leads";
  EXPECT_EQ(leader_version(lock_of("a/b", nullptr)), "");
  EXPECT_EQ(leader_version(json::object()), "");
}

TEST(Version, of_plugins_counts_only_if_the_present_leader_has_published_it) {
  json annotations = {{kube::leader_annotation, "a/0.4.0"}, {kube::plugins_annotation, "a/0.4.0 {}"}};
  EXPECT_EQ(kube::leader_plugins(lock_of("a", annotations)), "{}");
  EXPECT_EQ(kube::leader_plugins(lock_of("", annotations)), "");
  annotations[kube::leader_annotation] = "a/0.3.0";
  EXPECT_EQ(kube::leader_plugins(lock_of("a", annotations)), "") << "after a rollback";
}

TEST(Version, of_a_plugin_gets_advice_if_it_does_not_fit) {
  const auto with = [](const std::string& version) -> std::optional<core::PluginOrigins> {
    if (version == "?") return std::nullopt;
    if (version == "none") return core::PluginOrigins{};
    return core::PluginOrigins{{"lamps.example.com", {version.empty() ? "" : "lamp", version}}};
  };
  struct Case {
    std::string here, crd, in_operator, in_jobs, advice;
  };
  const Case cases[] = {{"1.0.0", "1.0.0+b7", "1.0.0", "1.0.0", ""},
                        {"1.0.0", "none", "none", "none", ""},
                        {"1.0.0", "", "?", "?", ""},
                        {"1.9.0", "1.10.0", "1.9.0", "?", "newer fields grant nothing: upgrade it to 1.10.0"},
                        {"1.0.0", "1.0.0-rc.1", "1.0.0", "?", "konductor manifests --plugin lamp"},
                        {"1.0.0", "0.9.0", "1.0.0", "?", "its CRD is older"},
                        {"1.0.0", "none", "1.0.0", "?", "its CRD is not installed"},
                        {"1.0.0", "1.0.0", "none", "none", "the operator lacks it"},
                        {"1.0.0", "?", "1.0.0", "none", "`konductor jobs` lacks it"},
                        {"none", "1.0.0", "?", "?", "this kondctl lacks it"},
                        {"0.9.0", "?", "1.0.0", "?", "upgrade it to 1.0.0"},
                        {"1.1.0", "1.0.0", "1.0.0", "?", "upgrade the CRD and the operator's plugin"}};
  for (const Case& one : cases) {
    const auto lines = version_advice({with(one.here), with(one.crd), with(one.in_operator), with(one.in_jobs)});
    EXPECT_EQ(lines.size(), one.advice.empty() ? 0U : 1U) << one.crd << " " << one.advice;
    for (const auto& line : lines) EXPECT_NE(line.sentence().find(one.advice), std::string::npos) << line.sentence();
  }
}

TEST(Version, shows_konductor_pods_without_konductor_jobs) {
  const core::PluginOrigins lamp{{"lamps.example.com", {"lamp", "1.0.0"}}};
  const PluginVersions versions{lamp, lamp, lamp, std::nullopt, core::PluginOrigins{}};
  EXPECT_NE(version_table(versions).find("OPERATOR   PODS\n"), std::string::npos);
  EXPECT_EQ(version_list(versions)[0]["podsVersion"], "");
  EXPECT_NE(version_advice(versions).at(0).problem.find("`konductor pods` lacks it"), std::string::npos);
}

TEST(Version, is_far_from_another_if_more_than_one_minor_version_is_between_them) {
  struct Case {
    const char* one;
    const char* other;
    bool far;
  };
  for (const Case& one : {Case{"0.1.0", "0.1.9", false}, Case{"0.2.0", "0.1.0", false}, Case{"0.3.0", "0.1.0", true},
                          Case{"0.9.0", "0.11.0-rc.1", true}, Case{"1.0.0", "0.1.0", true}, Case{"0.1.0", "", false},
                          Case{"0.1.0", "unknown", false}}) {
    EXPECT_EQ(exceeds_version_skew(one.one, one.other), one.far) << one.one << " and " << one.other;
    EXPECT_EQ(exceeds_version_skew(one.other, one.one), one.far) << one.other << " and " << one.one;
  }
}

}  // namespace
}  // namespace konductor::kondctl

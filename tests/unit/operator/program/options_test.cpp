#include "operator/program/options.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace konductor::engine {
namespace {

using namespace std::chrono_literals;

Result<Options> parse(std::vector<const char*> words) {
  words.insert(words.begin(), "konductor");
  return parse_options(static_cast<int>(words.size()), words.data());
}

TEST(Options, have_an_election_that_survives_a_kill_within_ten_seconds) {
  const auto options = parse({"--leader-elect"});
  ASSERT_TRUE(options);
  EXPECT_TRUE(options->leader_elect);
  EXPECT_EQ(options->lease_duration, 8s);
  EXPECT_EQ(options->renew_deadline, 5s);
  EXPECT_EQ(options->retry_period, 1s);
  EXPECT_LT(options->lease_duration + options->retry_period, 10s);
}

TEST(Options, do_not_repeat_a_kubeconfig_that_the_shell_has_split_into_words) {
  for (const auto& options : {parse({"--kubeconfig", "apiVersion:", "v1", "token:", "SECRET"}),
                              parse({"--kubeconfig={", "\"token\":", "SECRET"})}) {
    ASSERT_FALSE(options);
    EXPECT_THAT(options.error().detail, testing::StartsWith("--kubeconfig: the value looks like the content"));
    EXPECT_THAT(options.error().detail, testing::Not(testing::HasSubstr("SECRET")));
  }
  EXPECT_THAT(parse({"--kubeconfig", "/a", "extra"}).error().detail, testing::HasSubstr("extra"));
}

TEST(Options, take_a_rule_as_it_is_typed) {
  const auto options = parse({"manifests", "--impose=r", "--selector", "a in (b, c)", "--for=x/y", "--until=ready",
                              "--key-from", "", "--admission-version=v1beta1"});
  ASSERT_TRUE(options);
  const auto rule = options->rule.value_or(jobs::RuleFlags{});
  EXPECT_EQ(rule.name, "r");
  EXPECT_EQ(rule.selector, "a in (b, c)");
  EXPECT_TRUE(rule.until_ready);
  EXPECT_EQ(rule.key_from, "") << "an empty variable of the shell must not turn the key off";
  EXPECT_EQ(options->admission_version, "v1beta1");
}

TEST(Options, refuse_flags_of_a_rule_that_would_have_no_effect) {
  const std::vector<std::pair<std::vector<const char*>, const char*>> cases = {
      {{"manifests", "--impose=r", "--for=x/y"}, "--impose requires --selector"},
      {{"manifests", "--impose=r", "--selector=a"}, "--impose requires --for"},
      {{"manifests", "--selector=a"}, "--selector requires --impose"},
      {{"manifests", "--pod-label", "--services"}, "--services requires --impose"},
      {{"manifests", "--impose=r", "--selector=a", "--for=x/y", "--ready-timeout=1m"}, "requires --until"},
      {{"manifests", "--impose=r", "--selector=a", "--for=x/y", "--until=Done"}, "Ready"},
      {{"manifests", "--impose=r", "--selector=a", "--for=x/y", "--pods"}, "excludes"},
      {{"manifests", "--pod-label", "--jobs=role"}, "excludes"},
      {{"manifests", "--pod-label", "--admission-version=v1alpha1"}, "v1beta1"},
      {{"manifests", "--pods", "--admission-version=v1"}, "--admission-version needs"}};
  for (const auto& [words, cause] : cases) {
    const auto options = parse(words);
    ASSERT_FALSE(options) << cause;
    EXPECT_THAT(options.error().detail, testing::HasSubstr(cause));
  }
}

TEST(Options, take_the_times_of_the_election) {
  const auto options = parse({"--leader-elect-lease-duration", "1m", "--leader-elect-renew-deadline=20500ms",
                              "--leader-elect-retry-period", "2s", "--withhold-grants", "10m"});
  ASSERT_TRUE(options);
  EXPECT_EQ(options->lease_duration, 60s);
  EXPECT_EQ(options->renew_deadline, 20500ms);
  EXPECT_EQ(options->retry_period, 2s);
  EXPECT_EQ(options->withhold_grants, 10min);
  EXPECT_EQ(parse({"--withhold-grants=1d"}).value().withhold_grants, 24h);
}

TEST(Options, take_workload_types_after_jobs_and_manifests) {
  for (const char* command : {"jobs", "manifests"}) {
    const auto options =
        parse({command, "--workloads", "a,b", "--workload-types", "x,y", "--workloads=c", "--workload-types=z"});
    ASSERT_TRUE(options);
    EXPECT_THAT(options->workloads, testing::ElementsAre("a,b", "c"));
    EXPECT_THAT(options->workload_files, testing::ElementsAre("x,y", "z"));
  }
  EXPECT_FALSE(parse({"--workloads=a"})) << "the operator starts no workloads";
  EXPECT_THAT(parse({"jobs", "--help"})->help, testing::HasSubstr("pipelinerun"));
}

TEST(Options, name_no_cluster_scoped_type_unless_asked) {
  EXPECT_THAT(parse({})->cluster_types, testing::IsEmpty());
  const auto options = parse({"--observe-cluster-types=nodes,ns", "--observe-cluster-types", "crd", "jobs"});
  EXPECT_THAT(options->cluster_types, testing::ElementsAre("nodes", "ns", "crd"));
  EXPECT_EQ(options->task, Task::jobs);
}

TEST(Options, take_what_the_guards_do) {
  EXPECT_FALSE(parse({"manifests"})->guards);
  EXPECT_EQ(parse({"manifests", "--guards", "refuse"})->guards, core::GuardLevel::refuse);
  EXPECT_EQ(parse({"manifests", "--guards=warn"})->guards, core::GuardLevel::warn);
}

TEST(Options, of_the_program_for_jobs_are_those_of_the_operator) {
  const auto options = parse({"jobs", "--leader-elect", "--kube-api-qps=5"});
  ASSERT_TRUE(options);
  EXPECT_EQ(options->task, Task::jobs);
  EXPECT_TRUE(options->leader_elect);
  EXPECT_EQ(options->kube_api_qps, 5);
  EXPECT_NE(options->metrics_address, parse({})->metrics_address) << "both may run on one host";
  EXPECT_EQ(parse({"--metrics-address=:1", "jobs"})->metrics_address, ":1");
  EXPECT_EQ(parse({"manifests", "--jobs=role"})->jobs, jobs::JobManifests::role);
  EXPECT_EQ(parse({"manifests", "--jobs=suspension"})->jobs, jobs::JobManifests::suspension);
}

TEST(Options, of_the_program_for_pods_have_their_own_port_and_flag) {
  const auto options = parse({"pods", "--leader-elect"});
  ASSERT_TRUE(options);
  EXPECT_EQ(options->task, Task::pods);
  EXPECT_FALSE(options->allow_unconfined);
  EXPECT_NE(options->metrics_address, parse({})->metrics_address);
  EXPECT_NE(options->metrics_address, parse({"jobs"})->metrics_address);
  EXPECT_EQ(parse({"pods", "--metrics-address=:1"})->metrics_address, ":1");
  EXPECT_TRUE(parse({"pods", "--allow-unconfined"})->allow_unconfined);
  EXPECT_FALSE(parse({"jobs", "--allow-unconfined"}));
  EXPECT_TRUE(parse({"manifests", "--pods"})->pods);
  EXPECT_FALSE(parse({"manifests", "--pods", "--jobs=role"}));
}

TEST(Options, take_a_pending_timeout_only_for_jobs) {
  EXPECT_EQ(parse({"jobs"})->pending_timeout, std::nullopt);
  EXPECT_EQ(parse({"jobs", "--pending-timeout", "30m"})->pending_timeout, std::chrono::minutes{30});
  EXPECT_EQ(parse({"jobs", "--pending-timeout=Never"})->pending_timeout, kube::Duration::max());
  for (const char* text : {"0", "30", "soon"})
    EXPECT_THAT(parse({"jobs", "--pending-timeout", text}).error().detail, testing::HasSubstr("15m or 2h, or never"));
  EXPECT_FALSE(parse({"pods", "--pending-timeout=1m"}));
}

TEST(Options, take_later_gates_of_other_controllers_only) {
  EXPECT_THAT(parse({"pods", "--later-gates", " Quota, example.com/a,\n", "--later-gates=b"})->later_gates,
              testing::ElementsAre("Quota", "example.com/a", "b"));
  EXPECT_TRUE(parse({"pods", "--later-gates", ""})->later_gates.empty());
  EXPECT_THAT(parse({"pods", "--later-gates", "a", "--later-gates", "", "--later-gates", "b, ,c"})->later_gates,
              testing::ElementsAre("a", "b", "c"));
  for (const char* list : {"a;b", "example.com/*", "a,widget.sync.konductor.io/w"})
    EXPECT_THAT(parse({"pods", "--later-gates", list}).error().detail, testing::HasSubstr("spec.schedulingGates"));
  EXPECT_FALSE(parse({"jobs", "--later-gates=a"}));
}

TEST(Options, take_folders_of_plugins) {
  const auto options = parse({"--plugin-dir", "/a", "--trust-plugin-dir=/open", "--plugin-dir=/b"});
  ASSERT_TRUE(options);
  EXPECT_THAT(options->plugin_dirs, testing::ElementsAre("/a", "/b"));
  EXPECT_THAT(options->trusted_plugin_dirs, testing::ElementsAre("/open"));
  EXPECT_THAT(parse({"manifests", "--trust-plugin-dir", "/open"})->trusted_plugin_dirs, testing::ElementsAre("/open"));
}

TEST(Options, take_how_many_objects_have_metrics_of_their_own) {
  EXPECT_EQ(parse({})->metrics_objects, 1000U);
  EXPECT_EQ(parse({"--metrics-objects", "0"})->metrics_objects, 0U);
  EXPECT_EQ(parse({"jobs", "--metrics-objects=0", "--metrics-objects=7"})->metrics_objects, 7U);
}

struct Refused {
  std::vector<const char*> words;
  std::string why;
};

TEST(Options, refuse_times_that_do_not_fit) {
  const std::vector<Refused> cases = {
      {{"--leader-elect-lease-duration", "1500ms"}, "--leader-elect-lease-duration 1.5s must be whole seconds"},
      {{"--leader-elect-lease-duration", "2h"}, "must be whole seconds from 1s to 1h"},
      {{"--leader-elect-lease-duration", "0s"}, "must be whole seconds from 1s to 1h"},
      {{"--leader-elect-lease-duration", "soon"}, "--leader-elect-lease-duration: "},
      {{"--leader-elect-lease-duration", "5s"},
       "--leader-elect-renew-deadline 5s must be shorter than --leader-elect-lease-duration 5s"},
      {{"--leader-elect-renew-deadline", "8s"},
       "--leader-elect-renew-deadline 8s must be shorter than --leader-elect-lease-duration 8s"},
      {{"--leader-elect-retry-period", "5s"},
       "--leader-elect-retry-period 5s must be shorter than --leader-elect-renew-deadline 5s"},
      {{"--leader-elect-retry-period", "10ms"}, "--leader-elect-retry-period 10ms must be at least 100ms"},
      {{"--withhold-grants", "long"}, "--withhold-grants: "},
      {{"--no-such-flag"}, "--no-such-flag"},
      {{"--metrics-objects", "-1"}, "--metrics-objects"},
      {{"manifests", "--guards", "strict"}, "--guards"},
  };
  for (const Refused& one : cases) {
    const auto options = parse(one.words);
    ASSERT_FALSE(options) << one.words.front();
    EXPECT_EQ(options.error().code, Errc::bad_config);
    EXPECT_THAT(options.error().detail, testing::HasSubstr(one.why));
    EXPECT_THAT(options.error().detail, testing::HasSubstr("(see konductor --help)"));
  }
}

}  // namespace
}  // namespace konductor::engine

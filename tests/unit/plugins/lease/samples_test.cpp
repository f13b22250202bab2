#include "tests/unit/plugins/samples.hpp"

#include "lease/codec.hpp"
#include "tests/unit/plugins/vtable.hpp"

#include <konductor/plugin.hpp>

#include <gtest/gtest.h>
#include <yaml-cpp/yaml.h>

#include <set>
#include <string>

/// The samples under manifests/ use only fields that exist, with values that can be served.
namespace konductor::plugin_test::lease_samples {
namespace {

const konductor_kind& kind() {
  return *load(LEASE_SO).kinds[0];
}

TEST(LeaseSamples, the_lease_can_be_served) {
  const YAML::Node node = sample(SAMPLES_DIR "/lease.yaml");
  EXPECT_EQ(node["kind"].as<std::string>(), plugin::view(kind().names.kind));
  EXPECT_EQ(members(node["spec"]), (std::set<std::string>{"priority", "ttl"}));
  EXPECT_TRUE(lease::parse_spec(R"({"ttl":")" + node["spec"]["ttl"].as<std::string>() + R"("})"));
}

TEST(LeaseSamples, the_request_asks_for_the_sample_lease) {
  const YAML::Node node = sample(SAMPLES_DIR "/lease-request.yaml");
  EXPECT_EQ(node["kind"].as<std::string>(), plugin::view(kind().claim.kind));
  EXPECT_EQ(members(node["spec"]), (std::set<std::string>{"holder", "lease", "priority", "ttl"}));
  EXPECT_EQ(node["spec"]["lease"].as<std::string>(),
            sample(SAMPLES_DIR "/lease.yaml")["metadata"]["name"].as<std::string>());
}

}  // namespace
}  // namespace konductor::plugin_test::lease_samples

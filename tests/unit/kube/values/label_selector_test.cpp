#include "kube/values/label_selector.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <vector>

namespace konductor::kube {
namespace {

using nlohmann::json;

TEST(LabelSelector, selects_as_kubernetes_does) {
  const Labels labels = {{"kubernetes.io/metadata.name", "team-b"}, {"tier", "gold"}};
  struct Case {
    const char* selector;
    bool selects;
  };
  const std::vector<Case> cases = {
      {R"({})", true},
      {R"({"matchLabels": {"tier": "gold"}})", true},
      {R"({"matchLabels": {"tier": "gold", "kubernetes.io/metadata.name": "team-a"}})", false},
      {R"({"matchLabels": {"absent": ""}})", false},
      {R"({"matchExpressions": [{"key": "kubernetes.io/metadata.name", "operator": "In", "values": ["a", "team-b"]}]})",
       true},
      {R"({"matchExpressions": [{"key": "tier", "operator": "NotIn", "values": ["gold"]}]})", false},
      {R"({"matchExpressions": [{"key": "absent", "operator": "NotIn", "values": ["gold"]}]})", true},
      {R"({"matchExpressions": [{"key": "tier", "operator": "Exists"}]})", true},
      {R"({"matchExpressions": [{"key": "tier", "operator": "DoesNotExist"}]})", false},
      {R"({"matchExpressions": [{"key": "absent", "operator": "DoesNotExist", "values": []}]})", true},
      {R"({"matchLabels": {"tier": "gold"}, "matchExpressions": [{"key": "absent", "operator": "Exists"}]})", false},
  };
  for (const auto& [selector, selects] : cases) {
    const auto parsed = parse_label_selector(json::parse(selector));
    ASSERT_TRUE(parsed) << selector;
    EXPECT_EQ(parsed->matches(labels), selects) << selector;
  }
}

TEST(LabelSelector, that_is_malformed_is_an_error_and_never_selects_everything) {
  for (const char* bad : {R"([])", R"("tier=gold")", R"({"matchLabels": []})", R"({"matchLabels": {"a": 1}})",
                          R"({"matchExpressions": {}})", R"({"matchExpressions": [{"key": "a"}]})",
                          R"({"matchExpressions": [{"operator": "Exists"}]})",
                          R"({"matchExpressions": [{"key": "a", "operator": "Like", "values": ["b"]}]})",
                          R"({"matchExpressions": [{"key": "a", "operator": "In"}]})",
                          R"({"matchExpressions": [{"key": "a", "operator": "In", "values": [1]}]})",
                          R"({"matchExpressions": [{"key": "a", "operator": "Exists", "values": ["b"]}]})"})
    EXPECT_FALSE(parse_label_selector(json::parse(bad))) << bad;
}

}  // namespace
}  // namespace konductor::kube

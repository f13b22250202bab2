#include "core/model/allowed_namespaces.hpp"

#include "core/model/primitive.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <vector>

namespace konductor::core {
namespace {

using nlohmann::json;

TEST(AllowedNamespaces, include_only_what_the_spec_says_in_words_that_are_understood) {
  const kube::Labels gold = {{"tier", "gold"}};
  struct Case {
    const char* spec;
    bool gold;
    bool unknown;  // a namespace whose labels are not known
  };
  const std::vector<Case> cases = {
      {R"({})", false, false},
      {R"({"allowedNamespaces": {}})", false, false},
      {R"({"allowedNamespaces": {"from": "Same"}})", false, false},
      {R"({"allowedNamespaces": {"from": "All"}})", true, true},
      {R"({"allowedNamespaces": {"from": "all"}})", false, false},
      {R"({"allowedNamespaces": {"from": "Selector"}})", false, false},
      {R"({"allowedNamespaces": {"selector": {}}})", false, false},
      {R"({"allowedNamespaces": {"from": "Selector", "selector": {}}})", true, false},
      {R"({"allowedNamespaces": {"from": "Selector", "selector": {"matchLabels": {"tier": "gold"}}}})", true, false},
      {R"({"allowedNamespaces": {"from": "Selector", "selector": {"matchLabels": {"tier": "lead"}}}})", false, false},
      {R"({"allowedNamespaces": {"from": "Selector", "selector": {"matchLabels": 7}}})", false, false},
      {R"({"allowedNamespaces": "All"})", false, false},
  };
  for (const auto& [spec, includes_gold, includes_unknown] : cases) {
    const auto allowed = parse_allowed_namespaces({{"spec", json::parse(spec)}});
    EXPECT_EQ(allowed.includes(&gold), includes_gold) << spec;
    EXPECT_EQ(allowed.includes(nullptr), includes_unknown) << spec;
  }
}

TEST(AllowedNamespaces, decide_with_former_grants_whether_others_may_hold_the_primitive) {
  const auto may_be = [](const char* text) {
    auto primitive = nlohmann::json::parse(text);
    primitive["metadata"] = {{"name", "w"}, {"namespace", "shared"}};
    return core::may_be_held_elsewhere(primitive);
  };
  EXPECT_FALSE(may_be(R"({"spec": {}})"));
  EXPECT_FALSE(may_be(R"({"spec": {"allowedNamespaces": {"from": "Same"}}})"));
  EXPECT_TRUE(may_be(R"({"spec": {"allowedNamespaces": {"from": "All"}}})"));
  EXPECT_TRUE(may_be(R"({"spec": {"allowedNamespaces": {"from": "Selector", "selector": {}}}})"));
  EXPECT_TRUE(may_be(R"({"status": {"ledger": {"lastToken": 9, "seen": "5", "acrossNamespaces": true}}})"));
}

}  // namespace
}  // namespace konductor::core

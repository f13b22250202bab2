#include "kube/values/selector_text.hpp"

#include "kube/values/label_selector.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <string>
#include <utility>
#include <vector>

namespace konductor::kube {
namespace {

TEST(SelectorText, means_what_it_means_to_kubectl) {
  using enum LabelSelector::Operator;
  const std::vector<std::pair<const char*, std::vector<LabelSelector::Requirement>>> cases = {
      {"example.com/Made_by=A.b", {{"example.com/Made_by", in, {"A.b"}}}},
      {" a == b ,c != d ", {{"a", in, {"b"}}, {"c", not_in, {"d"}}}},
      {"a=,b!=", {{"a", in, {""}}, {"b", not_in, {""}}}},
      {"a in (b, c),d notin(e)", {{"a", in, {"b", "c"}}, {"d", not_in, {"e"}}}},
      {"in in (in,)", {{"in", in, {"in", ""}}}},
      {"a,\n! b", {{"a", exists, {}}, {"b", does_not_exist, {}}}}};
  for (const auto& [text, requirements] : cases) {
    const auto selector = parse_selector_text(text);
    ASSERT_TRUE(selector) << text;
    EXPECT_EQ(selector->requirements, requirements) << text;
    EXPECT_EQ(parse_selector_text(to_string(*selector)).value(), *selector) << text;
    EXPECT_EQ(parse_label_selector(selector_json(*selector)).value(), *selector) << text;
  }
}

TEST(SelectorText, is_refused_with_its_cause) {
  const std::vector<std::pair<std::string, const char*>> cases = {{" ", "is empty"},
                                                                  {"a=b,", "\"\" is none of"},
                                                                  {"=b", "is none of"},
                                                                  {"a: b", "is none of"},
                                                                  {"a>1", "is none of"},
                                                                  {"!a=b", "is none of"},
                                                                  {"a in (b", "is none of"},
                                                                  {"a IN (b)", "is none of"},
                                                                  {"a=b c=d", "\"b c=d\" cannot be the value"},
                                                                  {"a='b'", "cannot be the value"},
                                                                  {"a=" + std::string(64, 'b'), "at most 63"},
                                                                  {"a'=b", "cannot be the key"},
                                                                  {"a/b/c", "cannot be the key"},
                                                                  {"Example.com/a", "a domain in lower case"}};
  for (const auto& [text, cause] : cases) {
    const auto selector = parse_selector_text(text);
    ASSERT_FALSE(selector) << text;
    EXPECT_THAT(selector.error().detail, ::testing::HasSubstr(cause));
  }
}

}  // namespace
}  // namespace konductor::kube

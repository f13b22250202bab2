#include "kube/values/json_path.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <string>

namespace konductor::kube {
namespace {

using nlohmann::json;
using testing::HasSubstr;

const json deployment = json::parse(R"({
  "metadata": {"name": "db", "labels": {"app.kubernetes.io/name": "db", "tier-1": "yes", "a.b/c": "d"}},
  "spec": {"replicas": 3, "paused": false},
  "status": {
    "nothing": null,
    "conditions": [
      {"type": "Available", "status": "True", "observedGeneration": 2},
      {"type": "Progressing", "status": "False", "observedGeneration": 3},
      {"type": "Ready", "status": "Unknown"}
    ],
    "loadBalancer": {"ingress": [{"ip": "10.0.0.1"}, {"ip": "10.0.0.2"}]}
  }
})");

struct Found {
  const char* path;
  const char* values;
};
void PrintTo(const Found& found, std::ostream* out) {
  *out << found.path;
}

class JsonPathFinds : public testing::TestWithParam<Found> {};

TEST_P(JsonPathFinds, what_kubectl_finds) {
  const auto path = JsonPath::parse(GetParam().path);
  ASSERT_TRUE(path) << path.error().detail;
  EXPECT_EQ(json::parse(path->find_all(deployment).json), json::parse(GetParam().values));
}

const Found found[] = {
    {"{.metadata.name}", R"(["db"])"},
    {"{ .metadata.name }", R"(["db"])"},
    {"{$.metadata.name}", R"(["db"])"},
    {"{@.metadata.name}", R"(["db"])"},
    {"{.spec.replicas}", "[3]"},
    {"{.spec}", R"([{"replicas": 3, "paused": false}])"},
    {"{.metadata.labels.tier-1}", R"(["yes"])"},
    {"{.metadata.labels['tier-1']}", R"(["yes"])"},
    {"{.metadata.labels.a\\.b/c}", R"(["d"])"},
    {"{.metadata.labels['a.b/c']}", R"(["d"])"},
    {"{.metadata.labels['a\\.b/c']}", R"(["d"])"},
    {R"({.metadata.labels["app.kubernetes.io/name"]})", R"(["db"])"},
    {"{['metadata']['name']}", R"(["db"])"},
    {"{.status.conditions[0].type}", R"(["Available"])"},
    {"{.status.conditions[-1].type}", R"(["Ready"])"},
    {"{.status.conditions[-2].type}", R"(["Progressing"])"},
    {"{.status.conditions[-1:].type}", R"(["Ready"])"},
    {"{.status.conditions[:2].type}", R"(["Available", "Progressing"])"},
    {"{.status.conditions[1:2].type}", R"(["Progressing"])"},
    {"{.status.conditions[7].type}", "[]"},
    {"{.status.conditions[-7].type}", "[]"},
    {"{.status.conditions[*].type}", R"(["Available", "Progressing", "Ready"])"},
    {"{.status.loadBalancer.ingress[*].ip}", R"(["10.0.0.1", "10.0.0.2"])"},
    {"{.status.loadBalancer.ingress[].ip}", R"(["10.0.0.1"])"},
    {"{..ingress[0].ip}", R"(["10.0.0.1"])"},
    {"{.status..ip}", R"(["10.0.0.1", "10.0.0.2"])"},
    {"{..['tier-1']}", R"(["yes"])"},
    {"{.spec..*}", "[false, 3]"},
    {"{.spec.*}", "[false, 3]"},
    {R"({.status.conditions[?(@.type=="Available")].status})", R"(["True"])"},
    {"{.status.conditions[?(@.type=='Available')].status}", R"(["True"])"},
    {"{.status.conditions[?( @.type == 'Available' )].status}", R"(["True"])"},
    {"{.status.conditions[?(.type=='Available')].status}", R"(["True"])"},
    {"{.status.conditions[?(@.type!='Available')].type}", R"(["Progressing", "Ready"])"},
    {"{.status.conditions[?(@.observedGeneration)].type}", R"(["Available", "Progressing"])"},
    {"{.status.conditions[?(@.observedGeneration>2)].type}", R"(["Progressing"])"},
    {"{.status.conditions[?(@.observedGeneration>=2)].type}", R"(["Available", "Progressing"])"},
    {"{.status.conditions[?(@.observedGeneration<3)].type}", R"(["Available"])"},
    {"{.status.conditions[?(@.observedGeneration<=2.5)].type}", R"(["Available"])"},
    {"{.status.conditions[?(@.observedGeneration=='2')].type}", "[]"},
    {"{.status.conditions[?(@.observedGeneration!='2')].type}", "[]"},
    {"{.status.conditions[?(@.type>'B')].type}", R"(["Progressing", "Ready"])"},
    {"{.status.conditions[?(@.type=='a)]b')].type}", "[]"},
    {"{.status.nothing}", "[null]"},
    {"{.status.nothing.more}", "[]"},
    {"{.status.missing}", "[]"},
    {"{.metadata[0]}", "[]"},
    {"{.metadata[?(@.name=='db')]}", "[]"},
};
INSTANTIATE_TEST_SUITE_P(Table, JsonPathFinds, testing::ValuesIn(found));

struct Wrong {
  const char* path;
  int character;
  const char* why;
};
void PrintTo(const Wrong& wrong, std::ostream* out) {
  *out << wrong.path;
}

class JsonPathRefuses : public testing::TestWithParam<Wrong> {};

TEST_P(JsonPathRefuses, and_points_at_the_place) {
  const auto path = JsonPath::parse(GetParam().path);
  ASSERT_FALSE(path);
  EXPECT_EQ(path.error().code, Errc::invalid);
  EXPECT_THAT(path.error().detail, HasSubstr("character " + std::to_string(GetParam().character) + ": "));
  EXPECT_THAT(path.error().detail, HasSubstr(GetParam().why));
}

const Wrong wrong[] = {
    {"", 1, "begins with '{'"},
    {".metadata.name", 1, "begins with '{'"},
    {"{}", 2, "names a field"},
    {"{metadata}", 2, "names a field"},
    {"{range .items[*]}", 2, "names a field"},
    {"{.metadata.name", 16, "'}' is expected"},
    {"{.metadata.}", 12, "the name of a field is missing"},
    {"{..a..b}", 5, "only one '..'"},
    {"{.a[?(@..b)]}", 8, "none in a filter"},
    {"{..}", 4, "the name of a field is missing"},
    {"{.a}{.b}", 5, "there is more after the path"},
    {"{.a['b','c']}", 8, "a list in brackets"},
    {"{.a[b]}", 5, "a number, a name in quotation marks"},
    {"{.a['b]}", 5, "is not closed"},
    {"{.a[1}", 6, "']' is expected"},
    {"{.a[::2]}", 6, "steps"},
    {"{.a[99999999999]}", 5, "too large"},
    {"{.a[?(@.b=='c')}", 16, "']' is expected"},
    {"{.a[?(@.b='c')]}", 10, "a filter compares with"},
    {"{.a[?(@.b=~'c')]}", 10, "a filter compares with"},
    {"{.a[?(@.b==c)]}", 12, "text in quotation marks"},
    {"{.a[?(@.b==inf)]}", 12, "a number, true, false"},
    {"{.a[?(@.b==-inf)]}", 12, "a number, true, false"},
    {"{.a[?(@.b==-nan)]}", 12, "a number, true, false"},
    {"{.a[?(@.b=='c' && @.d=='e')]}", 16, "one comparison"},
    {"{.a[?(@.b[?(@.c)])]}", 11, "a filter in a filter"},
};
INSTANTIATE_TEST_SUITE_P(Table, JsonPathRefuses, testing::ValuesIn(wrong));

TEST(JsonPath, is_bounded_in_length_and_matches) {
  const auto longer = JsonPath::parse("{." + std::string(JsonPath::max_length, 'a') + "}");
  ASSERT_FALSE(longer);
  EXPECT_THAT(longer.error().detail, HasSubstr("at most 1024 bytes"));
  const json many = {{"a", json(std::vector<int>(2000, 1))}};
  const auto matches = JsonPath::parse("{.a[*]}")->find_all(many);
  EXPECT_EQ(json::parse(matches.json).size(), JsonPath::max_matches);
  EXPECT_TRUE(matches.is_cut);
  EXPECT_FALSE(JsonPath::parse("{.a[:1000]}")->find_all(many).is_cut);
}

TEST(JsonPath, does_not_copy_a_large_value_for_each_object_above_it) {
  json nested = std::string(JsonPath::max_bytes, 'x');
  for (int depth = 0; depth < 200; ++depth) nested = json{{"a", std::move(nested)}};
  const auto matches = JsonPath::parse("{..a}")->find_all(nested);
  EXPECT_TRUE(matches.is_cut);
  EXPECT_LT(matches.json.size(), 2 * JsonPath::max_bytes);
}

TEST(JsonPath, does_not_count_through_what_lies_before_an_array) {
  const auto path = JsonPath::parse("{[-2147483648:]}");
  ASSERT_TRUE(path);
  const json array = json::array({1, 2});
  for (int i = 0; i < 1000; ++i)
    ASSERT_EQ(path->find_all(array).json, array.dump()) << "counted one by one this takes hours";
}

}  // namespace
}  // namespace konductor::kube

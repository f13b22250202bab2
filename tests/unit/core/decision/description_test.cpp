#include "core/decision/description.hpp"

#include "core/loader/plugin_registry.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace konductor::core {
namespace {

using nlohmann::json;
using Answer = Availability::Answer;
using Stage = DependencyStatus::Progress;

constexpr std::int64_t one_second = 1'000'000;
constexpr kube::WallTime present{kube::Duration{100 * one_second}};
constexpr const char* slow_rate = R"({"limit": 6, "per": "1m", "burst": 3})";
constexpr const char* all_taken = R"({"state": {"at": 96000000, "used": 3, "part": 0, "per": 60000000}})";

KindDeclaration official(const std::string& name) {
  const auto plugin = load_plugin(PLUGIN_DIR "/" + name + ".so", {PLUGIN_DIR, true}, [] { return kube::MonoTime{}; });
  return plugin.value().declaration.kinds.front();
}

Primitive stored(const char* spec, const char* status = "{}") {
  const json metadata = {{"name", "q"}, {"namespace", "team"}, {"uid", "u"}, {"resourceVersion", "1"}};
  const json object = {{"metadata", metadata}, {"spec", json::parse(spec)}, {"status", json::parse(status)}};
  return parse_primitive(std::make_shared<const json>(object)).value();
}

/// Each text is the field of one claim. The first `holders` of them hold.
Facts with_claims(const std::string& kind, const Primitive& primitive, std::size_t holders,
                  const std::vector<std::string>& fields) {
  std::vector<Claim> claims(fields.size());
  std::vector<const Claim*> all;
  for (std::size_t i = 0; i < claims.size(); ++i) {
    claims[i].spec.fields = {{ValueType::string, true, 0, fields[i]}};
    claims[i].status.phase = i < holders ? Phase::granted : Phase::pending;
    claims[i].status.held_units = i < holders ? 1 : 0;
    all.push_back(&claims[i]);
  }
  return describe(official(kind), primitive, present, all).value();
}

TEST(Description, says_whether_somebody_who_waits_may_go_on) {
  struct Case {
    const char* kind;
    const char* spec;
    const char* status;
    const char* value;
    Answer answer;
  };
  // The digest of the empty key is the offset basis of FNV-1a.
  const char* done = R"({"state": {"successes": [{"digest": "6c62272e07bb014262b821756295c58d", "at": "x"}]}})";
  const char* two_items = R"({"items": ["a", "b"]})";
  const char* one_free = R"({"inUse": 1, "available": 1})";
  const std::vector<Case> cases = {
      {"once", "{}", "{}", "", Answer::not_yet},
      {"once", "{}", done, "", Answer::available},
      {"once", "{}", done, "v7", Answer::not_yet},
      {"once", R"({"since": "2026-01-01T00:00:00Z"})", done, "", Answer::not_yet},
      {"pool", two_items, one_free, "", Answer::available},
      {"pool", two_items, one_free, "2", Answer::not_yet},
      {"pool", two_items, one_free, "3", Answer::wrong_value},
      {"pool", two_items, one_free, "a", Answer::wrong_value},
      {"pool", R"({"items": []})", "{}", "", Answer::not_yet},
      {"semaphore", R"({"permits": 1})", one_free, "", Answer::not_yet},
      {"semaphore", R"({"permits": 3})", one_free, "2", Answer::available},
      {"rwlock", "{}", R"({"readers": 1})", "", Answer::not_yet},
      {"rwlock", "{}", R"({"readers": 0, "writers": 0})", "", Answer::available},
      {"lease", "{}", R"({"holder": "ann"})", "", Answer::not_yet},
      {"ratelimit", slow_rate, "{}", "3", Answer::available},
      {"ratelimit", slow_rate, "{}", "4", Answer::wrong_value},
      {"ratelimit", slow_rate, all_taken, "", Answer::not_yet},
      {"ratelimit", R"({"limit": 0})", "{}", "", Answer::not_yet},
      {"barrier", R"({"expected": 2})", R"({"arrived": 1})", "", Answer::not_yet},
      {"gate", R"({"conditions": [{"job": "a"}]})", R"({"phase": "Failed"})", "", Answer::never}};
  for (const Case& one : cases) {
    const Primitive primitive = stored(one.spec, one.status);
    const auto facts =
        official(one.kind).facts.describe({observation_of(primitive, present), false, one.status, one.value});
    EXPECT_EQ(facts.value().availability.answer, one.answer) << one.kind << one.spec << one.status << one.value;
  }
}

TEST(Description, names_the_claims_that_block_a_claim) {
  const auto keyed =
      with_claims("semaphore", stored(R"({"permits": 2, "perKey": {}})"), 2, {"us", "eu", "eu", "in", "in"});
  EXPECT_EQ(keyed.blocked, (std::vector<Blockers>{{2, {1}}, {4, {3}}}));
  EXPECT_EQ(with_claims("rwlock", stored("{}"), 1, {"Read", "Write", "Read"}).blocked,
            (std::vector<Blockers>{{2, {1}}}));
}

TEST(Description, of_a_rate_has_what_is_left_and_when_each_claim_is_served) {
  const auto facts = with_claims("ratelimit", stored(slow_rate, all_taken), 0, {"", ""});
  EXPECT_EQ(facts.usage, (Usage{true, 3, 3, "0 of 3 left, next in 6s, 6 per 1m"}));
  EXPECT_EQ(facts.blocked, (std::vector<Blockers>{{0, {}, false, 106 * one_second}, {1, {}, false, 116 * one_second}}));
}

TEST(Description, of_a_gate_ignores_results_of_a_former_spec) {
  const auto gate = stored(R"({"conditions": [{"for": "job"}, {"job": "new"}], "selector": "app=a"})",
                           R"({"results": [{"condition": "job=Complete -l app=a", "met": false, "failed": true,
                               "object": "a-3"}, {"condition": "job/old=Complete", "met": true}]})");
  const auto all = describe(official("gate"), gate, present).value().dependencies;
  ASSERT_EQ(all.size(), 2U);
  EXPECT_EQ(std::pair(all[0].name, all[0].progress), std::pair(std::string("a-3"), Stage::failed));
  EXPECT_EQ(std::pair(all[1].name, all[1].progress), std::pair(std::string("new"), Stage::not_judged));
}

TEST(Description, of_a_former_plugin_has_only_what_its_status_says) {
  KindDeclaration budget;
  budget.scale = {"spec.units", "status.units"};
  EXPECT_FALSE(derive_facts(budget, stored(R"({"units": 1000})", R"({"spent": 700})")).usage.is_stated);
  EXPECT_EQ(derive_facts(budget, stored(R"({"units": 1000})", R"({"inUse": 700})")).usage, (Usage{true, 1000, 700}));

  const auto facts = derive_facts(
      official("gate"), stored(R"({"conditions": [{"job": "a"}, {"job": "b"}]})",
                               R"({"met": "1/2", "results": [{"condition": "job/b=Complete", "met": true}]})"));
  EXPECT_EQ(facts.usage.summary, "1 of 2 met");
  EXPECT_EQ(facts.dependencies.at(0).name, "b");
  EXPECT_EQ(facts.dependencies.at(0).progress, Stage::met);
}

}  // namespace
}  // namespace konductor::core

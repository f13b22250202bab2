#include "core/loader/facts_sink.hpp"

#include "core/loader/wire_facts.hpp"

#include <konductor/facts.hpp>

#include <gtest/gtest.h>

#include <functional>
#include <limits>
#include <numeric>

namespace konductor::core {
namespace {

using Statement = std::function<void(const plugin::Facts&)>;

/// Asks at the time 100. The first claim waits, and 1000 others hold.
Result<Facts> stating(const Statement& statement) {
  static Statement current;  // a konductor_describe has no context
  current = statement;
  konductor_claim waits{};
  konductor_claim holds{};
  waits.state = KONDUCTOR_WAITING;
  holds.state = KONDUCTOR_GRANTED;
  std::vector<const konductor_claim*> claims(1001, &holds);
  claims.front() = &waits;
  konductor_input input{};
  input.now = 100;
  input.claims = claims.data();
  input.claim_count = claims.size();
  const auto describe = [](const konductor_question*, const konductor_facts_sink* sink) noexcept {
    current(plugin::Facts(*sink));
    return 0;
  };
  return read_facts(write_facts(collect_facts(describe, {sizeof(konductor_question), 1, &input, {}, {}, {}})),
                    claims.size());
}

TEST(StatedFacts, that_break_a_rule_are_refused_with_their_cause) {
  const std::vector<std::pair<const char*, Statement>> cases = {
      {"claim 1001, but there are only 1001", [](const auto& facts) { facts.until(1001, 200); }},
      {"claim 2000, but", [](const auto& facts) { facts.behind(0, {1, 2000}); }},
      {"behind itself", [](const auto& facts) { facts.behind(0, {0}); }},
      {"does not wait", [](const auto& facts) { facts.behind(1, {2}); }},
      {"twice",
       [](const auto& facts) {
         facts.behind(0, {1});
         facts.until(0, 200);
       }},
      {"a usage of -1", [](const auto& facts) { facts.usage(3, -1); }},
      {"unknown availability", [](const auto& facts) { facts.availability(KONDUCTOR_NO_ANSWER, ""); }},
      {"more than 128 dependencies", [](const auto& facts) {
         for (int i = 0; i < 129; ++i) facts.dependency({});
       }}};
  for (const auto& [cause, statement] : cases) {
    const auto facts = stating(statement);
    ASSERT_FALSE(facts) << cause;
    EXPECT_EQ(facts.error().code, Errc::plugin_incompatible);
    EXPECT_NE(facts.error().detail.find(cause), std::string::npos) << facts.error().detail;
  }
}

TEST(StatedFacts, are_bounded_and_stay_text) {
  const auto facts = stating([](const plugin::Facts& sink) {
                       std::vector<std::size_t> all(1000);
                       std::iota(all.begin(), all.end(), 1);
                       sink.behind(0, all);
                       sink.usage(2, 5, "\x1b[2J\xff" + std::string(5000, 'x'));
                       for (const std::int64_t time : {50L, 300L, 200L, std::numeric_limits<std::int64_t>::max()})
                         sink.changes_at(time);
                       for (int i = 0; i < 100; ++i) sink.remark("two\nlines");
                     }).value();
  EXPECT_EQ(facts.remarks.size(), 8U);
  EXPECT_EQ(facts.remarks.at(0).find('\n'), std::string::npos);
  EXPECT_EQ(facts.blocked.at(0).behind.size(), 64U);
  EXPECT_TRUE(facts.blocked.at(0).is_cut);
  EXPECT_TRUE(facts.usage.is_over_limit());
  EXPECT_EQ(facts.usage.summary.find_first_of("\x1b\xff"), std::string::npos);
  EXPECT_LT(facts.usage.summary.size(), 1100U);
  EXPECT_EQ(facts.changes_at, 200);
  EXPECT_EQ(facts.availability.answer, Availability::Answer::not_stated);
}

TEST(StatedFacts, of_a_damaged_child_are_an_error) {
  const Facts facts{{true, Usage::no_limit, 2, "a"},
                    {Availability::Answer::never, "b", "c"},
                    {{1, {0, 2}, true, 7}},
                    {{DependencyStatus::Progress::met, "d", "e", "f", "g", "h", "i", "j", "k", true}},
                    9};
  const std::string bytes = write_facts(facts);
  EXPECT_EQ(read_facts(bytes, 3).value(), facts);
  EXPECT_FALSE(read_facts(bytes, 2));
  EXPECT_FALSE(read_facts(bytes + "x", 3));
  for (std::size_t size = 0; size < bytes.size(); ++size) EXPECT_FALSE(read_facts(bytes.substr(0, size), 3)) << size;
}

}  // namespace
}  // namespace konductor::core

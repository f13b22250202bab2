#include "lease/codec.hpp"

#include <gtest/gtest.h>

namespace konductor::lease {
namespace {

constexpr std::int64_t one_second = 1'000'000;

TEST(LeaseCodec, reads_a_spec_and_ignores_what_is_not_its_own) {
  const auto plain = parse_spec(R"({"ttl":"5m","priority":1,"allowedNamespaces":{"from":["Same"]}})");
  ASSERT_TRUE(plain);
  EXPECT_FALSE(plain->preempts);
  EXPECT_EQ(plain->grace, 30 * one_second);
  EXPECT_EQ(plain->order.priority_aging, 0);
  const auto full = parse_spec(
      R"({"preemptionPolicy":"PreemptLowerPriority","gracePeriod":"1m30s","priorityAging":"10s","maxPriority":7})");
  ASSERT_TRUE(full);
  EXPECT_TRUE(full->preempts);
  EXPECT_EQ(full->grace, 90 * one_second);
  EXPECT_EQ(full->order.priority_aging, 10 * one_second);
  EXPECT_EQ(full->order.max_priority, 7);
}

TEST(LeaseCodec, gives_no_longer_grace_than_the_ttl) {
  EXPECT_EQ(parse_spec(R"({"ttl":"15s"})")->grace, 15 * one_second);
  EXPECT_EQ(parse_spec(R"({"ttl":"15s","gracePeriod":"1h"})")->grace, 15 * one_second);
  EXPECT_EQ(parse_spec(R"({"ttl":"15s","gracePeriod":"0s"})")->grace, 0);
}

TEST(LeaseCodec, refuses_what_is_no_spec) {
  for (const char* json :
       {"", "{", "null", "[]", R"({"preemptionPolicy":"Always"})", R"({"preemptionPolicy":true})",
        R"({"gracePeriod":30})", R"({"gracePeriod":"soon"})", R"({"gracePeriod":"-1s"})", R"({"gracePeriod":"8761h"})",
        R"({"priorityAging":"999ms"})", R"({"maxPriority":1000001})"}) {
    EXPECT_FALSE(parse_spec(json)) << json;
  }
}

TEST(LeaseCodec, keeps_its_state_whole) {
  const State state{.holder = "pod \"a\"", .transitions = 3, .hand_overs = {{"a", "*", 5}, {"b", "claim-b", 6}}};
  EXPECT_EQ(to_json(state), R"({"holder":"pod \"a\"","transitions":3,"handOvers":{"0":{"from":"a","to":"*","until":5},)"
                            R"("1":{"from":"b","to":"claim-b","until":6}}})");
  EXPECT_EQ(parse_state(to_json(state)), state);
  EXPECT_EQ(parse_state("{}"), State());
}

TEST(LeaseCodec, keeps_the_namespaces_of_holders) {
  const State state{
      .holder = "pod-0", .transitions = 3, .hand_overs = {{"pod-0", "*", 5, "team-b"}}, .holder_ns = "team-a"};
  EXPECT_EQ(to_json(state), R"({"holder":"pod-0","transitions":3,"holderNamespace":"team-a",)"
                            R"("handOvers":{"0":{"from":"pod-0","to":"*","until":5,"namespace":"team-b"}}})");
  EXPECT_EQ(parse_state(to_json(state)), state);
}

// So an operator goes on after a newer one, which may store more.
TEST(LeaseCodec, ignores_members_of_its_state_that_it_does_not_know) {
  const State state{.holder = "a", .transitions = 1, .hand_overs = {{"a", "*", 5}}};
  EXPECT_EQ(parse_state(R"({"holder":"a","transitions":1,"later":{},)"
                        R"("handOvers":{"0":{"from":"a","to":"*","until":5,"later":true}}})"),
            state);
}

TEST(LeaseCodec, refuses_what_is_no_state) {
  for (const char* json :
       {"", "null", R"({"transitions":-1})", R"({"transitions":"1"})", R"({"transitions":1,"handOvers":[]})",
        R"({"transitions":1,"handOvers":{"0":{"from":"a"}}})", R"({"transitions":1,"handOvers":{"0":5}})",
        R"({"transitions":1,"holderNamespace":5})",
        R"({"transitions":1,"handOvers":{"0":{"from":"a","to":"*","until":5,"namespace":["b"]}}})"}) {
    EXPECT_FALSE(parse_state(json)) << json;
  }
}

TEST(LeaseCodec, writes_a_status_that_leaves_nothing_of_the_last_holder) {
  constexpr std::int64_t acquired = 1'705'314'600 * one_second;
  EXPECT_EQ(to_json({Phase::available, "", 0, 0, 3, 0}),
            R"({"phase":"Available","holder":null,"acquired":null,"token":null,"transitions":3,"waiting":0})");
  EXPECT_EQ(
      to_json({Phase::held, "pod-a", acquired + 999'999, 0, 3, 2}),
      R"({"phase":"Held","holder":"pod-a","acquired":"2024-01-15T10:30:00Z","token":null,"transitions":3,"waiting":2})");
  EXPECT_EQ(to_json({Phase::revoking, "pod-a", 0, 42, 3, 2}),
            R"({"phase":"Revoking","holder":"pod-a","token":42,"transitions":3,"waiting":2})");
}

}  // namespace
}  // namespace konductor::lease

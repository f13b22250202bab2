#include "core/decision/turns.hpp"

#include "shared_widget.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <string>
#include <vector>

namespace konductor::engine {
namespace {

using namespace core;

using testing::ElementsAre;

constexpr std::int64_t five_minutes = 300'000'000;

/// Returns the order of the waiting claims. `keys` are in the order of their age, and all claims are from about time 0.
/// A key can end with "!" for priority 1, with "+" for a holder, or with "?" for a grant that is only in the ledger.
std::vector<std::string> served(const std::vector<std::string>& keys, const std::map<std::string, std::int64_t>& last,
                                std::int64_t now = 100, const KindDeclaration& kind = {}) {
  std::deque<KnownClaim> known;
  ClaimIndex index;
  Ledger ledger{.last_token = 9, .seen = "1", .pending = {}, .served = last};
  for (const auto& key : keys) {
    auto& claim = known.emplace_back().claim;
    claim.metadata.key = key;
    claim.metadata.uid = key;
    claim.metadata.name.ns = key.substr(0, key.find('/'));
    claim.spec.priority = key.ends_with('!') ? 1 : 0;
    claim.spec.requested_at = std::ssize(known);
    if (key.ends_with('+')) {
      claim.status.phase = Phase::granted;
      claim.status.held_units = 1;
      claim.status.granted_time = 50;
    }
    if (key.ends_with('?')) ledger.pending.push_back({key, key, 1, 9, "1"});
    index.add(known.back());
  }
  std::vector<std::string> order;
  for (const auto* one : in_turn(index.all(), kind, ledger, kube::WallTime{kube::Duration{now}}))
    order.push_back(one->claim.metadata.key);
  EXPECT_EQ(order.size(), keys.size());
  std::erase_if(order, [](const std::string& key) { return key.ends_with('+') || key.ends_with('?'); });
  return order;
}

TEST(Turns, begin_with_the_namespace_that_holds_the_fewest_units) {
  EXPECT_THAT(served({"a/+", "a/?", "a/1", "b/1", "b/2", "b/3"}, {{"a", 7}, {"b", 9}}),
              ElementsAre("b/1", "b/2", "a/1", "b/3"));
}

TEST(Turns, do_not_count_the_holders_of_a_namespace_that_has_waited_five_minutes) {
  const std::vector<std::string> keys = {"a/+", "a/1", "a/2", "b/1", "b/2"};
  EXPECT_THAT(served(keys, {{"a", 7}, {"b", 9}}, 49 + five_minutes), ElementsAre("b/1", "a/1", "b/2", "a/2"));
  EXPECT_THAT(served(keys, {{"a", 7}, {"b", 9}}, 50 + five_minutes), ElementsAre("a/1", "b/1", "b/2", "a/2"));
}

TEST(Turns, do_not_count_consumed_grants) {
  KindDeclaration rate;
  rate.use_within = 5'000'000;
  EXPECT_THAT(served({"a/?", "a/1", "b/1"}, {{"a", 7}, {"b", 9}}, 100, rate), ElementsAre("a/1", "b/1"));
}

TEST(Turns, give_each_namespace_one_place_after_the_other) {
  EXPECT_THAT(served({"a/1", "a/2", "a/3", "b/1", "c/1", "b/2"}, {}),
              ElementsAre("a/1", "b/1", "c/1", "a/2", "b/2", "a/3"));
}

TEST(Turns, begin_with_the_namespace_that_was_served_the_longest_ago) {
  EXPECT_THAT(served({"a/1", "a/2", "b/1", "c/1"}, {{"a", 9}, {"b", 7}}), ElementsAre("c/1", "b/1", "a/1", "a/2"));
}

TEST(Turns, are_taken_within_a_priority) {
  EXPECT_THAT(served({"a/1", "a/2!", "a/3!", "b/1", "b/2!"}, {{"a", 9}}),
              ElementsAre("b/2!", "a/2!", "a/3!", "b/1", "a/1"));
}

TEST(Turns, are_remembered_for_the_namespaces_that_were_served_last) {
  Ledger ledger{.last_token = 200, .seen = "1", .pending = {}};
  for (std::int64_t token = 1; token <= 200; ++token)
    ledger.pending.push_back({"ns-" + std::to_string(token) + "/x", "uid", 1, token, "1"});
  note_turns(ledger, 50);
  EXPECT_EQ(ledger.served.size(), 100U);
  EXPECT_FALSE(ledger.served.contains("ns-100"));
  EXPECT_EQ(ledger.served["ns-200"], 200);
}

// One namespace has many waiting claims, and another has one that came later.
TEST(Turns, let_the_first_claim_of_a_namespace_pass_the_many_of_another) {
  for (const bool takes_turns : {false, true}) {
    auto widget = test::shared_widget("All");
    if (takes_turns) widget["spec"]["fairness"] = "Namespace";
    auto late = test::Ticket{.name = "late", .created_s = 2009}.object();
    late["metadata"]["namespace"] = "shared";
    std::vector<nlohmann::json> tickets = {late};
    for (int i = 1; i <= 5; ++i)
      tickets.push_back(test::asks_shared({.name = "t" + std::to_string(i), .created_s = 2000 + i}));
    test::SharedWorld world(widget, tickets);
    world.run(std::chrono::seconds{1});
    ASSERT_EQ(world.phase("t1"), "Granted");
    world.remove("t1");
    world.run(std::chrono::seconds{1});
    EXPECT_EQ(world.phase(takes_turns ? "late" : "t2"), "Granted");
    EXPECT_EQ(world.widget["status"]["ledger"].contains("served"), takes_turns);
  }
}

}  // namespace
}  // namespace konductor::engine

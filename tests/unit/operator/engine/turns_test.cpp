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

/// Claims by their keys, in the order of their age. A key can end with "!" for priority 1.
std::vector<std::string> served(const std::vector<std::string>& keys, const std::map<std::string, std::int64_t>& last) {
  std::deque<KnownClaim> known;
  ClaimIndex index;
  for (const auto& key : keys) {
    auto& claim = known.emplace_back().claim;
    claim.metadata.key = key;
    claim.metadata.name.ns = key.substr(0, key.find('/'));
    claim.spec.priority = key.ends_with('!') ? 1 : 0;
    claim.spec.requested_at = std::ssize(known);
    index.add(known.back());
  }
  std::vector<std::string> order;
  for (const auto* one : in_turn(index.all(), last)) order.push_back(one->claim.metadata.key);
  return order;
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

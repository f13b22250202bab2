#include "operator/primitives/due_queue.hpp"

#include "core/decision/claim_view.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace konductor::engine {
namespace {

using namespace core;
using namespace kube;

using std::chrono::seconds;

const kube::NamespacedName primitive{"ns", "w"};

MonoTime at(int second) {
  return MonoTime{seconds{second}};
}

struct DueQueueTest : testing::Test {
  DueQueueTest() {
    for (const char* name : {"a", "b", "c"}) {
      Claim claim;
      claim.metadata.name = {"ns", name};
      claim.metadata.key = std::string("ns/") + name;
      claim.metadata.uid = std::string("u-") + name;
      claim.spec.primitive = primitive;
      claim.metadata.rv = ++rv;
      claims.overlay(claim);
    }
    EXPECT_TRUE(queue.take_all(claims)) << "at first all are due";
  }

  KnownClaim& known(const char* name) { return *claims.known(std::string("ns/") + name); }
  std::string take(MonoTime now) {
    const auto* taken = queue.take_due(claims, now);
    return taken == nullptr ? "" : taken->claim.metadata.name.name;
  }

  ClaimView claims;
  DueQueue queue{primitive};
  std::uint64_t rv = 0;
};

TEST_F(DueQueueTest, gives_claims_when_they_are_due_the_earliest_first) {
  queue.add(known("a"), at(5));
  queue.add(known("b"), at(3));
  EXPECT_EQ(queue.next(), at(3));
  EXPECT_EQ(take(at(2)), "");
  EXPECT_EQ(take(at(9)), "b");
  EXPECT_EQ(take(at(9)), "a");
  EXPECT_EQ(take(at(9)), "");
}

TEST_F(DueQueueTest, keeps_the_earlier_deadline_of_a_claim) {
  queue.add(known("a"), at(5));
  queue.add(known("a"), at(7));
  queue.add(known("a"), at(3));
  EXPECT_EQ(take(at(3)), "a");
  queue.drop_stale(claims, at(9));
  EXPECT_FALSE(queue.is_due(at(9))) << "the later ones no longer count";
}

TEST_F(DueQueueTest, forgets_claims_that_are_gone) {
  queue.add(known("a"), at(5));
  queue.defer(known("b"), Priority::end);
  claims.tombstone("ns/a", "u-a");
  claims.tombstone("ns/b", "u-b");
  EXPECT_EQ(take(at(9)), "");
  EXPECT_EQ(queue.take_deferred(claims), nullptr);
  EXPECT_FALSE(queue.next_deferred());
}

TEST_F(DueQueueTest, gives_deferred_claims_first_that_free_something) {
  known("c").claim.status.phase = Phase::granted;
  queue.defer(known("a"), Priority::cleanup);
  queue.defer(known("b"), Priority::end);
  queue.defer(known("b"), Priority::end);
  queue.defer(known("c"), Priority::end);
  for (const char* name : {"c", "b"}) {
    EXPECT_EQ(queue.next_deferred(), Priority::end);
    EXPECT_EQ(queue.take_deferred(claims), &known(name));
  }
  EXPECT_EQ(queue.next_deferred(), Priority::cleanup);
  EXPECT_EQ(queue.take_deferred(claims), &known("a"));
  EXPECT_FALSE(queue.next_deferred());
}

TEST_F(DueQueueTest, holds_nothing_else_while_all_are_due) {
  queue.add(known("a"), at(5));
  queue.add_all();
  queue.add(known("b"), at(1));
  EXPECT_FALSE(queue.next());
  EXPECT_TRUE(queue.take_all(claims));
  EXPECT_FALSE(queue.take_all(claims));
  queue.add(known("a"), at(6));
  EXPECT_EQ(queue.next(), at(6)) << "its earlier deadline is forgotten";
}

}  // namespace
}  // namespace konductor::engine

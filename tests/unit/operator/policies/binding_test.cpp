#include "operator/policies/binding.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>

namespace konductor::engine {
namespace {

using namespace core;
using namespace kube;

using std::chrono::seconds;

constexpr MonoTime noon{seconds{100}};

TEST(Binding, is_to_this_uid_unless_the_claim_is_strictly_newer) {
  Claim made;
  made.metadata.created = 10;
  EXPECT_FALSE(belongs_to(made, "w", 10));
  EXPECT_FALSE(belongs_to(made, "w", 11));
  EXPECT_TRUE(belongs_to(made, "w", 9));
  made.status.bound_uid = "other";
  EXPECT_FALSE(belongs_to(made, "w", 9));
  made.status.bound_uid = "w";
  EXPECT_TRUE(belongs_to(made, "w", 11));
}

TEST(Binding, is_needed_before_the_first_grant_unless_the_claim_is_shown_to_be_newer) {
  const Ledger none{0, "50", {}};
  Claim made;
  made.metadata.created = 10;
  made.metadata.rv = 51;
  EXPECT_FALSE(needs_binding(made, "w", 9, none));
  EXPECT_TRUE(needs_binding(made, "w", 10, none));
  made.metadata.rv = 50;
  EXPECT_TRUE(needs_binding(made, "w", 9, none)) << "it was there before, whatever the clocks say";
  EXPECT_FALSE(needs_binding(made, "w", 9, Ledger{7, "50", {}}));
  made.status.bound_uid = "w";
  EXPECT_FALSE(needs_binding(made, "w", 9, none));
  made.status.bound_uid.clear();
  made.metadata.rv = 60;
  made.spec.renew_time = "2023-11-14T22:13:20.000000Z";
  EXPECT_TRUE(needs_binding(made, "w", 9, none)) << "written since it was created";
  made.spec.renew_time.clear();
  made.status.acknowledged = true;
  EXPECT_TRUE(needs_binding(made, "w", 9, none));
}

TEST(Binding, of_a_claim_that_was_created_after_the_primitive_is_not_needed_for_safety) {
  struct Case {
    std::uint64_t newer_than;
    const char* seen;
    bool is_newer;
  };
  for (const auto& [newer_than, seen, is_newer] : {Case{49, "50", false}, Case{50, "50", true}, Case{90, "50", true},
                                                   Case{0, "0", false}, Case{90, "", false}, Case{90, "x", false}}) {
    EXPECT_EQ(is_certainly_newer(newer_than, Ledger{0, seen, {}}), is_newer) << newer_than << " and " << seen;
  }
}

TEST(Binding, to_another_uid_is_replaced_only_after_a_get_has_found_the_primitive) {
  Claim claim;
  claim.metadata.rv = 50;
  EXPECT_TRUE(may_bind(claim, 0)) << "it has none";
  claim.status.bound_uid = "other";
  EXPECT_FALSE(may_bind(claim, 49));
  EXPECT_TRUE(may_bind(claim, 50));
}

TEST(Binding, is_awaited_without_end_before_the_first_grant) {
  const Ledger none{0, "50", {}};
  EXPECT_EQ(binding_deadline(none, false, noon), MonoTime::max());
  EXPECT_EQ(binding_deadline(none, true, noon), MonoTime::max());
}

TEST(Binding, is_awaited_for_a_limited_time_after_the_first_grant_unless_the_server_refuses) {
  const Ledger granted{7, "50", {}};
  const auto until = binding_deadline(granted, false, noon);
  EXPECT_GT(until, noon);
  EXPECT_LT(until, noon + seconds{60});
  EXPECT_LT(binding_deadline(granted, true, noon), noon);
}

TEST(Binding, may_be_needed_only_by_waiting_claims) {
  Primitive primitive;
  primitive.uid = "w";
  primitive.created = 10;
  Claim claim;
  claim.metadata.created = 11;
  EXPECT_TRUE(may_need_binding(claim, primitive)) << "nothing was granted yet";
  primitive.ledger = Ledger{7, "50", {}};
  EXPECT_FALSE(may_need_binding(claim, primitive)) << "it is newer";
  claim.metadata.created = 10;
  EXPECT_TRUE(may_need_binding(claim, primitive));
  claim.status.phase = Phase::granted;
  EXPECT_FALSE(may_need_binding(claim, primitive));
}

}  // namespace
}  // namespace konductor::engine

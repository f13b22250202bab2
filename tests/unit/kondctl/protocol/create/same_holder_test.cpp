#include "kondctl/protocol/create/same_holder.hpp"

#include "tests/unit/kondctl/protocol/claim_of_holder.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using core::Phase;

TEST(ClaimsShownWith, name_the_claims_of_a_shown_holder) {
  const std::vector<ClaimSnapshot> claims{
      claim("q-1", "ann@laptop", Phase::granted), claim("q-2", "bob@laptop", Phase::pending),
      claim("q-3", "bob@laptop", Phase::granted), claim("q-4", "ann@laptop", Phase::expired)};
  const std::string words = " is the holder of another claim: use ";
  EXPECT_EQ(describe_claims_of_holder(claims, "ann@laptop", "q-9"), "; \"ann@laptop\"" + words + "--claim q-1");
  EXPECT_EQ(describe_claims_of_holder(claims, "bob@laptop", "q-9"),
            "; \"bob@laptop\"" + words + "--claim q-2 or --claim q-3");
  EXPECT_EQ(describe_claims_of_holder(claims, "bob@laptop", "q-2"), "; \"bob@laptop\"" + words + "--claim q-3");
  EXPECT_EQ(describe_claims_of_holder(claims, "ann@laptop", "q-1"), "");
  EXPECT_EQ(describe_claims_of_holder(claims, "ann", "q-9"), "");
  EXPECT_EQ(describe_claims_of_holder({}, "ann@laptop", "q-9"), "");
}

}  // namespace
}  // namespace konductor::kondctl::test

// The guards keep the names that kondctl takes: both programs must mean the same ones.
#include "core/manifests/guards.hpp"
#include "kondctl/protocol/create/claim_name.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using testing::ContainsRegex;
using testing::Not;

const std::string uid = "0b6f7a4e-91c2-4d00-8000-00000000000f";

TEST(ReservedName, is_kept_by_the_guards_for_objects_of_every_length) {
  for (std::size_t length = 1; length <= 63; ++length) {
    const std::string usual = claim_name({uid, {"team", std::string(length, 'q')}, ""});
    EXPECT_THAT(reserved_claim_name(usual, uid), ContainsRegex(core::reserved_name));
    EXPECT_THAT(usual, Not(ContainsRegex(core::reserved_name))) << "releases without reserved names take it too";
  }
}

TEST(ReservedName, is_no_name_that_people_and_other_programs_choose) {
  for (const auto& name : std::vector<std::string>{"build." + uid, "build-" + uid, uid, "api-quota-5f0c2a91"})
    EXPECT_THAT(name, Not(ContainsRegex(core::reserved_name)));
}

}  // namespace
}  // namespace konductor::kondctl::test

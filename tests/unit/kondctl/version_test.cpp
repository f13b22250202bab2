#include "kondctl/verbs/version.hpp"

#include "kube/client/election_record.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <string>

namespace konductor::kondctl {
namespace {

using kube::leader_version;
using nlohmann::json;

json lock_of(const std::string& holder, const json& annotations) {
  return {{"metadata", {{"annotations", annotations}}}, {"spec", {{"holderIdentity", holder}}}};
}

TEST(Version, is_told_by_the_lock_of_the_operator_that_leads) {
  const json signed_by_a = {{"sync.konductor.io/leader", "a/b/1.2.3"}};
  EXPECT_EQ(leader_version(lock_of("a/b", signed_by_a)), "1.2.3");
  EXPECT_EQ(leader_version(lock_of("a", {{"sync.konductor.io/leader", "b/1.2.3"}})), "") << "a is too old to sign";
  EXPECT_EQ(leader_version(lock_of("", signed_by_a)), "") << "nobody leads";
  EXPECT_EQ(leader_version(lock_of("a/b", nullptr)), "");
  EXPECT_EQ(leader_version(json::object()), "");
}

TEST(Version, is_far_from_another_if_more_than_one_minor_version_is_between_them) {
  struct Case {
    const char* one;
    const char* other;
    bool far;
  };
  for (const Case& one : {Case{"0.1.0", "0.1.9", false}, Case{"0.2.0", "0.1.0", false}, Case{"0.3.0", "0.1.0", true},
                          Case{"0.9.0", "0.11.0-rc.1", true}, Case{"1.0.0", "0.1.0", true}, Case{"0.1.0", "", false},
                          Case{"0.1.0", "unknown", false}}) {
    EXPECT_EQ(are_far_apart(one.one, one.other), one.far) << one.one << " and " << one.other;
    EXPECT_EQ(are_far_apart(one.other, one.one), one.far) << one.other << " and " << one.one;
  }
}

}  // namespace
}  // namespace konductor::kondctl

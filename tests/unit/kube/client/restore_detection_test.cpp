#include "kube/client/restore_detection.hpp"

#include <gtest/gtest.h>

#include <string>
#include <tuple>
#include <utility>

namespace konductor::kube {
namespace {

Restore after_lists(ListVersions& versions, const std::string& version, int times = 1) {
  for (int i = 0; i < times; ++i)
    versions.observe(Response{200, R"({"metadata":{"resourceVersion":")" + version + R"("}})", 0, {}});
  return versions.restore();
}

TEST(LeaseVersions, compares_numbers_of_any_length) {
  for (const auto& [first, second, expected] :
       {std::tuple{"1000", "999", Restore::suspected},
        {"999", "1000", Restore::none},
        {"7", "7", Restore::none},
        {"1752013134641247019", "1752013134641247018", Restore::suspected},
        {"100000000000000000000000001", "100000000000000000000000000", Restore::suspected},
        {"b7", "a9", Restore::none}}) {
    LeaseVersions versions(false);
    versions.observe(first, false);
    versions.observe(second, false);
    EXPECT_EQ(versions.restore(), expected) << first << " " << second;
  }
}

TEST(LeaseVersions, accepts_only_the_documented_bump) {
  for (const auto& [annotated, expected] : {std::pair{"4000", Restore::proven},
                                            {"90000", Restore::proven},
                                            {"1000004000", Restore::none},
                                            {"60000005000", Restore::proven}}) {
    LeaseVersions versions(true);
    versions.observe("5000", false);
    versions.observe(annotated, true);
    EXPECT_EQ(versions.restore(), expected) << annotated;
  }
}

TEST(ListVersions, takes_a_short_lag_for_no_restore) {
  ListVersions versions;
  for (int lags = 0; lags < 3; ++lags) {
    EXPECT_EQ(after_lists(versions, "1000"), Restore::none);
    EXPECT_EQ(after_lists(versions, "999", 5), Restore::suspected);
  }
}

TEST(ListVersions, keeps_a_restore_in_mind_when_the_versions_catch_up) {
  ListVersions versions;
  after_lists(versions, "1000");
  EXPECT_EQ(after_lists(versions, "999", 6), Restore::proven);
  EXPECT_EQ(after_lists(versions, "2000"), Restore::proven);
}

TEST(ListVersions, pauses_from_a_lost_connection_until_the_next_list) {
  ListVersions versions;
  after_lists(versions, "1000");
  versions.observe(Response{429, "", 1, {}});
  EXPECT_EQ(versions.restore(), Restore::none);
  for (int i = 0; i < 100; ++i) versions.observe(std::unexpected(Error{Errc::unavailable, "connection refused"}));
  versions.observe(Response{403, "", 0, {}});
  EXPECT_EQ(after_lists(versions, ""), Restore::suspected);
  EXPECT_EQ(after_lists(versions, "1000"), Restore::none);
}

}  // namespace
}  // namespace konductor::kube

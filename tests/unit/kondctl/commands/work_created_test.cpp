#include "kondctl/commands/work_created.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <utility>

namespace konductor::kondctl {
namespace {

TEST(WorkCreated, has_the_forms_of_git_and_of_ci_systems) {
  const auto in_utc = [](const char* typed) { return kube::to_rfc3339_micro(parse_work_created(typed).value()); };
  for (const char* typed : {"2024-01-15T10:30:00Z", "2024-01-15T12:30:00+02:00", "2024-01-15 05:00:00 -0530",
                            "2024-01-15 11:30:00+01", " 2024-01-15t10:30:00z\r\n", "2024-01-15 10:30:00 UTC",
                            "2024-01-15 10:30:00 +0000 UTC", "1705314600", "@1705314600"})
    EXPECT_EQ(in_utc(typed), "2024-01-15T10:30:00.000000Z") << typed;
  for (const char* typed : {"2024-01-15T10:30:00.25Z", "1705314600250", "1705314600.250000999"})
    EXPECT_EQ(in_utc(typed), "2024-01-15T10:30:00.250000Z") << typed;
}

TEST(WorkCreated, says_why_a_text_is_refused) {
  using Case = std::pair<const char*, const char*>;
  for (const auto& [typed, why] :
       {Case{" ", "is empty"}, Case{"2024-01-15 10:30:00", "has no time zone"},
        Case{"0001-01-01T00:00:00Z", "1970: is its"}, Case{"2024-02-30T10:30:00Z", "is no time"},
        Case{"2024-01-15", "is no time"}, Case{"4711", "is no time"}, Case{"-705314600", "is no time"},
        Case{"2024-01-15 10:30:00 CET", "is no time"}, Case{"$CI_COMMIT_TIMESTAMP", "is no time"}}) {
    const auto time = parse_work_created(typed);
    ASSERT_FALSE(time.has_value()) << typed;
    EXPECT_THAT(time.error().detail, testing::HasSubstr(why));
  }
}

TEST(WorkCreated, needs_an_identity_and_may_be_a_minute_ahead) {
  core::KindDeclaration ordering;
  ordering.orders_work = true;
  ordering.identity_field = "branch";
  ActionOptions dated;
  dated.kind = &ordering;
  dated.claim.work_created = kube::WallTime{std::chrono::seconds{100}};
  const auto check_at = [&dated](int second) {
    const std::array<const ActionOptions*, 1> all{&dated};
    return check_work_created(all, kube::WallTime{std::chrono::seconds{second}});
  };
  EXPECT_THAT(check_at(200).error().detail, testing::HasSubstr("give the branch"));
  dated.claim.identity = "main";
  EXPECT_TRUE(check_at(40).has_value());
  EXPECT_THAT(check_at(39).error().detail, testing::HasSubstr("in the future"));
}

}  // namespace
}  // namespace konductor::kondctl

#include "jobs/program/type_setup.hpp"
#include "jobs/workloads/workload_table.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace konductor::jobs {
namespace {

std::string logged_failure(const jobs::WorkloadType& type, Errc code) {
  kube::ViewEvent failure;
  failure.kind = kube::ViewEvent::Kind::failed;
  failure.message = "as it came";
  failure.code = code;
  const auto shown = with_advice(failure, type);
  return shown ? shown->message : "nothing";
}

TEST(Workloads, that_are_missing_or_forbidden_get_advice_in_the_log) {
  const auto& job = jobs::default_types().front();
  const auto& always_on = jobs::default_types().back();
  const auto& chosen = jobs::built_in_types().back();
  EXPECT_EQ(logged_failure(always_on, Errc::not_installed), "nothing");
  EXPECT_THAT(logged_failure(always_on, Errc::forbidden), testing::HasSubstr("may not read it"));
  EXPECT_THAT(logged_failure(chosen, Errc::not_installed),
              testing::StartsWith(chosen.full_kind() + " is turned on, but not installed"));
  EXPECT_THAT(logged_failure(chosen, Errc::forbidden), testing::HasSubstr("may not read it"));
  EXPECT_EQ(logged_failure(chosen, Errc::unavailable), "as it came");
  EXPECT_EQ(logged_failure(job, Errc::forbidden), "as it came") << "nothing goes on without Jobs";
}

}  // namespace
}  // namespace konductor::jobs

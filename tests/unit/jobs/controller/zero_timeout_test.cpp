// A Job with `timeout: 0s` starts now or fails.
#include "tests/unit/jobs/job_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <chrono>

namespace konductor::test {
namespace {

using namespace std::chrono_literals;

nlohmann::json impatient_job(const char* timeout = "0s") {
  return JobObject{.created_s = 3000, .annotations = {{jobs::timeout_annotation, timeout}}}.object();
}

bool fails(JobBench& bench) {
  return std::ranges::any_of(bench.work(), [](const auto& out) { return body(out).dump().contains("WaitTimedOut"); });
}

TEST(ZeroTimeout, asks_with_a_claim_that_does_not_wait) {
  for (const auto& [timeout, waits] : {std::pair{"0s", false}, {"0", false}, {"1s", true}}) {
    JobBench bench;
    bench.start({impatient_job(timeout)});
    EXPECT_EQ(body(bench.only())["spec"].value("wait", true), waits) << timeout;
  }
}

TEST(ZeroTimeout, fails_soon_after_an_answer_and_late_without_one) {
  const std::vector<std::pair<const char*, kube::Duration>> cases = {{"Denied", 1s}, {"Pending", 1s}, {"", 60s}};
  for (const auto& [phase, time] : cases) {
    JobBench bench;
    bench.start({impatient_job()}, {KeptTicket{.phase = phase}.object()});
    EXPECT_FALSE(fails(bench)) << phase;
    bench.pass(time);
    EXPECT_TRUE(fails(bench)) << phase;
  }
}

}  // namespace
}  // namespace konductor::test

// Which Jobs belong to this run of a pipeline. The Gates are created at 22:13:20.
#include "gate/runs.hpp"

#include "world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::gate_test {
namespace {

using nlohmann::json;
using testing::HasSubstr;

/// A Job that was created at this time of the Gate's day, and has ended in the same minute. `end` may be empty.
json run_at(const std::string& time, const std::string& end) {
  const std::string stamp = "2023-11-14T" + time + ":00Z";
  json job = {{"metadata", {{"name", "load-" + time}, {"creationTimestamp", stamp}}}};
  if (!end.empty()) job["status"]["conditions"] = {{{"type", end}, {"status", "True"}, {"lastTransitionTime", stamp}}};
  return job;
}

Shown judged(const json& condition, const std::vector<Object>& jobs, const json& more_spec = json::object()) {
  World world = waiting_for(condition, more_spec);
  if (!jobs.empty()) world.objects = {{"jobs/load", jobs}, {"jobs/CronJob/load", jobs}};
  return decide(world);
}

TEST(GateRuns, read_times_with_any_zone) {
  for (const char* text :
       {"2023-11-14T22:13:20Z", "2023-11-14t22:13:20.999z", "2023-11-15T03:43:20+05:30", "2023-11-14T14:13:20-08:00"})
    EXPECT_EQ(gate::parse_time(text), start) << text;
  for (const char* text : {"", "2023-11-14", "2023-11-14T22:13:20", "2023-02-30T22:13:20Z", "2023-11-14T22:13:20Zx",
                           "2023-11-14T99:99:99Z", "2023-11-14T22:13:20+99:99"})
    EXPECT_EQ(gate::parse_time(text), std::nullopt) << text;
}

TEST(GateRuns, are_judged_by_the_newest_job_of_a_cron_job) {
  json late = run_at("22:00", "Complete");
  late["metadata"]["annotations"]["batch.kubernetes.io/cronjob-scheduled-timestamp"] = "2023-11-14T20:00:00Z";
  const std::vector<std::pair<std::vector<Object>, const char*>> cases = {
      {{}, "Waiting"},
      {{whole(run_at("20:13", "Complete"))}, "Waiting"},
      {{whole(run_at("20:13", "Failed"))}, "Waiting"},
      {{whole(late)}, "Waiting"},
      {{whole(run_at("20:14", "Complete"))}, "Open"},
      {{whole(run_at("23:00", "Complete"))}, "Open"},
      {{whole(run_at("22:00", "")), whole(run_at("21:00", "Complete"))}, "Waiting"},
      {{whole(run_at("21:00", "Complete")), whole(run_at("22:00", "Failed"))}, "Failed"},
      {{whole(run_at("22:05", "Complete")), whole(run_at("22:00", "Failed"))}, "Open"},
      {{whole(run_at("22:00", "Complete"), KONDUCTOR_DELETED)}, "Open"},
      {{whole(run_at("22:00", ""), KONDUCTOR_DELETED), whole(run_at("21:00", "Complete"))}, "Open"}};
  for (const json& condition : {json("cronjob/load@2h"), json{{"cronJob", "load"}, {"within", "2h"}}})
    for (std::size_t i = 0; i < cases.size(); ++i)
      EXPECT_EQ(judged(condition, cases[i].first).phase(), cases[i].second) << condition << " case " << i;
  EXPECT_THAT(judged("cj/load@1d", {}).message(), HasSubstr("since 2023-11-13T22:13:20Z"));
  EXPECT_EQ(judged("cj/load@2h", {}).message(), "there is no Job of CronJob load since 2023-11-14T20:13:20Z");
  EXPECT_EQ(judged("cronjob/load@2h=Finished", {whole(run_at("22:00", "Failed"))}).phase(), "Open");
}

TEST(GateRuns, count_back_from_since_and_not_from_the_creation) {
  const std::vector jobs = {whole(run_at("02:00", "Complete"))};
  EXPECT_EQ(judged("job/load@2h", jobs).phase(), "Waiting");
  EXPECT_THAT(judged("job/load@2h", jobs).message(), HasSubstr("is too old, so there is no Job load since"));
  EXPECT_EQ(judged("job/load@2h", jobs, {{"since", "2023-11-14T03:00:00Z"}}).phase(), "Open");
}

TEST(GateRuns, leave_out_a_job_that_was_already_being_deleted) {
  json job = run_at("22:00", "Complete");
  job["metadata"]["deletionTimestamp"] = "2023-11-14T22:13:20Z";
  const Shown shown = judged("job/load", {whole(job)});
  EXPECT_EQ(shown.phase(), "Waiting");
  EXPECT_EQ(shown.conditions.at("Missing")["status"], true);
  job["metadata"]["deletionTimestamp"] = "2023-11-14T22:13:21Z";
  EXPECT_EQ(judged("job/load", {whole(job)}).phase(), "Open");
}

TEST(GateRuns, suggest_a_duration_if_the_job_ended_long_ago) {
  const Shown shown = judged("job/load", {whole(run_at("21:00", "Complete"))});
  EXPECT_EQ(shown.phase(), "Open");
  EXPECT_THAT(shown.conditions.at("Outdated")["message"].get<std::string>(), HasSubstr("write job/load@1h"));
  EXPECT_THAT(shown.events, testing::Contains("JobEndedLongAgo"));
  EXPECT_EQ(judged("job/load", {whole(run_at("21:30", "Complete"))}).conditions.at("Outdated")["status"], false);
  EXPECT_EQ(judged("job/load@3h", {whole(run_at("21:00", "Complete"))}).conditions.at("Outdated")["status"], false);
}

TEST(GateRuns, say_that_a_remembered_job_is_replaced_until_a_reset_if_latch_is_written) {
  World world = waiting_for("job/load", {{"latch", true}});
  world.objects["jobs/load"] = {whole(run_at("22:00", "Complete"))};
  EXPECT_EQ(decide(world).phase(), "Open");
  world.objects["jobs/load"] = {whole(run_at("23:00", ""))};
  const Shown replaced = decide(world);
  EXPECT_EQ(replaced.phase(), "Open");
  EXPECT_THAT(replaced.message(), HasSubstr("kondctl gate reset g"));
  EXPECT_THAT(replaced.events, testing::Contains("JobReplaced"));
  world.spec["since"] = "2023-11-14T23:00:10.000000Z";
  ++world.generation;
  const Shown reset = decide(world);
  EXPECT_EQ(reset.phase(), "Waiting");
  EXPECT_EQ(reset.conditions.at("Outdated")["status"], false);
}

TEST(GateRuns, end_for_the_gate_of_one_job_with_its_verdict) {
  World world = waiting_for("job/load", {{"workload", "job/report"}});
  world.objects["jobs/load"] = {whole(run_at("22:00", "Complete"))};
  decide(world);
  EXPECT_THAT(decide(world).needs, testing::IsEmpty());
}

TEST(GateRuns, wait_briefly_for_a_newer_job_if_the_gate_is_for_one_job) {
  const json spec = {{"workload", "job/report"}, {"since", "2023-11-14T22:13:20Z"}};
  for (const auto& [end, phase] : {std::pair("Complete", "Open"), std::pair("Failed", "Failed")}) {
    World world = waiting_for("job/load@2h", spec);
    world.now = start + second;
    world.objects["jobs/load"] = {whole(run_at("22:00", end))};
    EXPECT_THAT(decide(world).message(), HasSubstr("waiting briefly for a newer Job")) << end;
    World replaced = world;
    replaced.objects["jobs/load"] = {whole(run_at("22:14", ""))};
    world.now = replaced.now = start + 10 * second;
    EXPECT_EQ(decide(world).phase(), phase);
    EXPECT_EQ(decide(replaced).phase(), "Waiting") << end;
  }
  World in_order = waiting_for("job/load@2h", spec);
  in_order.now = start + second;
  in_order.objects["jobs/load"] = {whole(run_at("22:14", "Complete"))};
  EXPECT_EQ(decide(in_order).phase(), "Open") << "a Job that ends during the wait counts at once";
}

TEST(GateRuns, count_the_next_attempt_after_a_failure_only_for_a_pod) {
  for (const auto& [workload, phase] : {std::pair("pod/web-1", "Open"), std::pair("job/report", "Failed")}) {
    World world = waiting_for("job/load", {{"workload", workload}});
    world.now = start + 60 * second;
    world.objects["jobs/load"] = {whole(run_at("22:00", "Failed"))};
    EXPECT_EQ(decide(world).phase(), "Failed") << workload;
    world.objects["jobs/load"] = {whole(run_at("22:14", "Complete"))};
    EXPECT_EQ(decide(world).phase(), phase) << workload;
  }
}

TEST(GateRuns, say_what_is_wrong_with_a_duration) {
  const std::vector<std::pair<const char*, const char*>> cases = {
      {"cronjob/load", "write cronjob/NAME@2h"},     {"cronjob/load=Complete", "write cronjob/NAME@2h"},
      {"cronjob/load@", "after @ write a duration"}, {"job/load@1w", "2h or 1d"},
      {"job/load@0s", "after @ write a duration"},   {"deployment/db@2h", "only a Job or a CronJob"},
      {"job/load@2h=Deleted", "leave out @2h"}};
  for (const auto& [text, words] : cases) EXPECT_THAT(judged(text, {}).message(), HasSubstr(words)) << text;
}

}  // namespace
}  // namespace konductor::gate_test

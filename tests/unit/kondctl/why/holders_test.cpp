// What `why` says about the Jobs that hold a primitive or should, and about their CronJobs.
#include "graph_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace konductor::kondctl::test {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

/// holder/next waits for widget db, which job/holder holds.
struct HoldingJob : testing::Test {
  GraphWorld world;
  json& widget = world.widget("db", 1);
  json& claim = world.holds("job/holder", "db");
  json& job = world.job("holder");
  json& waiter = world.waits("next", "db");
};

json& of_cronjob(json& job) {
  job["metadata"]["ownerReferences"] = {
      {{"apiVersion", "batch/v1"}, {"kind", "CronJob"}, {"name", "nightly"}, {"uid", "u"}, {"controller", true}}};
  return job;
}

json condition(const char* type) {
  return {{{"type", type}, {"status", "True"}}};
}

TEST_F(HoldingJob, that_has_finished_is_not_called_in_use) {
  const auto is_finished = AllOf(HasSubstr("The work of job/holder has ended"), Not(HasSubstr("is in use")),
                                 Not(HasSubstr("delete")), Not(HasSubstr("raise")));
  for (const char* type : {"Complete", "Failed"}) {
    job["status"]["conditions"] = condition(type);
    EXPECT_THAT(world.why("holder/next"), is_finished) << type;
  }
  job.erase("status");
  EXPECT_THAT(world.reasons("holder/next"), ElementsAre("InUse"));
  claim["spec"]["outcome"] = "Failed";
  EXPECT_THAT(world.why("holder/next"), is_finished);
  widget["spec"]["size"] = 2;
  world.holds("pod/other", "db")["status"]["grantedAt"] = "2024-01-15T10:28:00Z";
  world.pod("other");
  EXPECT_THAT(world.why("holder/next"),
              AllOf(HasSubstr("(2 of 2), and pod/other has held it for 2m"), HasSubstr("work of job/holder has ended"),
                    HasSubstr("delete pod other"), Not(HasSubstr("delete job"))));
}

TEST_F(HoldingJob, in_its_back_off_is_a_cause) {
  job["spec"]["backoffLimit"] = 6;
  job["status"] = {{"failed", 3}};
  for (const char* asked : {"holder/next", ""})
    EXPECT_THAT(world.why(asked),
                HasSubstr("job/holder is in its back-off: 3 of its Pods have failed, and no Pod runs. "
                          "Its backoffLimit is 6."));
  EXPECT_THAT(world.why("holder/next"),
              AllOf(HasSubstr("kubectl logs job/holder"), HasSubstr("kubectl delete job holder")));
  for (const char* count : {"active", "terminating", "succeeded"}) {
    job["status"] = {{"failed", 3}, {count, 1}};
    EXPECT_THAT(world.reasons("holder/next"), ElementsAre("InUse")) << count;
  }
}

TEST_F(HoldingJob, with_parallel_pods_under_one_unit_gets_a_remark) {
  job["spec"].update({{"parallelism", 5}, {"completions", 20}});
  EXPECT_THAT(world.reasons("holder/next"), ElementsAre("InUse", "PodsShareUnit"));
  EXPECT_THAT(world.why("job/holder"), AllOf(HasSubstr("one unit for all parallel Pods of job/holder (5 Pods)"),
                                             HasSubstr("sync.konductor.io/size: pods")));
  claim["spec"]["size"] = 5;
  EXPECT_THAT(world.reasons("job/holder"), IsEmpty());
}

TEST_F(HoldingJob, is_beside_one_that_got_its_label_after_its_start) {
  json& late = world.job("late");
  late["metadata"]["labels"]["sync.konductor.io/widget"] = "db";
  for (const char* asked : {"holder/next", "widget/db", "job/late", ""})
    EXPECT_THAT(world.why(asked), HasSubstr("job/late is running without a claim on widget db, so the limit does not "
                                            "count it. It got its label after it had started"));
  EXPECT_THAT(world.why(""), HasSubstr("1 root cause\n"));
  of_cronjob(late);
  EXPECT_THAT(world.why("widget/db"), HasSubstr("kubectl edit cronjob nightly -n team"));
}

TEST_F(HoldingJob, that_insists_on_its_lock_is_explained) {
  job["spec"]["suspend"] = true;
  job["metadata"]["labels"]["sync.konductor.io/wait"] = "true";
  job["metadata"]["annotations"] = {{"sync.konductor.io/for", "widget/db, widget/gpu"},
                                    {"sync.konductor.io/gave-back", "2"}};
  world.widget("gpu", 1);
  world.holds("ann", "gpu");
  world.waits("job/holder", "gpu");
  EXPECT_THAT(world.reasons("holder/next"), ElementsAre("InUse"));
  job["metadata"]["annotations"]["sync.konductor.io/gave-back"] = "3";
  EXPECT_THAT(world.why("holder/next"),
              HasSubstr("job/holder has not started, but keeps widget db while it waits for widget gpu."));
}

TEST_F(HoldingJob, is_enough_to_end_if_it_holds_all_that_a_waiter_needs) {
  world.widget("gpu", 1);
  json& other = world.holds("job/holder", "gpu");
  world.job("both", "widget/db, widget/gpu");
  waiter["status"]["phase"] = "Expired";
  world.waits("job/both", "db");
  EXPECT_THAT(world.why("job/both"),
              AllOf(HasSubstr("delete job holder"), Not(HasSubstr("not enough")), Not(HasSubstr("--replicas"))));
  other["metadata"].erase("labels");
  EXPECT_THAT(world.why("job/both"), AllOf(HasSubstr("not enough to make room here"), Not(HasSubstr("delete"))));
  other["spec"]["outcome"] = "Failed";
  EXPECT_THAT(world.why("job/both"), AllOf(HasSubstr("--replicas"), Not(HasSubstr("not enough"))));
}

TEST(CronJob, is_named_in_the_fix_for_its_job) {
  GraphWorld world;
  of_cronjob(world.job("nightly-1", "widget/gone"));
  for (const char* asked : {"job/nightly-1", "cronjob/nightly", ""})
    EXPECT_THAT(world.why(asked),
                HasSubstr("kubectl edit job nightly-1 -n team\n  For later runs, make the same change in the "
                          "jobTemplate of cronjob/nightly: kubectl edit cronjob nightly -n team\n"));
}

TEST(CronJob, shows_its_running_job_or_else_its_newest) {
  GraphWorld world;
  json& cronjob = world.cronjob("nightly");
  EXPECT_THAT(world.why("cronjob/nighty"), HasSubstr("there is no cronjob"));
  EXPECT_EQ(world.why("cronjob/nightly"), "cronjob/nightly has the schedule \"0 * * * *\", and no Job\n");
  of_cronjob(world.job("nightly-2"))["status"]["conditions"] = condition("Failed");
  json& older = of_cronjob(world.job("nightly-9"));
  older["metadata"]["creationTimestamp"] = "2024-01-15T09:00:00Z";
  older["status"]["conditions"] = condition("Complete");
  EXPECT_THAT(world.why("cj/nightly"),
              AllOf(HasSubstr("└─ job/nightly-2 has failed"), Not(HasSubstr("nightly-9")), Not(HasSubstr("It stops"))));
  of_cronjob(world.job("nightly-3"));
  world.widget("db", 1);
  world.holds("job/nightly-3", "db");
  EXPECT_THAT(world.why("cronjob/nightly"),
              AllOf(HasSubstr("└─ job/nightly-3 is running, and holds widget db"), Not(HasSubstr("nightly-2"))));
  cronjob["spec"]["suspend"] = true;
  EXPECT_THAT(world.reasons("cronjob/nightly"), ElementsAre("Suspended"));
}

}  // namespace
}  // namespace konductor::kondctl::test

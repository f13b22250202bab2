// Pauses, holders that fail, and work that is refused.
#include "graph_world.hpp"
#include "kondctl/why/views/top_frame.hpp"
#include "kondctl/why/views/waiting_list.hpp"
#include "tests/unit/kondctl/table_time.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace konductor::kondctl::test {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

void pause_by_hand(json& widget) {
  widget["spec"]["pause"] = {{"since", "2024-01-15T10:00:00Z"}, {"note", "upgrade\x1b"}};
}

void count_failures(json& widget, const std::vector<std::string>& holders) {
  json& failures = widget["status"]["failures"];
  failures["count"] = holders.size();
  for (const std::string& holder : holders) failures["holders"].push_back({{"name", "team/t"}, {"holder", holder}});
  widget["status"]["conditions"].push_back({{"type", "HoldersFailing"}, {"status", "True"}});
}

/// A Pod whose `kondctl widget run db` has exited, and waits for its restart.
json& exited_pod(GraphWorld& world, const std::string& name, int code, int restarts = 0) {
  json& pod = world.pod(name);
  pod["spec"]["containers"] = {{{"name", "c"}, {"command", {"kondctl", "widget", "run", "db", "--", "work"}}}};
  pod["status"]["containerStatuses"] = {
      {{"name", "c"},
       {"restartCount", restarts},
       {"state", {{"waiting", {{"reason", "CrashLoopBackOff"}}}}},
       {"lastState", {{"terminated", {{"exitCode", code}, {"finishedAt", "2024-01-15T10:20:00Z"}}}}}}};
  return pod;
}

TEST(Pause, is_the_cause_of_each_wait_in_each_view) {
  GraphWorld world;
  pause_by_hand(world.widget("db", 2));
  world.waits("ann", "db");
  world.waits("bob", "db");
  const std::string since = "paused by a user since 2024-01-15T10:00:00Z: upgrade";
  const std::string resume = "kondctl widget proceed db -n team";
  EXPECT_THAT(world.reasons("holder/bob"), ElementsAre("PausedByUser"));
  for (const char* asked : {"holder/bob", "widget/db", ""})
    EXPECT_THAT(world.why(asked), AllOf(HasSubstr(since), HasSubstr(resume), Not(HasSubstr("\x1b")),
                                        Not(HasSubstr("priority")), Not(HasSubstr("limit"))));
  const Graph graph = world.graph();
  EXPECT_THAT(as_table(find_waiting(graph, {}), graph, now), HasSubstr("2 of 2   12m   " + since));
  EXPECT_THAT(top_frame({graph, std::nullopt, now}, {}, std::nullopt, false),
              AllOf(Contains(AllOf(HasSubstr("! widget db"), HasSubstr(resume))),
                    Contains("widget db: 0 of 2 in use, PausedByUser")));
}

TEST(Pause, is_shown_beside_another_problem_and_for_a_lock_that_is_requested_later) {
  GraphWorld world;
  json& widget = world.widget("db", 1);
  pause_by_hand(widget);
  widget["status"]["conditions"] = {{{"type", "HolderUnreachable"}, {"status", "True"}}};
  world.widget("a", 1);
  world.holds("ann", "a");
  world.job("both", "widget/a, widget/db");
  world.waits("job/both", "a");
  EXPECT_THAT(world.reasons("job/both"), ElementsAre("HolderUnreachable", "PausedByUser"));
}

TEST(Pause, of_a_hidden_primitive_is_read_from_the_claim) {
  GraphWorld world;
  world.forbid("widgets");
  world.waits("ann", "db")["status"]["conditions"][0].update({{"reason", "PausedByUser"}, {"message", "paused now"}});
  EXPECT_THAT(world.reasons("holder/ann"), ElementsAre("PausedByUser", "Hidden"));
  EXPECT_THAT(world.why("holder/ann"), AllOf(HasSubstr("Ask the owner of widget db"), Not(HasSubstr("last known"))));
}

TEST(Pause, after_failures_is_one_cause_that_names_them_until_it_is_resumed) {
  GraphWorld world;
  json& widget = world.widget("db", 1);
  count_failures(widget, {"job/a", "job/b"});
  widget["spec"]["pauseAfterFailures"] = 2;
  widget["status"]["failures"]["pausedSince"] = "2024-01-15T10:00:00Z";
  world.job("b")["status"]["conditions"] = {{{"type", "Failed"}, {"status", "True"}}};
  world.waits("next", "db");
  EXPECT_THAT(world.reasons("holder/next"), ElementsAre("PausedAfterFailures"));
  const char* pause = "is paused since 2024-01-15T10:00:00Z, because 2 holders have failed: job/a, job/b.";
  EXPECT_THAT(world.why(""), AllOf(HasSubstr("1 root cause\n"), HasSubstr(pause), HasSubstr("kubectl logs job/b "),
                                   HasSubstr("widget proceed db")));
  widget["metadata"]["annotations"]["sync.konductor.io/resumed"] = "now";
  EXPECT_THAT(world.reasons("holder/next"), Not(Contains("PausedAfterFailures")));
}

TEST(FailingHolders, are_reported_beside_the_queue_and_for_the_owner_of_a_pod) {
  GraphWorld world;
  json& widget = world.widget("db", 1);
  world.holds("ann", "db");
  world.waits("next", "db");
  exited_pod(world, "web-0", 1)["metadata"]["ownerReferences"] = {
      {{"apiVersion", "apps/v1"}, {"kind", "StatefulSet"}, {"name", "web"}, {"uid", "u"}, {"controller", true}}};
  world.job("unrelated");
  count_failures(widget, {"x", "y", "z"});
  EXPECT_THAT(world.reasons("holder/next"), ElementsAre("HoldersFailing", "InUse"));
  for (const char* asked : {"statefulset/web", "widget/db", ""})
    EXPECT_THAT(world.why(asked), AllOf(HasSubstr("At widget db, the last 3 holders have failed: x, y, z."),
                                        HasSubstr("kondctl widget halt db -n team")));
  EXPECT_THAT(world.reasons("job/unrelated"), IsEmpty());
  widget["status"]["conditions"][0]["status"] = "False";
  EXPECT_THAT(world.reasons("holder/next"), ElementsAre("InUse"));
}

TEST(RefusedWork, is_named_if_it_was_refused_more_than_once_and_lately) {
  const auto timed_out = [](GraphWorld& world, const char* time) {
    world.job("late", "widget/db")["status"]["conditions"] = {
        {{"type", "FailureTarget"}, {"status", "True"}, {"reason", "WaitTimedOut"}},
        {{"type", "Failed"}, {"status", "True"}, {"lastTransitionTime", time}}};
  };
  struct Case {
    int code, restarts;
    const char* job_failed_at;
    bool denied;
    std::string named;
  };
  for (const Case& one : {Case{3, 0, nullptr, false, ""}, Case{3, 2, nullptr, false, "pod/p (exit code 3)."},
                          Case{1, 2, nullptr, true, ""}, Case{3, 0, "2024-01-15T08:00:00Z", false, ""},
                          Case{3, 0, "2024-01-15T10:25:00Z", false, "job/late (WaitTimedOut) and pod/p (exit code 3)."},
                          Case{3, 0, nullptr, true, "pod/p (exit code 3) and ticket/t00002 (Waiting)."}}) {
    GraphWorld world;
    world.widget("db", 1);
    exited_pod(world, "p", one.code, one.restarts);
    if (one.job_failed_at != nullptr) timed_out(world, one.job_failed_at);
    if (one.denied) world.waits("ann", "db")["status"]["phase"] = "Denied";
    for (const char* asked : {"widget/db", "pod/p", ""})
      EXPECT_EQ(world.why(asked).contains("repeatedly given up at widget db: " + one.named), !one.named.empty())
          << world.why(asked);
  }
}

}  // namespace
}  // namespace konductor::kondctl::test

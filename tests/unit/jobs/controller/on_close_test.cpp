// Jobs that are stopped when their door closes.
#include "jobs/claims/on_close.hpp"

#include "core/model/work_result.hpp"
#include "jobs/claims/used_timeout.hpp"
#include "jobs/controller/workload_patches.hpp"
#include "tests/unit/jobs/door_bench.hpp"
#include "tests/unit/jobs/pod_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace konductor::test::closing {
namespace {

using namespace std::chrono_literals;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

constexpr kube::WallTime beginning{3000s};  // of the bench

JobObject waiting_job(const std::string& list, const Annotations& more = {}) {
  JobObject job = job_for(list);
  job.annotations.emplace_back(jobs::on_close_annotation, "stop");
  job.annotations.append_range(more);
  return job;
}

JobObject running_job(const std::string& list, const Annotations& more = {}) {
  JobObject job = waiting_job(list, more);
  job.suspended = false;
  job.annotations.emplace_back(jobs::started_annotation, "t1");
  return job;
}

/// `until` counts from the beginning of the bench.
json door_until(const std::string& phase, std::optional<kube::Duration> until, const std::string& name = "d") {
  json made = door(phase, name);
  made["status"].erase("until");
  if (until) made["status"]["until"] = kube::to_rfc3339(beginning + *until);
  return made;
}

json invalid(json object) {
  object["status"]["conditions"] = {condition("Ready", "False", "InvalidSpec", "no such zone"),
                                    condition("Stalled", "True", "InvalidSpec", "no such zone")};
  return object;
}

bool is_stop(const jobs::Outgoing& out) {
  return about(out) == "PATCH jobs/nightly" && body(out).value("/spec/suspend"_json_pointer, false);
}

bool stops(DoorBench& bench) {
  return std::ranges::any_of(bench.work(), is_stop);
}

TEST(OnClose, works_or_is_refused_wherever_it_stands) {
  auto all = kinds();
  auto& shelf = all.emplace_back(widgets());
  shelf.names = {"Shelf", "shelves", "shelf", {}};
  shelf.given_word = "item";
  const auto problem = [&all](const json& object, const jobs::WorkloadType& type = jobs::default_types().front()) {
    return event_message(jobs::requirements_of(*jobs::parse_workload(object, type), all));
  };
  const char* after = "sync.konductor.io/after";
  JobObject queued = waiting_job("door/d", {{jobs::admission_annotation, jobs::admission_name}});
  queued.labels.emplace_back(jobs::queue_label, "team");
  const std::vector<std::pair<JobObject, std::string>> cases = {
      {{.labels = {{"sync.konductor.io/door", "d"}}, .annotations = {{jobs::on_close_annotation, " Stop"}}}, ""},
      {waiting_job("widget/w, door/team/d"), ""},
      {waiting_job("widget/w", {{after, "door/d"}}), ""},
      {waiting_job("door/d", {{jobs::timeout_annotation, "1h"}}), ""},
      {waiting_job("widget/w", {{after, "door/d=Open"}}), "names no primitive that closes"},
      {waiting_job("widget/w"), "names no primitive that closes"},
      {running_job("widget/w"), "names no primitive that closes"},
      {waiting_job("door/d", {{jobs::on_close_annotation, "kill"}}), "write stop"},
      {waiting_job("door/d", {{jobs::timeout_annotation, "0s"}}), "0s forbids that"},
      {waiting_job("door/d, shelf/s"), "which item shelf s grants"},
      {{.labels = {{"sync.konductor.io/door", "d"}, {jobs::on_close_annotation, "stop"}}}, "must be an annotation"},
      {queued, "Kueue would resume"}};
  for (const auto& [job, words] : cases) {
    const std::string message = problem(job.object());
    EXPECT_THAT(message, HasSubstr(words)) << job.object();
    EXPECT_EQ(message.empty(), words.empty()) << message;
  }
  EXPECT_THAT(problem(waiting_job("door/d").object(), jobs::default_types()[1]), HasSubstr("only batch/v1 Jobs"));
  EXPECT_THAT(problem(gated::pod({"door.sync.konductor.io/d"}, {{"on-close", "stop"}}), jobs::pod_type()),
              HasSubstr("cannot end a Pod"));
}

TEST(OnClose, follows_the_last_decision_on_a_valid_primitive) {
  const std::vector<std::pair<json, bool>> cases = {
      {door("Open"), false},
      {door_until("Open", std::nullopt), false},
      {door_until("Open", 0s), true},
      {door("Closed"), true},
      {door_until("Closed", std::nullopt), true},
      {door_until("Closed", -1s), false},
      {patched(door_until("Open", 0s), R"({"metadata": {"generation": 3}})", 101), true},
      {invalid(door_until("Open", 0s)), false},
      {invalid(door("Closed")), false},
      {door("Closed", "other"), false}};
  for (const auto& [object, is_stopped] : cases) {
    DoorBench bench({door("Open", "a"), object});
    bench.start({running_job("door/a, door/d").object()});
    EXPECT_EQ(stops(bench), is_stopped) << object;
  }
}

TEST(OnClose, stops_at_the_earliest_known_time_without_any_event) {
  DoorBench bench({door("Open", "a"), door_until("Open", 90s)});
  bench.start({running_job("door/a, door/d").object()});
  while (!stops(bench)) {
    ASSERT_TRUE(bench.machine.wake_at());
    bench.pass(*bench.machine.wake_at() - bench.now.mono);
  }
  EXPECT_EQ(bench.now.server, beginning + 90s);
}

TEST(OnClose, notices_each_way_in_which_a_closed_primitive_appears) {
  {
    DoorBench bench({door("Open")});
    bench.start({running_job("door/d").object()});
    EXPECT_FALSE(stops(bench));
    bench.show(door("Closed"));
    EXPECT_TRUE(stops(bench));
  }
  {
    json foreign = patched(door("Closed"), R"({"metadata": {"namespace": "team"}, "spec": {"allowedNamespaces":
        {"from": "Selector", "selector": {"matchLabels": {"night": "yes"}}}}})",
                           101);
    DoorBench bench({foreign});
    bench.start({running_job("door/team/d").object()});
    bench.name_space("ns");
    EXPECT_FALSE(stops(bench)) << "the door must look absent";
    bench.name_space("ns", {{"night", "yes"}});
    EXPECT_TRUE(stops(bench));
  }
  JobBench unlisted(kinds());  // the claims on doors cannot be listed
  unlisted.start({running_job("door/d").object()});
  EXPECT_THAT(unlisted.work(), IsEmpty());
  unlisted.machine.on_primitive(1, event_about(kube::ViewEvent::Kind::apply, door("Closed")));
  EXPECT_TRUE(is_stop(unlisted.only()));
}

TEST(OnClose, warns_that_a_missing_or_invalid_primitive_stops_nothing) {
  for (const json& object : {door("Open", "other"), invalid(door("Open")), door("Open")}) {
    DoorBench bench({object});
    bench.start({running_job("door/d").object()});
    EXPECT_THAT(bench.work(), IsEmpty());
    bench.pass(30s);
    EXPECT_THAT(bench.work(), IsEmpty());
    EXPECT_THAT(bench.events,
                Contains(StartsWith("Warning AnnotationIgnored")).Times(object == door("Open") ? 0U : 1U));
  }
}

/// A Job, its ticket and its Pods on an API server. A new controller takes over after each write.
struct Restarts {
  json job;
  std::vector<json> tickets = {};
  json the_door = door("Closed");
  int pods = 0;
  kube::Duration elapsed{0};
  std::vector<json> patches = {};  // of the Job

  /// Returns whether the request was a write.
  bool serve(DoorBench& bench, const jobs::Outgoing& out) {
    if (about(out) == "GET pods") bench.pods(out, pods);
    if (about(out) == "GET jobs/nightly") bench.answer(out, job);
    if (about(out) == "PATCH jobs/nightly/status") job["status"] = body(out)["status"];
    if (about(out) == "PATCH jobs/nightly") {
      job = patched(job, out.request.body, 400 + patches.size());
      patches.push_back(body(out));
    }
    if (about(out).starts_with("PATCH tickets/")) tickets[0] = patched(tickets[0], out.request.body, 500);
    return out.request.method == kube::Method::patch;
  }

  void run_for(kube::Duration time) {
    std::unique_ptr<DoorBench> bench;
    for (const auto end = elapsed + time; elapsed < end;) {
      if (!bench) {
        bench = std::make_unique<DoorBench>(std::vector<json>(1, the_door));
        bench->pass(elapsed);
        bench->start({job}, tickets);
      }
      bool has_written = false;
      for (const auto& out : bench->work()) has_written = serve(*bench, out) || has_written;
      if (has_written) {
        bench.reset();
        ASSERT_LT(patches.size(), 20U);
      } else {
        bench->pass(1s);
        elapsed += 1s;
      }
    }
  }
  [[nodiscard]] json annotation(const char* key) const { return job["metadata"]["annotations"].value(key, json()); }
  [[nodiscard]] bool has_failed() const { return job["status"].contains("conditions"); }
};

TEST(OnClose, survives_a_restart_at_each_write_and_reports_no_failure) {
  for (const json& users_stop : {json(), json(""), json("mine")}) {
    Restarts cluster{.job = running_job("widget/w, door/d").object(), .pods = 1};
    if (!users_stop.is_null()) cluster.job["metadata"]["annotations"][jobs::stop_annotation] = users_stop;
    cluster.tickets.push_back(
        patched(KeptTicket{.phase = "Granted"}.object(), R"({"status": {"takesOutcome": true}})", 300));
    const json held = cluster.tickets[0];
    cluster.run_for(20s);
    EXPECT_EQ(cluster.job["spec"]["suspend"], true);
    EXPECT_EQ(cluster.annotation(jobs::stop_annotation), users_stop);
    EXPECT_EQ(cluster.patches.at(0)["metadata"].contains("annotations"), users_stop.is_null())
        << "the guard needs a stop";
    EXPECT_EQ(cluster.tickets[0], held) << "a Pod still runs";
    cluster.pods = 0;
    cluster.run_for(5s);
    EXPECT_EQ(cluster.tickets[0]["spec"]["outcome"], core::to_outcome(core::WorkResult::unknown));
  }
}

TEST(OnClose, removes_its_stop_also_if_the_door_has_opened_or_the_job_has_changed) {
  const Annotations ours = {{jobs::stop_annotation, jobs::stop_of_closing}};
  for (const JobObject& job : {waiting_job("door/d", ours), JobObject{.labels = {}, .annotations = ours}}) {
    Restarts cluster{.job = job.object(), .the_door = door("Open")};
    cluster.run_for(1s);
    EXPECT_EQ(cluster.annotation(jobs::stop_annotation), json());
    EXPECT_TRUE(cluster.patches.at(0)["metadata"].contains("resourceVersion")) << "a user may take the stop over";
  }
}

TEST(OnClose, announces_only_a_stop_that_admission_has_not_undone) {
  for (const bool is_undone : {false, true}) {
    DoorBench bench({door("Closed")});
    const json job = running_job("door/d").object();
    bench.start({job});
    const auto stop = bench.only();
    json written = patched(job, stop.request.body, 201);
    written["spec"]["suspend"] = !is_undone;
    bench.answer(stop, written);
    EXPECT_EQ(bench.work().size(), is_undone ? 0U : 1U);
    EXPECT_THAT(bench.events, ElementsAre(StartsWith(is_undone ? "Warning RequestFailed" : "Normal StoppedAtClosing")));
    bench.pass(30s);
    EXPECT_EQ(stops(bench), is_undone);
  }
}

/// The requirements of a Job that needs one door, in the given state.
struct Needs {
  explicit Needs(const JobObject& object, const core::Closing& closing)
      : job(*jobs::parse_workload(object.object())), requirements(jobs::requirements_of(job, all)) {
    watched.state.closing = closing;
    requirements.all.at(0).watched = &watched;
    requirements.all.at(0).is_open = !closing.is_closed;
  }
  std::vector<core::KindDeclaration> all = kinds();
  jobs::WatchedPrimitive watched;
  jobs::Workload job;
  jobs::Requirements requirements;
};

TEST(OnClose, starts_no_job_with_a_grant_from_before_the_closing) {
  for (const auto closes_in : {1s, 0s}) {
    const Needs needs(waiting_job("door/d"), {.is_closed = false, .until = beginning + closes_in});
    jobs::ManagedClaim grant =
        *jobs::parse_managed_claim(KeptTicket{.widget = "d", .phase = "Granted"}.object(), needs.all[1]);
    grant.requested_at = beginning;
    EXPECT_EQ(jobs::next_step(&needs.job, {grant}, needs.requirements, {.now = beginning}).kind,
              closes_in > 0s ? jobs::Step::Kind::start : jobs::Step::Kind::none);
  }
}

TEST(UsedTimeout, counts_in_advance_until_the_next_closing) {
  using Used = jobs::UsedTimeout;
  const auto open = [](kube::Duration until) { return core::Closing{false, beginning + until}; };
  const auto closed = [](kube::Duration until) { return core::Closing{true, beginning + until}; };
  struct Case {
    const char* name;
    Used stored;
    core::Closing closing;
    std::optional<Used> next;
  };
  const std::vector<Case> cases = {{"created by day", {}, closed(1h), {}},
                                   {"the first opening", {}, open(8h), Used{8h, beginning + 8h}},
                                   {"during the night", {8h, beginning + 2h}, open(2h), {}},
                                   {"the planned closing", {8h, beginning}, open(0h), {}},
                                   {"no operator opens it", {8h, beginning - 20min}, closed(-1min), {}},
                                   {"the next opening", {8h, beginning - 20min}, open(8h), Used{16h, beginning + 8h}},
                                   {"closed by hand", {8h, beginning + 2h}, closed(9h), Used{6h, beginning}},
                                   {"the night is shortened", {8h, beginning + 2h}, open(1h), Used{7h, beginning + 1h}},
                                   {"the night is extended", {8h, beginning + 2h}, open(3h), {}},
                                   {"it never closes, or is missing", {}, {}, Used{24h, beginning + 24h}}};
  const jobs::Workload job = *jobs::parse_workload(JobObject{}.object());
  for (const auto& [name, stored, closing, next] : cases) {
    const Needs needs(waiting_job("door/d", {{jobs::timeout_annotation, "20h"},
                                             {jobs::used_timeout_annotation, jobs::to_annotation(stored, job)}}),
                      closing);
    EXPECT_EQ(jobs::next_used_timeout(needs.job, needs.requirements, beginning), next) << name;
  }
}

TEST(UsedTimeout, is_read_only_for_its_own_job_and_run) {
  const auto job_with = [](const char* value) {
    return *jobs::parse_workload(waiting_job("door/d", {{jobs::used_timeout_annotation, value}}).object());
  };
  const jobs::Workload job = job_with("8h,1970-01-01T00:50:00Z,j1");
  EXPECT_EQ(jobs::used_timeout_of(job), (jobs::UsedTimeout{8h, beginning}));
  for (const char* value : {"8h,1970-01-01T00:50:00Z,copy", "8h,soon,j1", "long,1970-01-01T00:50:00Z,j1", ""})
    EXPECT_EQ(jobs::used_timeout_of(job_with(value)), jobs::UsedTimeout{}) << value;
  EXPECT_THAT(jobs::resume_workload(job, {}).body, HasSubstr(R"(used-timeout":null)"));
}

TEST(UsedTimeout, fails_a_job_after_the_sum_of_its_open_hours) {
  // The operator never answers, so the Job waits in the open hours too.
  Restarts cluster{.job = waiting_job("widget/w, door/d", {{jobs::timeout_annotation, "30s"}}).object()};
  const auto open_for = [&cluster](kube::Duration time) {
    cluster.the_door = door_until("Open", cluster.elapsed + time);
    cluster.tickets.assign(1, KeptTicket{}.object());
  };
  cluster.run_for(100s);
  open_for(20s);
  cluster.run_for(5s);
  cluster.elapsed += 100s;  // the controller is down across the closing
  open_for(20s);
  cluster.run_for(10s);
  EXPECT_FALSE(cluster.has_failed());
  cluster.run_for(1s);
  EXPECT_TRUE(cluster.has_failed());
}

TEST(UsedTimeout, counts_while_the_primitive_will_never_open) {
  Restarts cluster{.job = waiting_job("door/d", {{jobs::timeout_annotation, "30s"}}).object()};
  cluster.the_door = door_until("Closed", std::nullopt);
  cluster.run_for(100s);
  EXPECT_FALSE(cluster.has_failed());
  cluster.the_door["status"]["conditions"] = {condition("Stalled", "True", "NeverOpens", "its ranges are over")};
  cluster.run_for(32s);
  EXPECT_TRUE(cluster.has_failed());
}

}  // namespace
}  // namespace konductor::test::closing

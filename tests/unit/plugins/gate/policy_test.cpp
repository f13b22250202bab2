#include "world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

/// What becomes of a Gate by its conditions together, over time, and after a change of its spec.
namespace konductor::gate_test {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

Object job(const char* end, const char* since = "2023-11-14T22:13:21Z", const char* uid = "uid-1") {
  const json ended = {{"type", end}, {"status", "True"}, {"reason", "Why"}, {"lastTransitionTime", since}};
  return {.fields = {{"status.conditions", json::array({ended})}}, .uid = uid};
}
const Object running = {.fields = json::object()};
Object permits(int free) {
  return {.fields = {{"spec.permits", 5}, {"status.available", free}}};
}

/// Conditions in the short form.
World gate(const std::vector<std::string>& conditions, json spec = json::object()) {
  for (const auto& condition : conditions) spec["conditions"].push_back({{"for", condition}});
  return {.spec = std::move(spec)};
}
/// Another spec of the same Gate.
void edit(World& world, const World& changed) {
  world.spec = changed.spec;
  ++world.generation;
}

TEST(GatePolicy, needs_all_if_none_is_named) {
  World world = gate({"job/a", "job/b"});
  world.objects = {{"jobs/a", {job("Complete")}}, {"jobs/b", {running}}};
  const Shown waits = decide(world);
  EXPECT_EQ(waits.phase(), "Waiting");
  EXPECT_EQ(waits.status["met"], "1/2");
  EXPECT_EQ(waits.message(), "Job b: 0 of 1 completions");
  EXPECT_THAT(waits.events, IsEmpty());
  world.objects["jobs/b"] = {job("Complete")};
  const Shown opens = decide(world);
  EXPECT_EQ(opens.phase(), "Open");
  EXPECT_EQ(opens.status["message"], nullptr);
  EXPECT_EQ(opens.conditions.at("Open")["message"], "2 of 2 conditions are met");
  EXPECT_THAT(opens.events, ElementsAre("Opened"));
}

TEST(GatePolicy, any_opens_by_one_and_fails_by_all) {
  World world = gate({"job/a", "job/b"}, {{"policy", "Any"}});
  world.objects = {{"jobs/a", {job("Failed")}}, {"jobs/b", {running}}};
  EXPECT_EQ(decide(world).phase(), "Waiting");
  World other = world;
  other.objects["jobs/b"] = {job("Complete")};
  EXPECT_EQ(decide(other).phase(), "Open");
  world.objects["jobs/b"] = {job("Failed")};
  EXPECT_EQ(decide(world).phase(), "Failed");
}

TEST(GatePolicy, at_least_two_of_three) {
  World world = gate({"job/a", "job/b", "job/c"}, {{"policy", "AtLeast"}, {"atLeast", 2}});
  world.objects = {{"jobs/a", {job("Complete")}}, {"jobs/b", {job("Failed")}}, {"jobs/c", {running}}};
  EXPECT_EQ(decide(world).phase(), "Waiting");
  World other = world;
  other.objects["jobs/c"] = {job("Complete")};
  EXPECT_EQ(decide(other).phase(), "Open");
  world.objects["jobs/c"] = {job("Failed")};
  EXPECT_EQ(decide(world).phase(), "Failed");
}

TEST(GatePolicy, fails_with_the_words_of_the_job_that_decided_it) {
  World world = gate({"job/a", "job/b"});
  world.objects = {{"jobs/a", {running}}, {"jobs/b", {job("Failed")}}};
  const Shown failed = decide(world);
  for (const char* type : {"Failed", "Open", "Ready"})
    EXPECT_EQ(failed.conditions.at(type)["message"], "Job b failed: Why") << type;
  EXPECT_EQ(failed.conditions.at("Failed")["status"], true);
  EXPECT_EQ(failed.conditions.at("Ready")["status"], false);
}

TEST(GatePolicy, without_fail_fast_it_first_hears_of_all) {
  World world = gate({"job/a", "job/b"}, {{"failFast", false}});
  world.objects = {{"jobs/a", {job("Failed")}}, {"jobs/b", {running}}};
  const Shown waits = decide(world);
  EXPECT_EQ(waits.phase(), "Waiting");
  EXPECT_EQ(waits.message(), "Job a failed: Why");
  world.objects["jobs/b"] = {job("Complete")};
  EXPECT_EQ(decide(world).phase(), "Failed");
}

TEST(GateLatch, once_open_or_failed_it_looks_only_at_its_jobs_and_keeps_what_is_shown) {
  for (const char* end : {"Complete", "Failed"}) {
    World world = gate({"job/a", "semaphore/q"}, {{"policy", std::string(end) == "Failed" ? "All" : "Any"}});
    world.objects = {{"jobs/a", {job(end)}}, {"semaphores/q", {permits(0)}}};
    const Shown first = decide(world);
    ASSERT_TRUE(first.state);
    world.objects.clear();
    const Shown again = decide(world);
    json status = {{"phase", first.phase()}};
    if (first.phase() == "Open") status["message"] = nullptr;  // removes a former warning of a replaced Job
    EXPECT_EQ(again.status, status);
    EXPECT_EQ(again.conditions, first.conditions);
    EXPECT_THAT(again.needs, ElementsAre("jobs/a"));
    EXPECT_FALSE(again.state);
  }
}

TEST(GateLatch, keeps_what_a_job_has_reached_and_not_what_may_turn_back) {
  World world = gate({"job/a", "semaphore/q=2", "job/b"}, {{"latch", true}});
  world.objects = {{"jobs/a", {job("Complete")}}, {"semaphores/q", {permits(2)}}, {"jobs/b", {running}}};
  EXPECT_EQ(decide(world).status["met"], "2/3");
  world.objects["jobs/a"] = {job("Failed", "2023-11-14T22:13:25Z", "uid-2")};  // made again under that name
  world.objects["semaphores/q"] = {permits(1)};
  world.objects["jobs/b"] = {job("Complete")};
  const Shown waits = decide(world);
  EXPECT_EQ(waits.status["met"], "2/3");
  EXPECT_EQ(waits.message(), "Semaphore q: 1 of 5 permits are free, 2 must be");
  EXPECT_THAT(waits.needs, ElementsAre("jobs/a", "semaphores/q", "jobs/b")) << "a is watched for its replacement";
  EXPECT_EQ(waits.conditions.at("Outdated")["reason"], "JobReplaced");
  world.objects = {{"semaphores/q", {permits(2)}}};  // both Jobs are deleted by their TTL
  EXPECT_EQ(decide(world).phase(), "Open");
}

TEST(GateLatch, without_it_the_gate_opens_and_shuts) {
  World world = gate({"job/a", "semaphore/q"}, {{"latch", false}, {"timeout", "1m"}});
  world.objects = {{"jobs/a", {job("Complete")}}, {"semaphores/q", {permits(1)}}};
  EXPECT_EQ(decide(world).phase(), "Open");
  world.objects["semaphores/q"] = {permits(0)};
  world.now = start + 100 * second;
  EXPECT_EQ(decide(world).phase(), "Waiting") << "its timeout was over when it had opened";
  world.objects["semaphores/q"] = {permits(1)};
  EXPECT_EQ(decide(world).phase(), "Open");
  world.objects["semaphores/q"] = {answer(KONDUCTOR_UNSYNCED)};
  EXPECT_EQ(decide(world).phase(), "Open") << "what is not known yet shuts nothing";
  world.objects["jobs/a"] = {running};
  EXPECT_EQ(decide(world).phase(), "Waiting");
}

const Object next_running = {.fields = json::object(), .uid = "uid-2"};
Object next_job(const char* end) {
  return job(end, "2023-11-14T23:13:21Z", "uid-2");
}
Object deleted(Object object) {
  object.state = KONDUCTOR_DELETED;
  return object;
}

TEST(GateReplacedJob, is_judged_unless_the_spec_says_otherwise) {
  struct Row {
    const char* condition;
    json spec;
    Object first;
    Object second;
    const char* phase;
  };
  const json none = json::object();
  const Row rows[] = {{"job/a", none, job("Complete"), next_running, "Waiting"},
                      {"job/a", none, job("Complete"), next_job("Failed"), "Failed"},
                      {"job/a", none, job("Complete"), deleted(next_job("Failed")), "Failed"},
                      {"job/a", none, job("Complete"), deleted(job("Complete")), "Open"},
                      {"job/a", none, job("Complete"), answer(KONDUCTOR_ABSENT), "Open"},
                      {"job/a", none, job("Complete"), answer(KONDUCTOR_UNSYNCED), "Open"},
                      {"job/a", none, job("Failed"), next_running, "Waiting"},
                      {"job/a", none, job("Failed"), next_job("Complete"), "Open"},
                      {"job/a=Finished", none, job("Failed"), next_running, "Waiting"},
                      {"job/a=Exists", none, running, next_running, "Open"},
                      {"job/a+failOn:Suspended", none, job("Suspended"), next_running, "Waiting"},
                      {"job/a:{.status.conditions[0].type}", none, job("Complete"), next_running, "Waiting"},
                      {"job/a", {{"timeout", "1s"}}, running, next_running, "Waiting"},
                      {"job/a", {{"latch", true}}, job("Complete"), next_running, "Open"},
                      {"job/a", {{"latch", true}}, job("Failed"), next_job("Complete"), "Failed"},
                      {"job/a", {{"workload", "job/b"}}, job("Complete"), next_running, "Open"}};
  for (const auto& [condition, spec, first, then, phase] : rows) {
    SCOPED_TRACE(condition + spec.dump() + first.fields.dump() + then.fields.dump());
    World world = gate({condition}, spec);
    const auto show = [&world](Object object) {
      if (object.fields.contains("status.conditions"))
        object.fields["{.status.conditions[0].type}"] = json::array({"Any"});
      world.objects["jobs/a"] = world.objects["job/a"] = {object};
    };
    show(first);
    ASSERT_NE(decide(world).phase(), "Waiting");
    world.now += 3600 * second;
    show(then);
    const Shown shown = decide(world);
    EXPECT_EQ(shown.phase(), phase);
    EXPECT_EQ(shown.conditions.at("Outdated")["status"], spec.contains("latch"));
    EXPECT_FALSE(decide(world).state);
  }
}

TEST(GateReplacedJob, starts_the_timeout_again_and_keeps_the_results_of_other_jobs) {
  World world = gate({"job/a", "job/b"}, {{"timeout", "1m"}});
  world.objects = {{"jobs/a", {job("Complete")}}, {"jobs/b", {job("Complete")}}};
  EXPECT_EQ(decide(world).phase(), "Open");
  world.objects = {{"jobs/a", {next_running}}};
  world.now = start + 3600 * second;
  const Shown waits = decide(world);
  EXPECT_EQ(waits.status["met"], "1/2");
  EXPECT_EQ(waits.look_again_at, world.now + 60 * second);
  World too_slow = world;
  too_slow.now += 60 * second;
  EXPECT_EQ(decide(too_slow).conditions.at("Failed")["reason"], "TimedOut");
  world.objects = {{"jobs/a", {next_job("Complete")}}};
  EXPECT_EQ(decide(world).phase(), "Open");
}

TEST(GateReplacedJob, does_not_close_a_gate_that_has_opened_without_it) {
  for (const Object& first : {running, job("Failed")}) {
    World world = gate({"job/a", "semaphore/q"}, {{"policy", "Any"}});
    world.objects = {{"jobs/a", {first}}, {"semaphores/q", {permits(0)}}};
    EXPECT_EQ(decide(world).phase(), "Waiting");
    world.objects["semaphores/q"] = {permits(1)};
    EXPECT_EQ(decide(world).phase(), "Open");
    world.objects = {{"jobs/a", {next_running}}, {"semaphores/q", {permits(0)}}};
    EXPECT_EQ(decide(world).phase(), "Open");
  }
}

TEST(GateReplacedJob, opens_nothing_after_a_change_of_the_leader) {
  World world = gate({"job/a", "job/b"});
  world.objects = {{"jobs/a", {job("Complete")}}, {"jobs/b", {running}}};
  EXPECT_EQ(decide(world).status["met"], "1/2");
  world.objects["jobs/b"] = {job("Complete")};
  for (const Object& shown : {answer(KONDUCTOR_UNSYNCED), next_running, deleted(job("Complete")), next_running}) {
    world.objects["jobs/a"] = {shown};
    EXPECT_EQ(decide(world).phase(), "Waiting") << shown.state;
  }
}

TEST(GateReplacedJob, is_the_only_result_that_a_gate_of_release_0_7_0_loses) {
  World world = gate({"job/a", "job/b"});
  world.state = R"({"changed":0,"created":0,"generation":1,"guesses":"","met_in_time":[],"opened":true,"reached":{
    "job/a=Complete":{"since":"2023-11-14T22:13:21Z","standing":2,"uid":"uid-1","why":"Job a is complete"},
    "job/b=Complete":{"since":"2023-11-14T22:13:21Z","standing":2,"uid":"uid-1","why":"Job b is complete"}},
    "since":"","uids":{},"verdict":{"message":"2 of 2 conditions are met","phase":1,"reason":"ConditionsMet"}})";
  world.objects = {{"jobs/a", {job("Complete")}}};
  const Shown unchanged = decide(world);
  EXPECT_EQ(unchanged.phase(), "Open");
  EXPECT_FALSE(unchanged.state);
  world.objects = {{"jobs/a", {next_running}}};
  EXPECT_EQ(decide(world).status["met"], "1/2");
}

TEST(GateTimeout, fails_at_its_deadline_and_not_before) {
  World world = gate({"job/a", "job/b"}, {{"timeout", "1m"}});
  world.objects = {{"jobs/a", {job("Complete")}}, {"jobs/b", {running}}};
  world.now = start + 60 * second - 1;
  const Shown waits = decide(world);
  EXPECT_EQ(waits.phase(), "Waiting");
  EXPECT_EQ(waits.look_again_at, start + 60 * second);
  ++world.now;
  const Shown failed = decide(world);
  EXPECT_EQ(failed.phase(), "Failed");
  EXPECT_EQ(failed.conditions.at("Failed")["reason"], "TimedOut");
  EXPECT_EQ(failed.conditions.at("Failed")["message"],
            "1 of 2 conditions were met when the timeout of 1m was over; Job b: 0 of 1 completions");
  EXPECT_FALSE(failed.look_again_at);
}

TEST(GateTimeout, the_verdict_is_the_same_if_nobody_looked_at_the_deadline) {
  for (const auto& [since, phase] :
       {std::pair("2023-11-14T22:14:19Z", "Open"), std::pair("2023-11-14T22:14:20Z", "Failed")}) {
    World world = gate({"job/a"}, {{"timeout", "1m"}});
    world.objects = {{"jobs/a", {job("Complete", since)}}};
    world.now = start + 3600 * second;
    EXPECT_EQ(decide(world).phase(), phase) << since;
  }
}

TEST(GateTimeout, what_states_no_time_counts_if_it_was_seen_in_time) {
  for (const bool latch : {true, false}) {
    World late = gate({"semaphore/q"}, {{"timeout", "1m"}, {"latch", latch}});
    late.objects = {{"semaphores/q", {permits(0)}}};
    EXPECT_EQ(decide(late).phase(), "Waiting");
    World never_seen = late;
    never_seen.state = "{}";
    for (World* world : {&late, &never_seen}) {
      world->objects["semaphores/q"] = {permits(1)};
      world->now = start + 3600 * second;
      const Shown failed = decide(*world);
      EXPECT_EQ(failed.phase(), "Failed");
      EXPECT_EQ(failed.conditions.at("Failed")["message"],
                "0 of 1 conditions were met when the timeout of 1m was over; "
                "Semaphore q: 1 of 5 permits are free, 1 must be, but no operator saw this before the timeout");
    }

    World seen = gate({"semaphore/q", "job/a"}, {{"timeout", "1m"}, {"latch", latch}});
    seen.objects = {{"semaphores/q", {permits(1)}}, {"jobs/a", {running}}};
    EXPECT_EQ(decide(seen).phase(), "Waiting");
    World restarted = seen;  // just before the deadline, and the Semaphores are listed only after it
    restarted.objects = {{"semaphores/q", {answer(KONDUCTOR_UNSYNCED)}}, {"jobs/a", {running}}};
    restarted.now = start + 59 * second;
    EXPECT_EQ(decide(restarted).phase(), "Waiting");
    for (World* world : {&seen, &restarted}) {
      world->objects = {{"semaphores/q", {permits(1)}}, {"jobs/a", {job("Complete")}}};
      world->now = start + 3600 * second;
      EXPECT_EQ(decide(*world).phase(), "Open") << "the Job was complete in time";
    }
  }
}

TEST(GateTimeout, what_is_not_known_yet_fails_nothing_that_may_have_been_met) {
  World world = gate({"job/a"}, {{"timeout", "1m"}});
  world.objects = {{"jobs/a", {answer(KONDUCTOR_UNSYNCED)}}};
  world.now = start + 3600 * second;
  const Shown waits = decide(world);
  EXPECT_EQ(waits.phase(), "Waiting");
  EXPECT_FALSE(waits.look_again_at) << "it is called again when that is known";
}

TEST(GateTimeout, begins_again_with_a_change_of_spec) {
  World world = gate({"job/a"}, {{"timeout", "1m"}});
  world.objects = {{"jobs/a", {running}}};
  world.now = start + 60 * second;
  EXPECT_EQ(decide(world).phase(), "Failed");
  edit(world, gate({"job/a"}, {{"timeout", "2m"}}));
  world.now = start + 100 * second;
  const Shown waits = decide(world);
  EXPECT_EQ(waits.phase(), "Waiting");
  EXPECT_EQ(waits.look_again_at, start + 220 * second);
  ++world.now;
  EXPECT_EQ(decide(world).look_again_at, waits.look_again_at);
}

TEST(GateEdit, keeps_what_jobs_have_reached_and_looks_again_at_what_has_failed) {
  World world = gate({"job/a", "job/b"});
  world.objects = {{"jobs/a", {job("Complete")}}, {"jobs/b", {job("Failed")}}};
  EXPECT_EQ(decide(world).phase(), "Failed");
  world.objects = {{"jobs/b", {running}}};  // made again
  edit(world, gate({"job/a", "job/b", "job/c"}));
  const Shown waits = decide(world);
  EXPECT_EQ(waits.phase(), "Waiting");
  EXPECT_EQ(waits.status["met"], "1/3");
  edit(world, gate({"job/b"}));
  decide(world);
  edit(world, gate({"job/a"}));
  EXPECT_EQ(decide(world).message(), "there is no Job a") << "it was not asked for in between";
}

TEST(GateEdit, does_not_fail_on_the_verdict_of_a_gate_that_is_retried_with_it) {
  const auto first_gate = [](int generation, int observed, const char* phase) {
    return std::vector{whole({{"metadata", {{"generation", generation}}},
                              {"status", {{"observedGeneration", observed}, {"phase", phase}}}})};
  };
  World world = gate({"gate/first"});
  world.objects["gates/first"] = first_gate(1, 1, "Failed");
  EXPECT_EQ(decide(world).phase(), "Failed");
  edit(world, gate({"gate/first"}, {{"timeout", "1h"}}));
  const Shown waits = decide(world);
  EXPECT_EQ(waits.phase(), "Waiting") << "the other one is applied a moment later";
  ASSERT_EQ(waits.look_again_at, world.now + 5 * second);
  world.now = *waits.look_again_at;
  World left_alone = world;
  EXPECT_EQ(decide(left_alone).phase(), "Failed");
  for (const char* former : {"Failed", "Open"}) {
    world.objects["gates/first"] = first_gate(2, 1, former);
    EXPECT_EQ(decide(world).message(), "Gate first: its controller has not seen the last change") << former;
  }
  world.objects["gates/first"] = first_gate(2, 2, "Open");
  EXPECT_EQ(decide(world).phase(), "Open");
}

TEST(GateLatch, reads_the_state_of_release_0_2_0) {
  World world = gate({"job/a", "job/b"});
  world.state =
      R"({"changed":0,"generation":1,"met_in_time":[],"opened":false,"verdict":{"message":"","phase":0,"reason":""},
    "reached":{"job/a=Complete":{"since":"2023-11-14T22:13:21Z","standing":2,"uid":"u","why":"Job a is complete"}}})";
  const Shown waits = decide(world);
  EXPECT_EQ(waits.status["met"], "1/2");
  EXPECT_FALSE(waits.state) << "nothing is written again";
}

TEST(GateRing, gates_that_wait_for_each_other_are_named_until_one_of_them_is_changed) {
  std::map<std::string, World> worlds = {
      {"a", gate({"gate/b", "job/x"})}, {"b", gate({"gate/c"})}, {"c", gate({"gate/a"})}, {"d", gate({"gate/a"})}};
  std::map<std::string, Object> shown;
  const auto settle = [&] {
    for (int round = 0; round < 6; ++round) {
      for (auto& [name, world] : worlds) {
        world.name = name;
        world.objects.clear();
        for (const auto& [other, object] : shown) world.objects["gates/" + other] = {object};
        const Shown now = decide(world);
        json& fields = shown[name].fields;
        for (const auto& [key, value] : now.status.items()) fields["status." + key] = value;
        if (now.status.contains("waitsFor") && now.status["waitsFor"].is_null()) fields.erase("status.waitsFor");
        fields["status.conditions"] = json::array();
        for (const auto& [type, one] : now.conditions)
          fields["status.conditions"].push_back({{"type", type},
                                                 {"status", one["status"] == true ? "True" : "False"},
                                                 {"reason", one["reason"]},
                                                 {"message", one["message"]}});
      }
    }
  };
  settle();
  EXPECT_EQ(shown["a"].fields["status.message"], "Gate b waits for this Gate: a > b > c > a");
  EXPECT_EQ(shown["b"].fields["status.message"], "Gate c waits for this Gate: b > c > a > b");
  for (const char* name : {"a", "b", "c"}) EXPECT_EQ(shown[name].fields["status.phase"], "Failed") << name;
  EXPECT_EQ(shown["d"].fields["status.phase"], "Waiting") << "it is in no ring, and a may open yet";
  EXPECT_THAT(shown["d"].fields["status.message"].get<std::string>(), HasSubstr("a > b > c > a"));
  edit(worlds["c"], gate({"job/y"}));
  settle();
  for (const char* name : {"a", "b", "c", "d"}) EXPECT_EQ(shown[name].fields["status.phase"], "Waiting") << name;
  EXPECT_EQ(shown["a"].fields["status.waitsFor"], json({"b", "b > c"}));
}

TEST(GateRing, is_found_across_namespaces) {
  World world = gate({"gate/team-b/x"});
  world.ns = "team-a";
  // The Gate x of team-b waits for y of its own namespace, and y for the Gate g of team-a.
  world.objects = {{"gates/team-b/x", {{.fields = {{"status.waitsFor", {"y", "y > team-a/g"}}}}}}};
  EXPECT_EQ(decide(world).phase(), "Failed");
  EXPECT_EQ(decide(world).message(), "Gate team-b/x waits for this Gate: g > team-b/x > team-b/y > g");
  world.objects["gates/team-b/x"][0].fields["status.waitsFor"] = {"y", "y > g", "y > team-a/other"};
  const Shown waits = decide(world);
  EXPECT_EQ(waits.phase(), "Waiting") << "the Gate g of team-b is another one";
  EXPECT_EQ(waits.status["waitsFor"],
            json({"team-b/x", "team-b/x > team-b/y", "team-b/x > team-b/y > team-b/g", "team-b/x > team-b/y > other"}));
}

TEST(GateRing, one_that_can_open_without_the_others_waits_for_none) {
  World world = gate({"gate/b", "job/x"}, {{"policy", "Any"}});
  world.objects = {{"gates/b", {running}}, {"jobs/x", {running}}};
  EXPECT_EQ(decide(world).status["waitsFor"], nullptr);
}

}  // namespace
}  // namespace konductor::gate_test

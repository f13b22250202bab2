#include "tests/sim/faults/worlds.hpp"

#include "tests/sim/kinds.hpp"
#include "tests/sim/lagging_leader.hpp"
#include "tests/sim/needs/play.hpp"
#include "tests/sim/pending/play.hpp"
#include "tests/sim/replacements.hpp"
#include "tests/sim/stale_leader.hpp"
#include "tests/sim/store_move.hpp"

#include <utility>

namespace konductor::sim {
namespace {

FaultWorld random(const Scenario& scenario, KindUnderTest (*kind)(), std::string family = "grants") {
  return {std::move(family), scenario.name,
          [scenario, kind = kind()](std::uint64_t seed) { return run_simulation(scenario, kind, seed); }};
}

/// The family has the name of the kind.
FaultWorld of_kind(const char* kind, const Scenario& scenario) {
  return {kind, scenario.name, [scenario, kind = kind_named(kind).value()](std::uint64_t seed) {
            return run_simulation(scenario, kind, seed);
          }};
}

FaultWorld stale_leader(std::string name, StaleLeader::Early early) {
  return {"grants", std::move(name), [early](std::uint64_t seed) {
            StaleLeader story(seed, early);
            story.run();
            Outcome outcome;
            outcome.violations = story.oracle().violations();
            outcome.trace = story.stale().counters() + "\n";
            return outcome;
          }};
}

FaultWorld lagging_leader() {
  return {"lagging", "lagging leader", [](std::uint64_t seed) {
            LaggingLeader story(seed);
            story.run();
            Outcome outcome;
            outcome.violations = story.oracle().violations();
            return outcome;
          }};
}

FaultWorld replacements() {
  return {"replacements", "replaced workers", [](std::uint64_t seed) {
            Outcome outcome;
            outcome.violations = play_replacements(seed);
            return outcome;
          }};
}

FaultWorld rounds(const RoundsScenario& scenario) {
  return {"rounds", scenario.name, [scenario, kind = barrier_kind()](std::uint64_t seed) {
            Outcome outcome;
            outcome.violations = Rounds(scenario, kind, seed).run();
            return outcome;
          }};
}

}  // namespace

std::vector<FaultWorld> fault_worlds() {
  std::vector<FaultWorld> worlds = {
      stale_leader("stale leader", StaleLeader::Early::at_once),
      stale_leader("stale leader, marked", StaleLeader::Early::after_a_holder),
      stale_leader("stale leader, clock set back", StaleLeader::Early::newer_by_time),
      random({.name = "two", .clients = 6, .limit = 2}, semaphore_kind),
      random({.name = "re-created", .clients = 5, .limit = 1, .recreate = true}, semaphore_kind),
      random({.name = "weights", .clients = 8, .limit = 4, .most_units = 3, .recreate = true, .change_limit = true},
             semaphore_kind),
      random({.name = "aging", .clients = 10, .limit = 3, .most_units = 3, .recreate = true, .change_limit = true},
             aging_semaphore_kind),
      random({.name = "readers", .clients = 7, .limit = 3, .recreate = true}, bookshelf_kind),
  };
  worlds.push_back(
      random({.name = "asked back", .clients = 8, .limit = 1, .change_limit = true}, lease_kind, "leases"));
  worlds.push_back(
      random({.name = "until pods end", .clients = 6, .limit = 1, .lasting = 700}, semaphore_kind, "lasting"));
  worlds.push_back(lagging_leader());
  worlds.push_back(random({.name = "several namespaces", .clients = 12, .limit = 3, .lasting = 500, .namespaces = 4},
                          semaphore_kind, "namespaces"));
  worlds.push_back(random({.name = "under kubernetes", .clients = 9, .limit = 1, .lasting = 400, .kubernetes = true},
                          semaphore_kind, "kubernetes"));
  worlds.push_back(random({.name = "long ttl", .clients = 10, .limit = 2, .pods = false, .long_ttl = true},
                          semaphore_kind, "confirmed"));
  worlds.push_back(random({.name = "behind a proxy", .limit = 1, .proxy = true}, semaphore_kind, "proxy"));
  worlds.push_back(random({.name = "large versions",
                           .clients = 16,
                           .limit = 8,
                           .recreate = true,
                           .storm = true,
                           .large_versions = true,
                           .turbulent_s = 20},
                          semaphore_kind, "versions"));
  worlds.push_back(of_kind("once", {.name = "once", .clients = 10, .recreate = true, .change_limit = true}));
  worlds.push_back(of_kind("pool", {.name = "pool", .clients = 12, .limit = 3, .lasting = 400, .namespaces = 4}));
  worlds.push_back(of_kind(
      "ratelimit", {.name = "ratelimit", .clients = 8, .most_units = 2, .recreate = true, .change_limit = true}));
  worlds.push_back(of_kind("pauses", {.name = "pauses", .clients = 12, .limit = 2, .lasting = 400}));
  worlds.push_back(of_kind("rwlock", {.name = "rwlock", .clients = 8, .recreate = true}));
  worlds.push_back(
      of_kind("keys", {.name = "keys", .clients = 30, .limit = 5, .most_units = 2, .storm = true, .turbulent_s = 3}));
  worlds.push_back(of_kind("replace", {.name = "replace", .clients = 12, .limit = 3, .lasting = 300, .namespaces = 2}));
  for (const auto& scenario : round_scenarios()) worlds.push_back(rounds(scenario));
  worlds.push_back(replacements());
  worlds.push_back({"needs", "several needs", [](std::uint64_t seed) { return needs::play(seed); }});
  worlds.push_back({"windows", "windows", [](std::uint64_t seed) { return needs::play_with_windows(seed); }});
  worlds.push_back({"pending", "pending holders", [](std::uint64_t seed) { return pending::play(seed).outcome; }});
  worlds.push_back({"move", "store move", [](std::uint64_t seed) {
                      Outcome outcome;
                      outcome.violations = play_store_move(seed);
                      return outcome;
                    }});
  return worlds;
}

}  // namespace konductor::sim

// Tests of the Lantern, without a cluster: make claims, decide, and look. konductor/testing.hpp also works with any
// test framework.

#include <konductor/plugin.h>
#include <konductor/testing.hpp>

namespace {

using namespace konductor::plugin::testing;

const konductor_kind& lantern() {
  return *konductor_plugin_v1.kinds[0];
}

bool readers_take_turns() {
  World world(lantern(), R"({"seats": 1})");
  world.ask("first");
  world.ask("second");
  const Decision decision = world.step();
  if (decision.granted() != Names{"first"} || decision.of("second").reason != "Full") return false;
  if (!world.step().granted().empty()) return false;
  world.release("first");
  return world.step().granted() == Names{"second"};
}

bool too_much_light_is_denied() {
  World world(lantern(), R"({"seats": 1})");
  world.ask("greedy").set_number("spec.lux", 501);
  const Decision decision = world.step();
  return decision.of("greedy").kind == KONDUCTOR_DENY && decision.shown("phase") == "Free";
}

bool wrong_spec_is_not_understood() {
  return !World(lantern(), R"({"seats": "many"})").decide().is_understood;
}

bool free_seats_are_stated() {
  World world(lantern(), R"({"seats": 2})");
  world.ask("first");
  world.step();
  const Description facts = world.describe();
  if (facts.limit != 2 || facts.used != 1 || facts.availability != KONDUCTOR_AVAILABLE) return false;
  return world.describe_stored("2").availability == KONDUCTOR_NOT_YET;
}

}  // namespace

int main() {
  return run_tests({
      {"readers take turns", readers_take_turns},
      {"too much light is denied", too_much_light_is_denied},
      {"a wrong spec is not understood", wrong_spec_is_not_understood},
      {"free seats are stated", free_seats_are_stated},
  });
}

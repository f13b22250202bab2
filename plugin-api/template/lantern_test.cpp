// Tests of the Lantern, without a cluster: make claims, decide, and look. konductor/testing.hpp also works with any
// test framework.

#include <konductor/plugin.h>
#include <konductor/testing.hpp>

#include <cstdio>
#include <exception>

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

}  // namespace

int main() try {
  int failed = 0;
  const auto run = [&failed](const char* name, bool passed) {
    std::printf("%s: %s\n", passed ? "passed" : "FAILED", name);
    failed += passed ? 0 : 1;
  };
  run("readers take turns", readers_take_turns());
  run("too much light is denied", too_much_light_is_denied());
  run("a wrong spec is not understood", wrong_spec_is_not_understood());
  return failed == 0 ? 0 : 1;
} catch (const std::exception& error) {
  std::printf("FAILED: %s\n", error.what());
  return 1;
}

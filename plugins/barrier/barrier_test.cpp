// Runs wherever the plugin is built. tests/unit/plugins in the repository has more tests of its decisions.

#include <konductor/testing.hpp>

namespace {

using namespace konductor::plugin::testing;

bool opens_for_the_last_arrival() {
  World world(*konductor_plugin_v1.kinds[0], R"({"expected": 2})");
  world.ask("first").participant = "first";
  world.step();
  const Description half = world.describe();
  if (half.summary != "1 of 2 arrived" || half.availability != KONDUCTOR_NOT_YET) return false;
  world.ask("second").participant = "second";
  return world.step().shown("phase") == "Open" && world.describe_stored().availability == KONDUCTOR_AVAILABLE;
}

bool is_never_available_after_its_timeout() {
  World world(*konductor_plugin_v1.kinds[0], R"({"expected": 2, "timeout": "1s"})");
  world.ask("first").participant = "first";
  world.step();
  world.now += 60'000'000;
  return world.step().shown("phase") == "Failed" && world.describe_stored().availability == KONDUCTOR_NEVER;
}

/// The participants arrive and leave in turn, as Jobs do. Returns those that are warned.
std::string warned_among(World& world, const std::string& participants) {
  std::string warned;
  for (const char participant : participants) {
    world.ask("arrival").participant = std::string(1, participant);
    if (!world.step().with(KONDUCTOR_WAIT).empty()) warned += participant;
    world.release("arrival");
  }
  return warned;
}

bool warns_a_second_run_but_no_retry_and_no_latecomer() {
  World world(*konductor_plugin_v1.kinds[0], R"({"expected": 3, "quorum": 1})");
  return warned_among(world, "aabacxbyc") == "xy";
}

bool judges_a_crowd_by_the_arrivals_that_exist() {
  World world(*konductor_plugin_v1.kinds[0], R"({"expected": 251})");
  for (int i = 0; i < 251; ++i) world.ask(std::to_string(i)).participant = std::to_string(i);
  world.step();
  return warned_among(world, "7x") == "x" && world.state.size() < 500;
}

}  // namespace

int main() {
  return run_tests({
      {"opens for the last arrival", opens_for_the_last_arrival},
      {"is never available after its timeout", is_never_available_after_its_timeout},
      {"warns a second run, but no retry and no latecomer", warns_a_second_run_but_no_retry_and_no_latecomer},
      {"judges a crowd by the arrivals that exist", judges_a_crowd_by_the_arrivals_that_exist},
  });
}

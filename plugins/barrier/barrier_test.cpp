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

}  // namespace

int main() {
  return run_tests({
      {"opens for the last arrival", opens_for_the_last_arrival},
      {"is never available after its timeout", is_never_available_after_its_timeout},
  });
}

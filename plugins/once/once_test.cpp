// Runs wherever the plugin is built. tests/unit/plugins in the repository has more tests of its decisions.

#include <konductor/testing.hpp>

namespace {

using namespace konductor::plugin::testing;

bool is_available_for_the_key_that_has_succeeded() {
  World world(*konductor_plugin_v1.kinds[0]);
  world.ask("run").set("spec.key", "7");
  if (world.step().granted() != Names{"run"} || world.describe("7").availability != KONDUCTOR_NOT_YET) return false;
  world.claim("run").outcome = "Succeeded";
  world.step();
  const Description done = world.describe_stored("7");
  return done.availability == KONDUCTOR_AVAILABLE && done.since == "2027-01-15T08:00:00Z" &&
         world.describe_stored("8").availability == KONDUCTOR_NOT_YET;
}

bool is_not_available_after_a_failure() {
  World world(*konductor_plugin_v1.kinds[0]);
  world.ask("run");
  world.step();
  world.claim("run").outcome = "Failed";
  world.step();
  return world.describe_stored().availability == KONDUCTOR_NOT_YET;
}

}  // namespace

int main() {
  return run_tests({
      {"is available for the key that has succeeded", is_available_for_the_key_that_has_succeeded},
      {"is not available after a failure", is_not_available_after_a_failure},
  });
}

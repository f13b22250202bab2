// Runs wherever the plugin is built. tests/unit/plugins in the repository has more tests of its decisions.

#include <konductor/testing.hpp>

namespace {

using namespace konductor::plugin::testing;

bool serves_the_highest_priority() {
  World world(*konductor_plugin_v1.kinds[0]);
  world.ask("early");
  world.ask("urgent").priority = 1;
  return world.step().granted() == Names{"urgent"} && world.describe().used == 1;
}

bool is_available_when_its_holder_has_left() {
  World world(*konductor_plugin_v1.kinds[0]);
  world.ask("holder");
  world.step();
  if (world.describe_stored().availability != KONDUCTOR_NOT_YET) return false;
  world.release("holder");
  world.step();
  return world.describe_stored().availability == KONDUCTOR_AVAILABLE;
}

}  // namespace

int main() {
  return run_tests({
      {"serves the highest priority", serves_the_highest_priority},
      {"is available when its holder has left", is_available_when_its_holder_has_left},
  });
}

// Runs wherever the plugin is built. tests/unit/plugins in the repository has more tests of its decisions.

#include <konductor/testing.hpp>

namespace {

using namespace konductor::plugin::testing;

bool is_available_for_as_many_items_as_are_free() {
  World world(*konductor_plugin_v1.kinds[0], R"({"items": ["a", "b", "c"]})");
  world.ask("holder").units = 2;
  return world.step().of("holder").given == "a,b" && world.describe_stored().availability == KONDUCTOR_AVAILABLE &&
         world.describe_stored("2").availability == KONDUCTOR_NOT_YET &&
         world.describe_stored("4").availability == KONDUCTOR_WRONG_VALUE;
}

bool counts_a_removed_item_while_it_is_held() {
  World world(*konductor_plugin_v1.kinds[0], R"({"items": ["a"]})");
  world.ask("holder");
  world.step();
  world.spec = R"({"items": ["b"]})";
  const Description facts = world.describe();
  return facts.limit == 2 && facts.used == 1;
}

}  // namespace

int main() {
  return run_tests({
      {"is available for as many items as are free", is_available_for_as_many_items_as_are_free},
      {"counts a removed item while it is held", counts_a_removed_item_while_it_is_held},
  });
}

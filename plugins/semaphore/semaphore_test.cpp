// Runs wherever the plugin is built. tests/unit/plugins in the repository has more tests of its decisions.

#include <konductor/testing.hpp>

namespace {

using namespace konductor::plugin::testing;

bool is_available_for_as_many_permits_as_are_free() {
  World world(*konductor_plugin_v1.kinds[0], R"({"permits": 3})");
  world.ask("early").units = 2;
  TestClaim& important = world.ask("urgent");
  important.units = 2;
  important.priority = 1;
  return world.step().granted() == Names{"urgent"} && world.describe_stored().availability == KONDUCTOR_AVAILABLE &&
         world.describe_stored("2").availability == KONDUCTOR_NOT_YET;
}

bool names_the_holder_of_a_key() {
  World world(*konductor_plugin_v1.kinds[0], R"({"permits": 3, "perKey": {"permits": 1}})");
  world.ask("other").set("spec.key", "test");
  for (const char* name : {"holder", "waiter"}) world.ask(name).set("spec.key", "production");
  return world.step().granted() == Names{"other", "holder"} &&
         world.describe().blocked.at("waiter").behind == Names{"holder"};
}

}  // namespace

int main() {
  return run_tests({
      {"is available for as many permits as are free", is_available_for_as_many_permits_as_are_free},
      {"names the holder of a key", names_the_holder_of_a_key},
  });
}

// Runs wherever the plugin is built. tests/unit/plugins in the repository has more tests of its decisions.

#include <konductor/testing.hpp>

namespace {

using namespace konductor::plugin::testing;

bool grants_at_the_time_that_it_has_stated() {
  World world(*konductor_plugin_v1.kinds[0], R"({"limit": 1, "per": "1s", "burst": 1})");
  world.ask("first");
  world.ask("second");
  if (world.step().granted() != Names{"first"}) return false;
  world.now = world.describe().blocked.at("second").until - 1;
  if (!world.step().granted().empty()) return false;
  ++world.now;
  return world.step().granted() == Names{"second"};
}

bool says_when_it_is_available_again() {
  World world(*konductor_plugin_v1.kinds[0], R"({"limit": 1, "per": "1s", "burst": 1})");
  world.ask("first");
  world.step();
  const Description facts = world.describe_stored();
  return facts.availability == KONDUCTOR_NOT_YET && facts.changes_at == world.now + 1'000'000;
}

}  // namespace

int main() {
  return run_tests({
      {"grants at the time that it has stated", grants_at_the_time_that_it_has_stated},
      {"says when it is available again", says_when_it_is_available_again},
  });
}

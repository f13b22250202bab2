// Runs wherever the plugin is built. tests/unit/plugins in the repository has more tests of its decisions.

#include <konductor/testing.hpp>

namespace {

using namespace konductor::plugin::testing;

bool names_the_writer_that_a_reader_waits_behind() {
  World world(*konductor_plugin_v1.kinds[0]);
  world.ask("early").set("spec.mode", "Read");
  world.ask("writer").set("spec.mode", "Write");
  world.ask("late").set("spec.mode", "Read");
  return world.step().granted() == Names{"early"} && world.describe().blocked.at("late").behind == Names{"writer"};
}

bool has_no_limit_of_readers() {
  World world(*konductor_plugin_v1.kinds[0]);
  for (const char* name : {"first", "second"}) world.ask(name).set("spec.mode", "Read");
  world.step();
  const Description facts = world.describe_stored();
  return facts.limit == KONDUCTOR_NO_LIMIT && facts.used == 2 && facts.availability == KONDUCTOR_NOT_YET;
}

}  // namespace

int main() {
  return run_tests({
      {"names the writer that a reader waits behind", names_the_writer_that_a_reader_waits_behind},
      {"has no limit of readers", has_no_limit_of_readers},
  });
}

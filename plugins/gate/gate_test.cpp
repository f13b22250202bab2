// Runs wherever the plugin is built. tests/unit/plugins in the repository has more tests of its decisions.

#include <konductor/testing.hpp>

namespace {

using namespace konductor::plugin::testing;

bool names_the_object_that_it_waits_for() {
  World world(*konductor_plugin_v1.kinds[0], R"({"conditions": [{"for": "job/load"}]})");
  world.step();
  const Description facts = world.describe_stored();
  return facts.availability == KONDUCTOR_NOT_YET && facts.summary == "0 of 1 met" && facts.dependencies.size() == 1 &&
         facts.dependencies[0].object_name == "load";
}

bool asks_for_its_object_and_opens_by_it() {
  World world(*konductor_plugin_v1.kinds[0], R"({"conditions": [{"for": "configmap/switch:{.data.on}=yes"}]})");
  const std::vector<Need> needs = world.decide().needs;
  if (needs.size() != 1 || needs[0].object_name != "switch") return false;
  TestObject& object = world.show(needs[0].id, R"({"{.data.on}": ["yes"]})");
  if (world.step().shown("phase") != "Waiting") return false;  // it had not asked before
  object.state = KONDUCTOR_UNSYNCED;
  if (world.step().shown("phase") != "Waiting") return false;
  object.state = KONDUCTOR_PRESENT;
  return world.step().shown("phase") == "Open";
}

bool is_available_by_its_stored_phase() {
  World world(*konductor_plugin_v1.kinds[0], R"({"conditions": [{"for": "job/load"}]})");
  world.status = R"({"phase": "Open"})";
  if (world.describe_stored().availability != KONDUCTOR_AVAILABLE) return false;
  world.status = R"({"phase": "Failed"})";
  return world.describe_stored().availability == KONDUCTOR_NEVER;
}

std::string dependency_message(const std::string& stored) {
  World world(*konductor_plugin_v1.kinds[0], R"({"conditions": [{"for": "job/d"}]})");
  world.status = R"({"results": [{"condition": "job/d=Complete", "message": ")" + stored + R"("}]})";
  return world.describe_stored().dependencies.at(0).message;
}

bool drops_only_the_subject_of_a_message() {
  return dependency_message("Job d: 0 of 1 completions") == "0 of 1 completions" &&
         dependency_message("job/d=Complete: forbidden") == "forbidden" &&
         dependency_message("Job d failed: DeadlineExceeded") == "Job d failed: DeadlineExceeded";
}

}  // namespace

int main() {
  return run_tests({
      {"names the object that it waits for", names_the_object_that_it_waits_for},
      {"asks for its object, and opens by it", asks_for_its_object_and_opens_by_it},
      {"is available by its stored phase", is_available_by_its_stored_phase},
      {"drops only the subject of a message", drops_only_the_subject_of_a_message},
  });
}

#include "world.hpp"

#include <konductor/claim.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

/// The plugin as a host sees it: declarations, what it asks for, what it does not understand, and how much it says.
namespace konductor::gate_test {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;

TEST(GatePlugin, decides_without_state_uid_and_times) {
  World world{.spec = {{"conditions", {{{"job", "a"}}}}, {"timeout", "1m"}}, .name = "", .created = 0};
  const Shown shown = decide(world);
  EXPECT_EQ(shown.phase(), "Waiting");
  EXPECT_FALSE(shown.look_again_at);
  EXPECT_FALSE(shown.state);
}

TEST(GatePlugin, does_not_understand_what_the_api_server_refuses) {
  const json one = {{{"job", "a"}}};
  const json specs[] = {json::object(),
                        {{"conditions", json::array()}},
                        {{"conditions", "all"}},
                        {{"conditions", json(65, one[0])}},
                        {{"conditions", one}, {"timeout", "soon"}},
                        {{"conditions", one}, {"latch", "yes"}},
                        {{"conditions", one}, {"policy", "AtLeast"}, {"atLeast", 2}},
                        {{"conditions", one}, {"policy", "AtLeast"}, {"atLeast", 0}},
                        {{"conditions", {{{"job", 7}}}}}};
  for (const json& spec : specs) {
    World world{.spec = spec};
    EXPECT_NE(decide(world).returned, 0) << spec;
  }
  for (const char* state : {"[]", R"({"generation":"first"})", R"({"reached":7})"}) {
    World world{.spec = {{"conditions", one}}, .state = state};
    EXPECT_NE(decide(world).returned, 0) << state;
  }
}

TEST(GatePlugin, says_what_is_wrong_with_a_command_line) {
  const json one = {{{"job", "a"}}};
  const std::pair<json, const char*> cases[] = {
      {{{"conditions", json(65, one[0])}}, "a Gate has 1 to 64 conditions, not 65"},
      {{{"conditions", one}, {"policy", "Some"}}, "policy must be All, Any or AtLeast"},
      {{{"conditions", one}, {"policy", "AtLeast"}},
       "policy AtLeast needs atLeast, and other policies must not have it"},
      {{{"conditions", one}, {"atLeast", 1}}, "policy AtLeast needs atLeast, and other policies must not have it"},
      {{{"conditions", one}, {"policy", "AtLeast"}, {"atLeast", 2}}, "atLeast must be from 1 to the number"},
      {{{"conditions", {{{"for", "pod/a:Ready"}}}}, {"selector", "a=b"}}, "pod/a:Ready has a name and a selector"},
      {{{"conditions", json(2, one[0])}, {"selector", "a=b"}}, "no condition uses the selector"},
      {{{"conditions", one}, {"count", 2}}, "add a selector"},
      {{{"conditions", {{{"for", "pod=Deleted"}}}}, {"selector", "a=b"}, {"count", 2}}, "leave out count"},
      {{{"conditions", {{{"for", "job"}}}}}, "job: this is neither"}};
  for (const auto& [spec, words] : cases) {
    World world{.spec = spec, .name = ""};
    const Shown shown = decide(world);
    EXPECT_NE(shown.returned, 0) << spec;
    EXPECT_THAT(shown.conditions.at("Ready").value("message", ""), HasSubstr(words));
  }
}

TEST(GatePlugin, needs_as_many_conditions_as_the_policy_says_in_any_letter_case) {
  for (const char* policy : {"Any", "any", "ANY"}) {
    World world{.spec = {{"conditions", {{{"job", "a"}, {"missing", "Pass"}}, {{"job", "b"}}}}, {"policy", policy}}};
    EXPECT_EQ(decide(world).phase(), "Open") << policy;
  }
}

TEST(GatePlugin, says_which_condition_somebody_has_to_correct) {
  World world{.spec = {{"conditions", {{{"job", "a"}}, {{"for", "job/b=Done"}}}}}};
  const Shown shown = decide(world);
  EXPECT_EQ(shown.phase(), "Waiting");
  EXPECT_EQ(shown.message(), "job/b=Done: for a Job write one of Complete, Failed, Finished, Exists");
  EXPECT_EQ(shown.conditions.at("Ready")["status"], false);
  EXPECT_EQ(shown.conditions.at("Ready")["reason"], "InvalidCondition");
  EXPECT_EQ(shown.conditions.at("Stalled")["status"], true) << "nothing changes before that";
  EXPECT_THAT(shown.needs, ElementsAre("jobs/a"));
}

TEST(GatePlugin, says_no_more_than_a_host_takes) {
  const std::string quotes(1000, '"');
  World world;
  for (std::size_t i = 0; i < 64; ++i) {
    const std::string name = std::string(250, 'x') + std::to_string(i);
    world.spec["conditions"].push_back({{"job", name}, {"state", "Finished"}});
    const json failed = {{"type", "Failed"},
                         {"status", "True"},
                         {"reason", quotes},
                         {"message", std::string(900, '\n')},
                         {"lastTransitionTime", quotes}};
    world.objects["jobs/" + name] = {{.fields = {{"status.conditions", {failed}}}}};
  }
  world.spec["conditions"][63] = {{"gate", "other"}};
  const std::string long_name(253, 'g');
  world.objects["gates/other"] = {{.fields = {{"status.waitsFor", json(64, long_name)}}}};
  for (std::size_t i = 0; i < 64; ++i)
    world.objects["gates/other"][0].fields["status.waitsFor"][i] = long_name + std::to_string(i);
  const Shown shown = decide(world);
  EXPECT_LT(shown.status.dump().size(), 65536U);
  ASSERT_TRUE(shown.state);
  EXPECT_LT(shown.state->size(), 65536U);
}

TEST(GatePlugin, a_wait_for_it_ends_by_phases_that_its_schema_has) {
  const json phases = json::parse(plugin::view(kind().status_schema))["properties"]["phase"]["enum"];
  EXPECT_THAT(phases,
              ElementsAre("Waiting", plugin::view(kind().wait->open_phase), plugin::view(kind().wait->failed_phase)));
}

}  // namespace
}  // namespace konductor::gate_test

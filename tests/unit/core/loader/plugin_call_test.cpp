#include "core/loader/plugin_call.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <cstdlib>
#include <string>
#include <unistd.h>
#include <utility>

namespace konductor::core {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

constexpr PluginCall of_desk{"/plugins/lamp.so", "Lamp", "lamps", "home", "desk"};
constexpr PluginCall of_flags{"/plugins/lamp.so", "Lamp", "lamps", "home", ""};

TEST(PluginCall, that_hangs_is_described) {
  EXPECT_EQ(
      hang_text(of_desk, 65).view(),
      "the plugin /plugins/lamp.so hangs: it has been deciding on Lamp home/desk for 65 s. To stop this, delete the "
      "object (kubectl -n home delete lamps.sync.konductor.io desk), or remove the plugin: see \"A plugin hangs or "
      "crashes\" in docs/troubleshooting.md");
}

TEST(PluginCall, that_crashes_is_described) {
  const auto text = crash_text(of_desk, SIGSEGV);
  EXPECT_THAT(
      std::string(text.view()),
      HasSubstr("the plugin /plugins/lamp.so crashed (Segmentation fault) while it decided on Lamp home/desk. To "
                "stop this, delete the object (kubectl -n home delete lamps.sync.konductor.io desk), or "));
  EXPECT_THAT(std::string(crash_text(of_desk, 1000).view()), HasSubstr("crashed (unknown signal)"));
}

TEST(PluginCall, without_an_object_advises_to_delete_none) {
  for (const auto& text : {hang_text(of_flags, 5), crash_text(of_flags, SIGFPE)}) {
    EXPECT_THAT(std::string(text.view()), HasSubstr(" on Lamp"));
    EXPECT_THAT(std::string(text.view()), HasSubstr(". To stop this, remove the plugin: "));
    EXPECT_THAT(std::string(text.view()), Not(HasSubstr("kubectl")));
  }
}

TEST(FixedText, cuts_off_what_does_not_fit) {
  const std::string part(1999, 'x');
  FixedText text;
  text.add(part).add(18446744073709551615U).add(part);
  EXPECT_EQ(text.view(), (part + "18446744073709551615" + part).substr(0, 3000));
  text.add("more");
  EXPECT_EQ(text.view().size(), 3000U);
}

/// Returns the `decide` of a plugin whose calls are noted.
auto noted_lamp(void (*act)()) {
  core::KindDeclaration lamp;
  lamp.names = {"Lamp", "lamps", "lamp", ""};
  lamp.group = "example.com";
  lamp.decide = [act](const core::Observation&) -> Result<core::Plan> {
    act();
    return core::Plan{};
  };
  PluginRegistry registry;
  registry.loaded.push_back({"/plugins/lamp.so", {}});
  registry.loaded.front().declaration.kinds.push_back(std::move(lamp));
  note_calls(registry, "test");
  return registry.kinds().front().decide;
}

TEST(NoteCalls, does_not_let_a_plugin_exit_with_0) {
  core::Observation observation;
  observation.ns = "home";
  observation.name = "desk";
  const auto decide = noted_lamp([] { std::exit(0); });  // NOLINT(concurrency-mt-unsafe): the fault under test
  EXPECT_EXIT(static_cast<void>(decide(observation)), ::testing::ExitedWithCode(1),
              "called exit.. while it decided on Lamp home/desk.* delete lamps.example.com desk");
}

TEST(NoteCalls, keeps_an_alarm_of_the_parent) {
  const auto decide = noted_lamp([] {});
  ::alarm(10'000);
  EXPECT_TRUE(decide({}));
  EXPECT_GT(::alarm(0), 5'000U);
}

}  // namespace
}  // namespace konductor::core

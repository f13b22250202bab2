#include "core/loader/plugin_registry.hpp"
#include "plugin_folder.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

namespace konductor::core {
namespace {

using testing::PluginFolder;

const MonoClock no_time = [] { return kube::MonoTime{}; };

TEST(KindPlugin, is_loaded_with_only_the_files_that_could_take_its_name) {
  PluginFolder own, other, foreign, misnamed;
  own.copy_bad("lamp");
  own.copy_bad("no-note");
  own.copy(PLUGIN_DIR "/once.so", "once.so");
  other.copy(MINIMAL_PLUGIN, "minimal.so");
  foreign.copy(BAD_PLUGINS "/elsewhere/lamp.so", "lamp.so");  // of another group
  foreign.copy(MINIMAL_PLUGIN, "minimal.so");
  misnamed.copy_bad("garbage");  // its kind is Lamp
  struct Case {
    const PluginFolder* first;
    const PluginFolder* second;
    std::set<std::string> wanted;
    const char* outcome;
  };
  for (const Case& one :
       {Case{&own, &other, {"lamp"}, "lamp partial"}, Case{&own, &other, {"lamp", "once"}, "lamp once partial"},
        Case{&other, &own, {"lamp"}, "minimal lamp partial"}, Case{&misnamed, &own, {"lamp"}, "garbage partial"},
        Case{&foreign, &own, {"lamp"}, "lamp minimal partial"},
        Case{&own, &other, {"lamp", "hook"}, "lamp once minimal complete"},
        Case{&other, &own, {"minimal"}, "minimal lamp once complete"},
        Case{&own, &other, {"../lamp"}, "lamp once minimal complete"},
        Case{&own, &other, {}, "lamp once minimal complete"}}) {
    const std::vector<PluginDirectory> folders = {{one.first->path()}, {one.second->path()}};
    const auto registry = load_plugins(folders, no_time, one.wanted);
    ASSERT_TRUE(registry);
    std::string outcome;
    for (const auto& plugin : registry->loaded) outcome += plugin.declaration.name + " ";
    EXPECT_EQ(outcome + (registry->is_partial ? "partial" : "complete"), one.outcome);
  }
}

TEST(KindPlugin, does_not_hide_a_missing_directory) {
  PluginFolder folder;
  folder.copy_bad("lamp");
  const std::vector<PluginDirectory> folders = {{folder.path()}, {folder.path() / "absent"}};
  EXPECT_FALSE(load_plugins(folders, no_time, {"lamp"}));
}

}  // namespace
}  // namespace konductor::core

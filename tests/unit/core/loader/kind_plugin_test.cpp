#include "core/loader/plugin_registry.hpp"
#include "plugin_folder.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace konductor::core {
namespace {

using testing::PluginFolder;

const MonoClock no_time = [] { return kube::MonoTime{}; };

TEST(KindPlugin, is_the_only_one_that_is_loaded) {
  PluginFolder folder;
  folder.copy_bad("lamp");
  folder.copy(MINIMAL_PLUGIN, "minimal.so");
  const std::vector<PluginDirectory> folders = {{folder.path()}};
  const auto registry = load_plugin_of("lamp", folders, no_time);
  ASSERT_TRUE(registry);
  ASSERT_EQ(registry->kinds().size(), 1U);
  EXPECT_EQ(registry->kinds()[0].names.singular, "lamp");
}

TEST(KindPlugin, is_nothing_if_it_is_of_another_group_and_may_have_to_yield_its_name) {
  PluginFolder folder;
  folder.copy(BAD_PLUGINS "/elsewhere/lamp.so", "lamp.so");
  const std::vector<PluginDirectory> folders = {{folder.path()}};
  EXPECT_FALSE(load_plugin_of("lamp", folders, no_time));
}

TEST(KindPlugin, is_nothing_if_another_plugin_may_serve_the_kind) {
  PluginFolder folder, other;
  folder.copy_bad("garbage");  // its kind is Lamp
  folder.copy(MINIMAL_PLUGIN, "minimal.so");
  other.copy_bad("lamp");
  const std::vector<PluginDirectory> one = {{folder.path()}}, both = {{folder.path()}, {other.path()}};
  EXPECT_FALSE(load_plugin_of("lamp", one, no_time)) << "no plugin has this name";
  EXPECT_FALSE(load_plugin_of("minimal", one, no_time)) << "the plugin has this name, but no kind has";
  EXPECT_FALSE(load_plugin_of("lamp", both, no_time)) << "the other directory comes first";
  for (const char* const word : {"", "../lamp", "--help", "Lamp"}) EXPECT_FALSE(load_plugin_of(word, one, no_time));
}

}  // namespace
}  // namespace konductor::core

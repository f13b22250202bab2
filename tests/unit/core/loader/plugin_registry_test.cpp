#include "core/loader/plugin_registry.hpp"

#include "plugin_folder.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

namespace konductor::core {
namespace {

namespace fs = std::filesystem;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using testing::PluginFolder;

const MonoClock still = [] { return kube::MonoTime{}; };

std::vector<std::string> names(const PluginRegistry& registry) {
  std::vector<std::string> found;
  for (const auto& plugin : registry.loaded) found.push_back(plugin.declaration.name);
  return found;
}

TEST(PluginRegistry, loads_the_good_and_names_the_bad) {
  PluginFolder folder;
  folder.copy(MINIMAL_PLUGIN, "minimal.so");
  folder.copy_bad("wrong-major");
  folder.copy_bad("throws");
  folder.copy_bad("garbage");
  folder.write("notes.txt", "no plugin, and not looked at");
  fs::create_directory(folder.path() / "a.so");
  const std::vector<PluginDirectory> folders = {{folder.path()}};
  const auto registry = load_plugins(folders, still);
  ASSERT_TRUE(registry) << registry.error().detail;
  EXPECT_THAT(names(*registry), ElementsAre("garbage", "minimal"));
  ASSERT_EQ(registry->refused.size(), 3U);
  EXPECT_THAT(registry->refused[0].reason, HasSubstr("a.so is a directory"));
  EXPECT_THAT(registry->refused[1].reason, HasSubstr("no lamp today"));
  EXPECT_EQ(registry->refused[2].file, folder.path() / "wrong-major.so");
  EXPECT_THAT(registry->refused[2].reason, HasSubstr("expected 1"));
  ASSERT_EQ(registry->kinds().size(), 2U);
  EXPECT_EQ(registry->kinds()[1].names.kind, "Hook");
}

TEST(PluginRegistry, refuses_the_later_of_two_plugins_that_share_a_name) {
  PluginFolder first, second;
  first.copy_bad("garbage");
  first.copy_bad("out-of-range");
  first.copy(MINIMAL_PLUGIN, "minimal.so");
  second.copy(MINIMAL_PLUGIN, "minimal.so");
  const std::vector<PluginDirectory> folders = {{first.path()}, {second.path()}};
  const auto registry = load_plugins(folders, still);
  ASSERT_TRUE(registry) << registry.error().detail;
  EXPECT_THAT(names(*registry), ElementsAre("garbage", "minimal"));
  ASSERT_EQ(registry->refused.size(), 2U);
  EXPECT_THAT(
      registry->refused[0].reason,
      HasSubstr("the name \"lamps\" of Lamp is taken by Lamp of plugin garbage, from " + first.path().string()));
  EXPECT_THAT(registry->refused[1].reason,
              HasSubstr("the plugin minimal is already loaded from " + first.path().string()));
  EXPECT_FALSE(registry->refused[0].is_replaced) << "both are in one directory";
  EXPECT_TRUE(registry->refused[1].is_replaced);
}

TEST(PluginRegistry, gives_a_name_of_two_groups_to_the_first_directory_and_there_to_our_group) {
  PluginFolder ours, theirs, both;
  ours.copy_bad("lamp");
  theirs.copy(BAD_PLUGINS "/elsewhere/lamp.so", "lamp.so");
  both.copy_bad("foreign-lamp");
  both.copy_bad("garbage");
  const auto words = [](const std::vector<PluginDirectory>& folders) {
    std::vector<std::string> found;
    for (const auto& kind : load_plugins(folders, still).value().kinds()) found.push_back(kind.display_name());
    return found;
  };
  EXPECT_THAT(words({{ours.path()}, {theirs.path()}}), ElementsAre("lamp", "lamp.lamps.example.com"));
  EXPECT_THAT(words({{theirs.path()}, {ours.path()}}), ElementsAre("lamp", "lamp.sync.konductor.io"));
  EXPECT_THAT(words({{both.path()}}), ElementsAre("lamp.lamps.example.com", "lamp"));
}

TEST(PluginRegistry, prefers_the_plugin_that_is_named_for_its_kind) {
  PluginFolder folder;
  folder.copy_bad("garbage");
  folder.copy_bad("lamp");
  folder.copy(MINIMAL_PLUGIN, "minimal.so");
  const std::vector<PluginDirectory> folders = {{folder.path()}};
  const auto registry = load_plugins(folders, still);
  ASSERT_TRUE(registry) << registry.error().detail;
  EXPECT_THAT(names(*registry), ElementsAre("lamp", "minimal"));
  ASSERT_EQ(registry->refused.size(), 1U);
  EXPECT_EQ(registry->refused[0].reason,
            (folder.path() / "garbage.so").string() +
                " is refused: the name \"lamps\" of Lamp is taken by Lamp of plugin lamp, from " +
                (folder.path() / "lamp.so").string());

  PluginFolder earlier, later;
  earlier.copy_bad("garbage");
  later.copy_bad("lamp");
  const std::vector<PluginDirectory> own_first = {{earlier.path()}, {later.path()}};
  const auto replaced = load_plugins(own_first, still);
  ASSERT_TRUE(replaced) << replaced.error().detail;
  EXPECT_THAT(names(*replaced), ElementsAre("garbage"));
}

TEST(PluginRegistry, prefers_an_installed_plugin_to_one_of_a_trusted_folder) {
  PluginFolder installed, third_party;
  installed.copy_bad("garbage");
  third_party.copy_bad("lamp");
  const std::vector<std::string> installed_flag = {installed.path()}, trusted = {third_party.path()};
  const auto registry = load_plugins(plugin_directories(installed_flag, trusted, "", ""), still);
  ASSERT_TRUE(registry) << registry.error().detail;
  EXPECT_THAT(names(*registry), ElementsAre("garbage"));
  ASSERT_EQ(registry->refused.size(), 1U);
  EXPECT_THAT(registry->refused[0].reason, ::testing::AllOf(HasSubstr((third_party.path() / "lamp.so").string()),
                                                            HasSubstr((installed.path() / "garbage.so").string())));
}

TEST(PluginRegistry, names_folders_without_plugins) {
  PluginFolder folder, empty;
  folder.copy(MINIMAL_PLUGIN, "minimal.so");
  empty.write("minimal.so.dpkg-new", "");
  const std::vector<PluginDirectory> folders = {{empty.path()}, {folder.path()}};
  const auto registry = load_plugins(folders, still);
  ASSERT_TRUE(registry) << registry.error().detail;
  EXPECT_THAT(names(*registry), ElementsAre("minimal"));
  EXPECT_THAT(registry->empty, ElementsAre(empty.path().string()));
}

TEST(PluginRegistry, is_an_error_when_a_folder_cannot_be_read) {
  PluginFolder folder;
  const auto file = folder.write("file", "");
  for (const auto& path : {folder.path() / "missing", file}) {
    const std::vector<PluginDirectory> folders = {{path}};
    const auto registry = load_plugins(folders, still);
    ASSERT_FALSE(registry);
    EXPECT_EQ(registry.error().code, Errc::bad_config);
    EXPECT_THAT(registry.error().detail, HasSubstr("cannot read the plugin directory " + path.string()));
  }
}

TEST(PluginRegistry, finds_its_folders) {
  using Words = std::vector<std::string>;
  struct Case {
    Words flags, trusted;
    const char* environment;
    Words expected;  // with "!" before those that are trusted
  };
  const Case cases[] = {
      {{"/a", "/b"}, {}, "/c", {"/a", "/b"}},      {{}, {}, "/c::/d", {"/c", "/d"}},
      {{}, {}, "", {"/usr/lib/konductor/1"}},      {{}, {"/open"}, "", {"/usr/lib/konductor/1", "!/open"}},
      {{"/a"}, {"/open"}, "/c", {"/a", "!/open"}}, {{"/open/", "/a"}, {"/open"}, "", {"!/open/", "/a"}},
      {{}, {"/d/"}, "/c:/d", {"/c", "!/d"}},
  };
  for (const auto& test : cases) {
    Words found;
    for (const auto& folder : plugin_directories(test.flags, test.trusted, test.environment, "/usr/bin/x"))
      found.push_back((folder.trusted ? "!" : "") + folder.path.string());
    EXPECT_EQ(found, test.expected);
  }
  EXPECT_EQ(plugin_directories({}, {}, "", "/src/build/bin/x").front().path, "/src/build/lib/konductor/1");
}

}  // namespace
}  // namespace konductor::core

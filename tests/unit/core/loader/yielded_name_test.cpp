// Konductor's Window has KONDUCTOR_YIELDS_NAME, and meets plugins of others that have a kind Window too.
#include "core/loader/plugin_registry.hpp"
#include "core/model/claim_list.hpp"
#include "plugin_folder.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <list>
#include <set>
#include <string>
#include <vector>

namespace konductor::core {
namespace {

using DirectoryFiles = std::vector<std::vector<std::string>>;  // for each directory, the files that it has copies of

constexpr const char* official_window = PLUGIN_DIR "/window.so";
constexpr const char* vendor_window = BAD_PLUGINS "/windows/vendor.example.com/window.so";
constexpr const char* vendor_maintenance = BAD_PLUGINS "/windows/vendor.example.com/maintenance.so";
constexpr const char* in_group_window = BAD_PLUGINS "/windows/sync.konductor.io/window.so";
constexpr const char* in_group_maintenance = BAD_PLUGINS "/windows/sync.konductor.io/maintenance.so";

PluginRegistry load_copies(const DirectoryFiles& files, const std::set<std::string>& wanted = {}) {
  std::list<testing::PluginFolder> folders;
  std::vector<PluginDirectory> directories;
  for (const auto& of_directory : files) {
    directories.push_back({folders.emplace_back().path()});
    for (const std::string& file : of_directory) folders.back().copy(file, std::filesystem::path(file).filename());
  }
  return load_plugins(directories, [] { return kube::MonoTime{}; }, wanted).value();
}

/// Returns the group of the kind that a command with this word gets, if it loads only the plugins that it needs.
std::string group_for_word(const DirectoryFiles& files, const std::string& word) {
  const auto kinds = load_copies(files, {word}).kinds();
  const KindDeclaration* kind = kind_named(kinds, word);
  return kind == nullptr ? "none" : kind->group;
}

TEST(YieldedName, goes_to_the_kind_of_another_group_in_any_directory) {
  for (const DirectoryFiles& files : std::vector<DirectoryFiles>{{{official_window, vendor_maintenance}},
                                                                 {{official_window}, {vendor_maintenance}},
                                                                 {{vendor_maintenance}, {official_window}},
                                                                 {{official_window}, {MINIMAL_PLUGIN}, {vendor_window}},
                                                                 {{vendor_window}, {official_window}}}) {
    SCOPED_TRACE(::testing::PrintToString(files));
    const auto all = load_copies(files);
    EXPECT_TRUE(all.refused.empty());
    for (const auto& kind : all.kinds())
      EXPECT_EQ(kind.yields_name, kind.full_name() == "window.sync.konductor.io") << kind.full_name();
    EXPECT_EQ(group_for_word(files, "window"), "vendor.example.com");
    EXPECT_EQ(group_for_word(files, "windows"), "vendor.example.com");
    EXPECT_EQ(group_for_word(files, "window.sync.konductor.io"), "sync.konductor.io");
  }
}

TEST(YieldedName, is_kept_if_no_other_kind_has_it) {
  const DirectoryFiles files = {{official_window}, {MINIMAL_PLUGIN}};
  const auto kinds = load_copies(files).kinds();
  ASSERT_EQ(kinds.size(), 2U);
  EXPECT_EQ(kinds[0].display_name(), "window") << "the order is that of the directories";
  EXPECT_EQ(group_for_word(files, "window"), "sync.konductor.io");
  EXPECT_EQ(group_for_word(files, "window.sync.konductor.io"), "sync.konductor.io");
}

TEST(YieldedName, leaves_the_objects_of_the_same_group_to_the_other_plugin) {
  for (const DirectoryFiles& files : std::vector<DirectoryFiles>{{{official_window, in_group_maintenance}},
                                                                 {{official_window}, {in_group_maintenance}},
                                                                 {{official_window}, {in_group_window}},
                                                                 {{in_group_window}, {official_window}}}) {
    SCOPED_TRACE(::testing::PrintToString(files));
    for (const std::set<std::string>& wanted : {std::set<std::string>{}, std::set<std::string>{"window"}}) {
      const auto kinds = load_copies(files, wanted).kinds();
      ASSERT_EQ(kinds.size(), 1U);
      EXPECT_FALSE(kinds[0].can_yield_name);
    }
    const auto all = load_copies(files);
    ASSERT_EQ(all.refused.size(), 1U);
    EXPECT_TRUE(all.refused[0].is_replaced);
    EXPECT_THAT(all.refused[0].reason, ::testing::HasSubstr("Only " + all.loaded.at(0).file + " stays in use"));
  }
}

TEST(YieldedName, lets_an_earlier_directory_override_the_plugin) {
  const auto all = load_copies({{official_window}, {official_window}});
  ASSERT_EQ(all.refused.size(), 1U);
  EXPECT_TRUE(all.refused[0].is_replaced);
  EXPECT_THAT(all.refused[0].reason, ::testing::EndsWith("is already loaded from " + all.loaded.at(0).file));
}

}  // namespace
}  // namespace konductor::core

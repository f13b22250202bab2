#include "kube/config/kuberc.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace konductor::kube {
namespace {

std::string kuberc_with(const std::string& policy, const std::string& entries = {}) {
  return "apiVersion: kubectl.config.k8s.io/v1beta1\nkind: Preference\ncredentialPluginPolicy: " + policy + "\n" +
         (entries.empty() ? "" : "credentialPluginAllowlist: " + entries + "\n");
}

TEST(Kuberc, gives_the_commands_that_may_run) {
  using Commands = std::vector<std::string>;
  const std::vector<std::pair<std::string, Allowlist>> cases{
      {"", std::nullopt},
      {"aliases: [not closed", std::nullopt},
      {"# credentialPluginPolicy: DenyAll\n", std::nullopt},
      {kuberc_with("AllowAll"), std::nullopt},
      {kuberc_with("''"), std::nullopt},
      {kuberc_with("DenyAll"), Commands{}},
      {"{\"credentialPluginPolicy\": \"DenyAll\"}", Commands{}},
      {"---\r\nkind: Other\r\n--- # ours\r\ncredentialPluginPolicy: DenyAll\r\n", Commands{}},
      {kuberc_with("DenyAll") + "---\n" + kuberc_with("AllowAll"), Commands{}},
      {kuberc_with("Allowlist", "[{command: a}, {name: /bin/b}, {name: c, command: c}]"),
       Commands{"a", "/bin/b", "c"}}};
  for (const auto& [text, expected] : cases) {
    const auto allowlist = parse_kuberc(text);
    ASSERT_TRUE(allowlist) << text;
    EXPECT_EQ(*allowlist, expected) << text;
  }
}

TEST(Kuberc, refuses_a_policy_with_a_mistake) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {kuberc_with("[DenyAll"), "not valid YAML"},
      {kuberc_with("denyall"), "must be AllowAll, DenyAll or Allowlist"},
      {kuberc_with("false"), "must be AllowAll, DenyAll or Allowlist"},
      {kuberc_with("", "[{command: a}]"), "needs credentialPluginPolicy: Allowlist"},
      {kuberc_with("AllowAll", "[]"), "needs credentialPluginPolicy: Allowlist"},
      {kuberc_with("Allowlist"), "at least one entry"},
      {kuberc_with("Allowlist", "[]"), "at least one entry"},
      {kuberc_with("Allowlist", "[a]"), "entry 1 "},
      {kuberc_with("Allowlist", "[{command: a}, {name: b, command: c}]"), "entry 2 "}};
  for (const auto& [text, expected] : cases) {
    const auto allowlist = parse_kuberc(text);
    ASSERT_FALSE(allowlist) << text;
    EXPECT_THAT(allowlist.error().detail, testing::HasSubstr(expected));
  }
}

TEST(Kuberc, allows_a_command_by_its_name_or_its_path) {
  std::map<std::string, std::string> paths{
      {"login", "/bin/login"}, {"/bin/login", "/bin/login"}, {"/tmp/login", "/tmp/login"}};
  const auto locate = [&paths](const std::string& command) { return paths[command]; };
  const std::vector<std::tuple<std::string, std::string, bool>> cases{
      {"login", "login", true},      {"login", "/bin/login", true},  {"/bin/login", "login", true},
      {"missing", "missing", true},  {"/tmp/login", "login", false}, {"login", "/tmp/login", false},
      {"missing", "also-not", false}};
  for (const auto& [command, entry, expected] : cases)
    EXPECT_EQ(is_in_allowlist(command, {entry}, locate), expected) << command << " by " << entry;
}

}  // namespace
}  // namespace konductor::kube

// Kinds of several API groups, also with one name.
#include "kondctl/client/missing_role.hpp"
#include "kondctl/commands/command_line.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/completion.hpp"
#include "kondctl/commands/example.hpp"
#include "kondctl/commands/explanation.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace konductor::kondctl::groups_test {
namespace {

using testing::HasSubstr;
using Words = std::vector<std::string>;

// A vendor's widget that yields its name, our widget, and a vendor's kind whose singular is the short name of both.
const std::vector<core::KindDeclaration>& kinds() {
  static const std::vector<core::KindDeclaration> all = [] {
    std::vector<core::KindDeclaration> made(3, test::widget_kind());
    made[0].group = "example.com";
    made[0].yields_name = true;
    made[2].group = "example.com.au";
    made[2].names = {"Wg", "wgs", "wg", ""};
    return made;
  }();
  return all;
}

// Returns the full name of the kind that a command line is about, or what kondctl answers instead.
std::string meant(const Words& words) {
  const CommandLine line = parse_command_line(words, kinds());
  if (const auto* early_exit = std::get_if<EarlyExit>(&line)) return early_exit->out + early_exit->err;
  const auto& invocation = std::get<Invocation>(line);
  if (const auto* manual = std::get_if<ManualOptions>(&invocation.options)) return manual->kind;
  return std::get<ActionOptions>(invocation.options).kind->full_name();
}

TEST(KindGroups, one_kind_has_the_name_and_each_has_its_full_name) {
  for (const auto& [word, kind] :
       std::vector<std::pair<std::string, std::string>>{{"widget", "widget.sync.konductor.io"},
                                                        {"widgets", "widget.sync.konductor.io"},
                                                        {"widget.sync.konductor.io", "widget.sync.konductor.io"},
                                                        {"widget.example.com", "widget.example.com"},
                                                        {"widgets.example.com", "widget.example.com"},
                                                        {"wg.example.com", "widget.example.com"},
                                                        {"wg", "wg.example.com.au"},
                                                        {"wg.example.com.au", "wg.example.com.au"}}) {
    EXPECT_EQ(meant({word, "run", "q", "--", "true"}), kind) << word;
    EXPECT_EQ(meant({"status", word}), kind) << word;
    EXPECT_EQ(meant({"status", word + "/q"}), kind) << word;
  }
}

TEST(KindGroups, unknown_group_is_not_taken_for_a_known_one) {
  EXPECT_THAT(meant({"status", "widget.example.org/q"}),
              HasSubstr(R"(no kind "widget.example.org"; the kinds are: widget.example.com, widget, wg)"));
}

TEST(KindGroups, help_and_manual_use_the_word_of_the_kind) {
  EXPECT_EQ(example(kinds().front(), kinds().front().commands[0]), "kondctl widget.example.com take my-widget --wait");
  EXPECT_EQ(meant({"man", "widget.sync.konductor.io"}), "widget");
  EXPECT_EQ(meant({"man", "widget.example.com"}), "widget.example.com");
}

TEST(KindGroups, explain_reads_the_group_before_the_fields) {
  const auto explained = [](const std::string& path) {
    const auto text = explain(kinds(), path);
    return text ? *text : text.error().detail;
  };
  EXPECT_THAT(explained("widget.spec.ttl"), HasSubstr("GROUP:      sync.konductor.io\n"));
  EXPECT_THAT(explained("widget.example.com"), HasSubstr("GROUP:      example.com\n"));
  EXPECT_THAT(explained("ticket.example.com.spec.size"), HasSubstr("FIELD: size <integer>"));
  EXPECT_THAT(explained("ticket.example.com.au.spec"), HasSubstr("GROUP:      example.com.au\n"));
}

TEST(KindGroups, completion_follows_full_names) {
  const CommandDescription commands = CommandTree(kinds()).describe();
  EXPECT_EQ(complete(commands, Words{"widget.e"}).candidates.at(0).text, "widget.example.com");
  EXPECT_EQ(complete(commands, Words{"widget.example.com", "take", ""}).kind, &kinds().front());
  EXPECT_EQ(complete(commands, Words{"widget.sync.konductor.io", "take", ""}).kind, &kinds().at(1));
  EXPECT_EQ(complete(commands, Words{"plugin", "verify", ""}).lookup, Completion::Lookup::files);
}

TEST(KindGroups, missing_role_is_for_the_group_that_refused) {
  const kube::MissingPermission right{
      .user = "ann", .verb = "create", .resource = "tickets", .group = "example.com", .ns = "team"};
  const std::string role = missing_role(right, core::Action::acquire, kinds());
  EXPECT_THAT(role, HasSubstr("konductor-widgets.example.com-user"));
  EXPECT_THAT(role, testing::Not(HasSubstr("sync.konductor.io")));
  EXPECT_THAT(allowing_command(right, core::Action::acquire, kinds().front()),
              HasSubstr("--clusterrole=konductor-user"));
  EXPECT_EQ(allowing_command(right, core::Action::acquire, kinds().at(1)), "");
}

}  // namespace
}  // namespace konductor::kondctl::groups_test

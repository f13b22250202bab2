#include "kondctl/commands/object_name.hpp"

#include "kondctl/commands/command_line.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <sstream>
#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl::test {
namespace {

TEST(ObjectName, may_have_a_namespace_before_it) {
  for (const auto& [text, ns, name] : {std::array{"q", "", "q"}, {"team-a/q", "team-a", "q"}, {"0/1", "0", "1"}}) {
    const auto typed = parse_object_name(text);
    ASSERT_TRUE(typed) << text;
    EXPECT_EQ(*typed, (kube::NamespacedName{ns, name})) << text;
  }
}

TEST(ObjectName, is_refused_with_what_is_wrong) {
  const std::string forms = "write NAME, or NAMESPACE/NAME for another namespace";
  struct Case {
    std::string text, says;
  };
  for (const Case& one :
       {Case{"a/b/c", "the name \"a/b/c\" is invalid: " + forms}, Case{"/x", "the name \"/x\" is invalid: " + forms},
        Case{"x/", "the name \"x/\" is invalid: " + forms}, Case{"/", "the name \"/\" is invalid: " + forms},
        Case{"//", "the name \"//\" is invalid: " + forms}, Case{"", "the name \"\" is invalid: must not be empty"},
        Case{"team/Q", "the name \"Q\" is invalid: must consist of lower-case letters, digits and '-', it has \"Q\""},
        Case{"Team/q",
             "the namespace \"Team\" is invalid: must consist of lower-case letters, digits and '-', it has \"T\""},
        Case{"../q",
             "the namespace \"..\" is invalid: must consist of lower-case letters, digits and '-', it has \".\""},
        Case{std::string(64, 'a') + "/q", "the namespace \"" + std::string(64, 'a') +
                                              "\" is invalid: must have at most 63 characters, it has 64"}}) {
    const auto typed = parse_object_name(one.text);
    ASSERT_FALSE(typed) << one.text;
    EXPECT_EQ(typed.error().code, Errc::bad_config);
    EXPECT_EQ(typed.error().detail, one.says);
  }
}

CommandLine typed(const std::string& line) {
  static const std::vector<core::KindDeclaration> kinds{widget_kind(), party_kind()};
  std::istringstream words(line);
  std::vector<std::string> args;
  for (std::string word; words >> word;) args.push_back(word);
  return parse_command_line(args, kinds);
}

TEST(ObjectName, may_have_a_namespace_in_every_command) {
  for (const std::string line :
       {"-n team-b widget take team-a/q", "widget run team-a/q -n team-b -- true", "widget giveback team-a/q -n team-b",
        "widget look team-a/q -n team-b", "status widget team-a/q -n team-b", "status widget/team-a/q -n team-b",
        "party come team-a/q -n team-b", "party attend team-a/q -n team-b"}) {
    const CommandLine parsed = typed(line);
    const auto* got = std::get_if<Invocation>(&parsed);
    ASSERT_NE(got, nullptr) << line;
    EXPECT_EQ(got->if_action()->name_ns, "team-a") << line;
    EXPECT_EQ(got->if_action()->name, "q") << line;
    EXPECT_EQ(got->global.ns, "team-b") << line;
  }
}

TEST(ObjectName, is_repeated_with_its_namespace_where_a_command_is_corrected) {
  for (const auto& [line, says] : {std::array{"take widget team-a/q", "`kondctl widget take team-a/q`"},
                                   {"widget run team-a/q", "kondctl widget run team-a/q -- COMMAND"}}) {
    EXPECT_THAT(std::get<EarlyExit>(typed(line)).err, testing::HasSubstr(says));
  }
}

}  // namespace
}  // namespace konductor::kondctl::test

#include "kondctl/commands/completion.hpp"

#include "kondctl/commands/command_tree.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::kondctl::test {
namespace {

using Lookup = Completion::Lookup;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Not;

const std::vector<core::KindDeclaration>& completed_kinds() {
  static const std::vector<core::KindDeclaration> all = [] {
    std::vector<core::KindDeclaration> made{widget_kind(), party_kind()};
    made[0].spec_schema = R"({"properties": {"finish": {"type": "string", "enum": ["Matt", "Glossy"]},
        "parts": {"type": "array", "items": {"properties": {"of": {"type": "string", "enum": ["Iron", "Wood"]}}}}}})";
    const core::FlagDeclaration finish{"finish", "FINISH", "the look", "spec.finish", core::ValueType::string};
    const core::FlagDeclaration of{"of", "STUFF", "a part's", "spec.parts[].of", core::ValueType::string};
    made[0].commands.push_back({core::Action::create, "make", "Make one", {finish, of}, {}});
    return made;
  }();
  return all;
}

Completion at(const std::vector<std::string>& words) {
  return complete(CommandTree(completed_kinds()).describe(), words);
}

std::vector<std::string> offered(const std::vector<std::string>& words) {
  std::vector<std::string> texts;
  for (const Completion::Candidate& word : at(words).candidates) texts.push_back(word.text);
  return texts;
}

TEST(Completion, offers_kinds_and_the_hosts_words_at_first) {
  EXPECT_THAT(offered({""}), ElementsAre("widget", "party", "status", "why", "top", "dashboard", "history", "check",
                                         "serve", "plugin", "version", "completion", "explain", "man"));
  EXPECT_THAT(offered({"w"}), ElementsAre("widget", "why"));
  EXPECT_THAT(offered({"zzz"}), IsEmpty());
}

TEST(Completion, offers_the_verbs_of_a_kind_by_each_of_its_names) {
  for (const std::string kind : {"widget", "widgets", "wg"}) {
    EXPECT_THAT(offered({kind, ""}), ElementsAre("take", "run", "giveback", "look", "list", "make")) << kind;
  }
  EXPECT_THAT(offered({"-n", "team", "party", "l"}), ElementsAre("look", "list"));
  EXPECT_THAT(offered({"status", ""}), ElementsAre("widget", "party"));
}

TEST(Completion, asks_for_objects_of_any_type_after_why) {
  const auto asked = [](const std::vector<std::string>& words) {
    const Completion got = at(words);
    return got.lookup == Lookup::objects ? got.type + "|" + got.global.ns + "|" + got.before + "|" + got.prefix
                                         : "nothing";
  };
  EXPECT_EQ(asked({"why", "jo"}), "|||jo");
  EXPECT_EQ(asked({"why", "job/re"}), "job||job/|re");
  EXPECT_EQ(asked({"why", "job/team/re"}), "job|team|job/team/|re");
  EXPECT_EQ(asked({"why", "job", "re"}), "job|||re");
  EXPECT_EQ(asked({"why", "job/report", ""}), "nothing");
}

TEST(Completion, offers_slot_and_not_its_former_name) {
  EXPECT_THAT(offered({"widget", "take", "q", "--"}), testing::AllOf(Contains("--slot"), Not(Contains("--as"))));
}

TEST(Completion, asks_for_names_of_the_kind_once) {
  const Completion got = at({"widget", "take", "q-"});
  EXPECT_EQ(got.lookup, Lookup::primitives);
  EXPECT_EQ(got.kind->names.kind, "Widget");
  EXPECT_EQ(got.prefix, "q-");
  EXPECT_EQ(at({"status", "pt", ""}).lookup, Lookup::primitives);
  EXPECT_EQ(at({"widget", "take", "q", ""}).lookup, Lookup::nothing);
  EXPECT_EQ(at({"widget", "list", ""}).lookup, Lookup::nothing);
}

TEST(Completion, knows_where_to_ask) {
  const Completion got = at({"-n", "team", "widget", "look", "--context=c", "--kubeconfig", "f", ""});
  EXPECT_EQ(got.global.ns, "team");
  EXPECT_EQ(got.global.context, "c");
  EXPECT_EQ(got.global.kubeconfig, "f");
  EXPECT_EQ(got.lookup, Lookup::primitives);
}

TEST(Completion, asks_another_namespace_for_its_names) {
  const Completion got = at({"-n", "team", "widget", "take", "team-a/q-"});
  EXPECT_EQ(got.lookup, Lookup::primitives);
  EXPECT_EQ(got.global.ns, "team-a");
  EXPECT_EQ(got.before, "team-a/");
  EXPECT_EQ(got.prefix, "q-");
  for (const std::string odd : {"/q", "../q", "A/q"}) EXPECT_EQ(at({"widget", "take", odd}).global.ns, "") << odd;
}

TEST(Completion, offers_flags_of_the_command_and_of_all_commands) {
  EXPECT_THAT(offered({"widget", "take", "--"}), Contains("--size"));
  EXPECT_THAT(offered({"widget", "take", "q", "--"}), Contains("--namespace"));
  EXPECT_THAT(offered({"widget", "giveback", "--"}), Not(Contains("--size")));
  EXPECT_THAT(offered({"widget", "take", "--si"}), ElementsAre("--size"));
  EXPECT_EQ(at({"widget", "take", "--si"}).candidates[0].help, "how much");
}

TEST(Completion, offers_the_values_of_a_reset_from_the_schema_of_the_primitive) {
  std::vector all = completed_kinds();
  all[0].commands.back().action = core::Action::reset;
  const std::vector<std::string> line{"widget", "make", "q", "--of", "I"};
  const Completion got = complete(CommandTree(all).describe(), line);
  ASSERT_EQ(got.candidates.size(), 1U);
  EXPECT_EQ(got.candidates[0].text, "Iron");
}

TEST(Completion, offers_values_where_there_are_few) {
  EXPECT_THAT(offered({"widget", "list", "-o", ""}), ElementsAre("json", "yaml", "name", "wide", "table"));
  EXPECT_THAT(offered({"widget", "list", "--output=y"}), ElementsAre("--output=yaml"));
  EXPECT_THAT(offered({"widget", "list", "--output", "=", "y"}), ElementsAre("yaml")) << "as bash cuts it";
  EXPECT_THAT(offered({"widget", "list", "--output", "="}), ElementsAre("json", "yaml", "name", "wide", "table"));
  EXPECT_THAT(offered({"widget", "make", "--finish", "G"}), ElementsAre("Glossy"));
  EXPECT_THAT(offered({"widget", "make", "--of", "Iron", "--of", ""}), ElementsAre("Iron", "Wood"));
  EXPECT_THAT(offered({"completion", ""}), ElementsAre("bash", "zsh", "fish"));
  EXPECT_THAT(offered({"explain", "p"}), ElementsAre("party", "pod"));
}

TEST(Completion, asks_for_namespaces_claims_and_files_by_the_flag) {
  EXPECT_EQ(at({"widget", "list", "-n", ""}).lookup, Lookup::namespaces);
  EXPECT_EQ(at({"widget", "giveback", "q", "--claim", ""}).lookup, Lookup::claims);
  EXPECT_EQ(at({"widget", "giveback", "q", "--claim=x"}).before, "--claim=");
  EXPECT_EQ(at({"--kubeconfig", ""}).lookup, Lookup::files);
  EXPECT_EQ(at({"--plugin-dir", "/t"}).lookup, Lookup::files);
  EXPECT_EQ(at({"widget", "take", "q", "--ttl", ""}).lookup, Lookup::nothing);
  EXPECT_THAT(offered({"widget", "take", "q", "--ttl", ""}), IsEmpty());
  EXPECT_EQ(at({"widget", "take", "q", "--", "ls", "-"}).lookup, Lookup::files);
}

TEST(Completion, survives_whatever_was_typed) {
  for (const std::vector<std::string>& words : std::vector<std::vector<std::string>>{{},
                                                                                     {"="},
                                                                                     {"-"},
                                                                                     {"--"},
                                                                                     {"--=", ""},
                                                                                     {"-n"},
                                                                                     {"=", "=", "="},
                                                                                     {"wodget", ""},
                                                                                     {"--nope=", "x"},
                                                                                     {"\x1b[2J", ""}}) {
    EXPECT_NE(at(words).lookup, Lookup::claims);
  }
}

TEST(CompletionScript, is_there_for_three_shells) {
  for (const std::string shell : {"bash", "zsh", "fish"}) {
    EXPECT_THAT(completion_script(shell), testing::HasSubstr("__complete -- ")) << shell;
  }
  EXPECT_EQ(completion_script("tcsh"), "");
}

}  // namespace
}  // namespace konductor::kondctl::test

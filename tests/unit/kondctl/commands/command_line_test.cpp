#include "kondctl/commands/command_line.hpp"

#include "kube/values/text.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using testing::HasSubstr;
using testing::Not;

const std::vector<core::KindDeclaration>& kinds() {
  static const std::vector<core::KindDeclaration> all{widget_kind(), party_kind()};
  return all;
}

std::vector<std::string> words(const std::string& line) {
  std::istringstream in(line);
  std::vector<std::string> args;
  for (std::string word; in >> word;) args.push_back(word);
  return args;
}

CommandLine parse(const std::string& line, const std::string& participant = {}) {
  return parse_command_line(words(line), kinds(), participant);
}

Invocation must_accept(const std::string& line, const std::string& participant = {}) {
  const CommandLine result = parse(line, participant);
  if (const auto* early_exit = std::get_if<EarlyExit>(&result)) {
    ADD_FAILURE() << line << ": " << early_exit->err;
    return {};
  }
  return std::get<Invocation>(result);
}

struct ParsedAction : ActionOptions {
  GlobalOptions global;
};

ParsedAction action_of(const CommandLine& line) {
  const auto& invocation = std::get<Invocation>(line);
  return {std::get<ActionOptions>(invocation.options), invocation.global};
}

ParsedAction must_parse(const std::string& line, const std::string& participant = {}) {
  return action_of(must_accept(line, participant));
}

std::string refusal(const std::string& line, const std::string& participant = {}) {
  const CommandLine result = parse(line, participant);
  const auto* early_exit = std::get_if<EarlyExit>(&result);
  if (early_exit == nullptr) return "accepted";
  EXPECT_EQ(early_exit->code, ExitCode::usage) << line;
  EXPECT_EQ(early_exit->out, "") << line;
  EXPECT_EQ(early_exit->err.rfind("kondctl: ", 0), 0U) << early_exit->err;
  return early_exit->err;
}

std::vector<std::string> fields_of(const ActionOptions& options) {
  std::vector<std::string> fields;
  for (const core::FixedValue& field : options.fields) fields.push_back(field.path + "=" + field.json);
  return fields;
}

TEST(CommandLine, understands_the_flags_of_acquire) {
  const ParsedAction got = must_parse(
      "widget take q --wait --timeout 1h30m --ttl 90s --priority -5 --holder ci --as two --size 3 --grace 10s --mode "
      "fast --loud -n team -o json -q");
  EXPECT_NE(must_accept("widget take q").if_action(), nullptr);
  EXPECT_EQ(got.action, core::Action::acquire);
  EXPECT_EQ(got.kind, &kinds()[0]);
  EXPECT_EQ(got.name, "q");
  EXPECT_TRUE(got.claim.wait);
  EXPECT_EQ(got.claim.timeout, std::chrono::minutes{90});
  EXPECT_EQ(got.claim.ttl, std::chrono::seconds{90});
  EXPECT_EQ(got.claim.priority, -5);
  EXPECT_EQ(got.claim.holder, "ci");
  EXPECT_EQ(got.claim.slot, "two");
  EXPECT_EQ(got.global.ns, "team");
  EXPECT_EQ(got.global.output, Format::json);
  EXPECT_TRUE(got.global.quiet);
  EXPECT_THAT(fields_of(got), testing::ElementsAre("spec.origin=\"shop\"", "spec.size=3", "spec.grace=\"10s\"",
                                                   "spec.mode=\"fast\"", "spec.loud=true"));
}

TEST(CommandLine, takes_no_name_for_the_value_of_a_flag_that_is_true_or_false) {
  for (const auto& [words, loud] : std::vector<std::pair<std::string, std::string>>{{"--loud q", "true"},
                                                                                    {"q --loud", "true"},
                                                                                    {"--loud=false q", "false"},
                                                                                    {"--loud false q", "false"},
                                                                                    {"--loud true q", "true"}}) {
    const ParsedAction got = must_parse("widget take " + words);
    EXPECT_EQ(got.name, "q") << words;
    EXPECT_THAT(fields_of(got), testing::ElementsAre("spec.origin=\"shop\"", "spec.loud=" + loud)) << words;
  }
}

TEST(CommandLine, understands_the_flags_of_join_and_wait) {
  const ParsedAction join = must_parse("party come p --wait --timeout 5m --holder ci --seat 7 --evening 3 -n team");
  EXPECT_EQ(join.action, core::Action::join);
  EXPECT_TRUE(join.claim.wait);
  EXPECT_EQ(join.claim.timeout, std::chrono::minutes{5});
  EXPECT_EQ(join.claim.holder, "ci");
  EXPECT_EQ(join.claim.participant, "7");
  EXPECT_EQ(join.claim.round, 3);
  EXPECT_THAT(fields_of(join), testing::ElementsAre("spec.seat=\"7\"", "spec.evening=3"));
  const ParsedAction wait = must_parse("pt attend p --evening 2147483647 --timeout 1s");
  EXPECT_EQ(wait.action, core::Action::wait_for_phase);
  EXPECT_EQ(wait.claim.round, 2147483647);
  EXPECT_EQ(wait.claim.timeout, std::chrono::seconds{1});
  EXPECT_EQ(must_parse("party attend p").claim.round, std::nullopt);
}

TEST(CommandLine, names_the_participant_of_a_release_as_of_a_join) {
  core::KindDeclaration kind = party_kind();
  kind.commands.push_back({core::Action::release, "leave", "Leave a party", kind.commands[0].flags, {}});
  const std::vector<core::KindDeclaration> kinds{kind};
  const auto got = [&kinds](const std::string& line, const std::string& participant) {
    return parse_command_line(words(line), kinds, participant);
  };
  const auto leave = action_of(got("party leave p --evening 3", "7"));
  EXPECT_EQ(leave.claim.participant, "7");
  EXPECT_EQ(leave.claim.round, 3);
  EXPECT_EQ(action_of(got("party leave p --seat 8 --claim g-1", "7")).claim.participant, "8");
  EXPECT_THAT(std::get<EarlyExit>(got("party leave p --as x", "")).err, HasSubstr("--as"));
  EXPECT_THAT(kube::one_line(std::get<EarlyExit>(got("party leave --help", "")).out, /*limit=*/100'000),
              HasSubstr("as `come` printed it"));
}

TEST(CommandLine, takes_the_participant_from_the_environment_if_no_flag_names_it) {
  const ParsedAction from_there = must_parse("party come p", "7");
  EXPECT_EQ(from_there.claim.participant, "7");
  EXPECT_THAT(fields_of(from_there), testing::ElementsAre("spec.seat=\"7\""));
  EXPECT_EQ(must_parse("party come p --seat 8", "7").claim.participant, "8");
  EXPECT_THAT(fields_of(must_parse("party come p --seat 8", "7")), testing::ElementsAre("spec.seat=\"8\""));
  for (const std::string line : {"party attend p", "party look p", "widget take q", "party list"}) {
    EXPECT_EQ(must_parse(line, "7").claim.participant, "") << line;
    EXPECT_THAT(fields_of(must_parse(line, std::string(5000, 'x'))), testing::Not(testing::Contains(HasSubstr("xx"))));
  }
  EXPECT_THAT(refusal("party come p", std::string(64, 'x')),
              HasSubstr("KONDUCTOR_PARTICIPANT must have at most 63 characters, not 64"));
}

TEST(CommandLine, takes_a_participant_as_long_as_the_schema_allows) {
  EXPECT_EQ(must_parse("party come p --seat " + std::string(63, 'x')).claim.participant.size(), 63U);
  std::string letters;
  for (int i = 0; i < 63; ++i) letters += "\u00fc";
  EXPECT_EQ(must_parse("party come p --seat " + letters).claim.participant, letters) << "characters, not bytes";
  const std::string said = refusal("party come p --seat " + std::string(5000, 'x'));
  EXPECT_EQ(said, "kondctl: --seat must have at most 63 characters, not 5000\n");
  const std::vector<std::string> empty{"party", "come", "p", "--seat", ""};
  EXPECT_THAT(std::get<EarlyExit>(parse_command_line(empty, kinds())).err, HasSubstr("--seat must not be empty"));
}

TEST(CommandLine, spells_a_listed_value_as_the_schema_does) {
  const std::vector<core::KindDeclaration> mobiles{mobile_kind()};
  for (const auto& [typed, taken] :
       {std::pair{"storm", "Storm"}, {"Storm", "Storm"}, {"STORM", "Storm"}, {"rain", "rain"}}) {
    const auto parsed = parse_command_line(words(std::string("mobile admire --thread a --wind ") + typed), mobiles);
    EXPECT_THAT(fields_of(action_of(parsed)), testing::Contains("spec.wind=\"" + std::string(taken) + "\""));
  }
}

TEST(CommandLine, has_verbs_of_claims_only_for_kinds_with_claims) {
  core::KindDeclaration odd = party_kind();
  odd.commands.push_back({core::Action::acquire, "take", "Take it", {}, {}});
  odd.commands.push_back({core::Action::release, "free", "Free it", {}, {}});
  odd.wait = {};
  const std::vector<core::KindDeclaration> several{odd};
  const auto args = words("party take p");
  EXPECT_THAT(std::get<EarlyExit>(parse_command_line(args, several)).err, HasSubstr("it has: come, look, list, free"));
  const auto waits = words("party come p --wait");
  EXPECT_THAT(std::get<EarlyExit>(parse_command_line(waits, several)).err, HasSubstr("--wait"));
}

TEST(CommandLine, takes_global_flags_before_and_behind_the_command) {
  for (const std::string line : {"-n team --context c widget look q", "widget -n team look q --context c",
                                 "widget look -n team q --context=c", "widget look q --namespace team --context c"}) {
    const ParsedAction got = must_parse(line);
    EXPECT_EQ(got.global.ns, "team") << line;
    EXPECT_EQ(got.global.context, "c") << line;
  }
}

TEST(CommandLine, knows_a_kind_by_each_of_its_names) {
  for (const std::string word : {"widget", "widgets", "wg"}) {
    EXPECT_EQ(must_parse(word + " look q").action, core::Action::show);
    EXPECT_EQ(must_parse("status " + word + " q").action, core::Action::show);
  }
}

TEST(CommandLine, shows_everything_a_kind_or_an_object) {
  EXPECT_TRUE(std::holds_alternative<OverviewOptions>(must_accept("status").options));
  EXPECT_FALSE(std::get<OverviewOptions>(must_accept("status").options).all_namespaces);
  EXPECT_TRUE(std::get<OverviewOptions>(must_accept("status -A -o wide").options).all_namespaces);
  const ParsedAction of_kind = must_parse("status wg -A");
  EXPECT_NE(must_accept("status wg -A").if_action(), nullptr);
  EXPECT_EQ(of_kind.action, core::Action::list);
  EXPECT_EQ(of_kind.kind, &kinds()[0]);
  EXPECT_TRUE(of_kind.all_namespaces);
  EXPECT_EQ(must_parse("status party p").action, core::Action::show);
  EXPECT_THAT(refusal("status party p -A"), HasSubstr("-A cannot be used with a name"));
}

TEST(CommandLine, gives_each_command_its_own_options) {
  const auto waiting = std::get<WaitingListOptions>(must_accept("status widget ns/q --waiting").options);
  EXPECT_EQ(waiting.target.kind, &kinds()[0]);
  EXPECT_EQ(waiting.target.name_ns.value() + "/" + waiting.target.name, "ns/q");
  EXPECT_TRUE(std::get<WaitingListOptions>(must_accept("status -A --waiting").options).scope.all_namespaces);
  EXPECT_EQ(std::get<WhyOptions>(must_accept("why job a").options).object, "job/a");
  EXPECT_EQ(std::get<TopOptions>(must_accept("top --filter x").options).filter, "x");
  EXPECT_EQ(std::get<DashboardOptions>(must_accept("dashboard --port 81").options).port, 81);
  EXPECT_EQ(std::get<HistoryOptions>(must_accept("history widget q").options).object, "widget/q");
  EXPECT_EQ(std::get<ServeOptions>(must_accept("serve --parent-pid 7").options).parent, 7);
  EXPECT_EQ(std::get<PluginVerifyOptions>(must_accept("plugin verify a.so --seed 2").options).seed, "2");
  EXPECT_EQ(std::get<ManualOptions>(must_accept("man --dir d").options).directory, "d");
}

TEST(CommandLine, has_its_own_commands) {
  EXPECT_TRUE(std::holds_alternative<VersionOptions>(must_accept("version").options));
  EXPECT_TRUE(std::holds_alternative<PluginListOptions>(must_accept("plugin list -o json").options));
  EXPECT_EQ(must_parse("widget list -A").all_namespaces, true);
  EXPECT_EQ(must_parse("widget giveback q --claim q-1").claim.claim, "q-1");
  const std::string longest = std::string(216, 'q') + ".0b6f7a4e-0000-4000-8000-000000000002";
  EXPECT_EQ(must_parse("widget giveback q --claim " + longest).claim.claim, longest);
  EXPECT_EQ(must_parse("widget giveback q --claim " + longest).claim.claim_ns, "");
  const ClaimOptions elsewhere = must_parse("widget giveback q --claim team-b/q.1").claim;
  EXPECT_EQ(elsewhere.claim, "q.1");
  EXPECT_EQ(elsewhere.claim_ns, "team-b");
  for (const std::string wrong : {"/q", "team-b/", "a/b/c", "Team/q", "team.b/q", "team-b/Q"})
    EXPECT_THAT(refusal("widget giveback q --claim " + wrong), HasSubstr("is invalid")) << wrong;
}

TEST(CommandLine, hands_over_to_a_named_successor_or_to_the_next_in_line) {
  core::KindDeclaration kind = widget_kind();
  kind.commands = {{core::Action::hand_over, "pass", "Pass it on", {}, {}},
                   {core::Action::step_down, "quit", "Leave it to the next", {}, {}}};
  const std::vector<core::KindDeclaration> kinds{kind};
  const auto got = [&kinds](const std::string& line) { return parse_command_line(words(line), kinds); };
  const auto pass = action_of(got("widget pass q --to job-8 --holder job-7 --timeout 5s"));
  EXPECT_EQ(pass.claim.to, "job-8");
  EXPECT_EQ(pass.claim.holder, "job-7");
  EXPECT_EQ(action_of(got("widget quit q --claim q-1")).claim.to, std::nullopt);
  EXPECT_THAT(std::get<EarlyExit>(got("widget pass q")).err, HasSubstr("--to"));
  EXPECT_THAT(std::get<EarlyExit>(got("widget quit q --to job-8")).err, HasSubstr("--to"));
  const std::vector<std::string> empty{"widget", "pass", "q", "--to", ""};
  EXPECT_THAT(std::get<EarlyExit>(parse_command_line(empty, kinds)).err, HasSubstr("--to must not be empty"));
}

TEST(CommandLine, waits_for_a_primitive_or_for_the_conditions_of_flags) {
  const std::vector<core::KindDeclaration> kinds{mobile_kind()};
  const auto got = [&kinds](const std::string& line) { return parse_command_line(words(line), kinds); };
  const auto named = action_of(got("mobile admire m --timeout 5s"));
  EXPECT_EQ(named.action, core::Action::evaluate);
  EXPECT_EQ(named.name, "m");
  const auto nameless = action_of(got("mobile admire --thread a --timeout 5s --thread b"));
  EXPECT_EQ(nameless.name, "");
  EXPECT_THAT(fields_of(nameless), testing::ElementsAre("spec.threads[].name=\"a\"", "spec.threads[].name=\"b\""));
  EXPECT_THAT(std::get<EarlyExit>(got("mobile admire m --thread a")).err,
              HasSubstr("--thread cannot be used with a name"));
  EXPECT_THAT(std::get<EarlyExit>(got("mobile admire")).err,
              HasSubstr("give the name of a mobile, or say with flags what to wait for: --thread"));
  EXPECT_THAT(std::get<EarlyExit>(got("mobile admire M_1")).err, HasSubstr("the name \"M_1\" is invalid"));
}

TEST(CommandLine, leaves_out_actions_without_code) {
  EXPECT_THAT(refusal("widget ponder q"),
              HasSubstr("widget has no command \"ponder\"; it has: take, run, giveback, look, list"));
}

TEST(CommandLine, runs_the_command_after_two_dashes) {
  const ParsedAction got =
      must_parse("widget run q --size 2 --stop-grace 3s --conflict-exit-code 75 -- take -n x --wait -- q");
  EXPECT_EQ(got.action, core::Action::run);
  EXPECT_EQ(got.name, "q");
  EXPECT_THAT(got.user_command, testing::ElementsAre("take", "-n", "x", "--wait", "--", "q"));
  EXPECT_EQ(got.claim.holding.stop_grace, std::chrono::seconds{3});
  EXPECT_EQ(got.claim.conflict_exit_code, 75);
  EXPECT_FALSE(got.claim.wait);
  EXPECT_EQ(got.global.ns, "");
  for (const char* line : {"widget run q", "widget run q --", "widget run q --wait --"}) {
    EXPECT_THAT(refusal(line), HasSubstr("kondctl widget run q -- COMMAND")) << line;
  }
  // The flags that were typed stay: without --wait, for example, it would do something else.
  for (const auto& [line, better] : std::vector<std::pair<std::string, std::string>>{
           {"widget run q true", "widget run q -- true"},
           {"widget run ls ls", "widget run ls -- ls"},
           {"widget run q --wait ls -l", "widget run q --wait -- ls -l"}}) {
    EXPECT_THAT(refusal(line), HasSubstr("write -- before the command to run: `kondctl " + better + "`"));
  }
  EXPECT_THAT(refusal("widget run -- true"), HasSubstr("NAME"));
  EXPECT_EQ(must_parse("widget take q").claim.conflict_exit_code, 3);
}

TEST(CommandLine, lists_the_kinds_there_are_and_guesses) {
  EXPECT_THAT(refusal("wodget take q"), HasSubstr("the kinds are: widget, party; did you mean \"widget\"?"));
  EXPECT_THAT(refusal("status wodget q"), HasSubstr("did you mean \"widget\"?"));
  EXPECT_THAT(refusal("zzz take q"), Not(HasSubstr("did you mean")));
  EXPECT_THAT(refusal("widget tkae q"), HasSubstr("did you mean \"take\"?"));
  const auto args = words("widget take q");
  const CommandLine none = parse_command_line(args, {});
  EXPECT_THAT(std::get<EarlyExit>(none).err, HasSubstr("kondctl plugin list"));
}

struct Wrong {
  std::string line;
  std::string says;
};

void PrintTo(const Wrong& wrong, std::ostream* out) {
  *out << wrong.line;
}

class WrongCommandLine : public testing::TestWithParam<Wrong> {};

TEST_P(WrongCommandLine, is_refused_with_a_sentence) {
  EXPECT_THAT(refusal(GetParam().line), HasSubstr(GetParam().says));
}

INSTANTIATE_TEST_SUITE_P(
    Table, WrongCommandLine,
    testing::Values(
        Wrong{"widget take", "NAME"}, Wrong{"widget take q --size 0", "--size must be from 1 to 2147483647, not 0"},
        Wrong{"widget take q --size -3", "--size must be from 1 to 2147483647, not -3"},
        Wrong{"widget take q --size 99999999999999999999999", "--size must be from 1 to 2147483647, not 999"},
        Wrong{"widget take q --size many", "--size must be a whole number, not \"many\""},
        Wrong{"widget take q --size 1.5", "--size must be a whole number"}, Wrong{"widget take q --size=", "--size"},
        Wrong{"widget take q --holder= --wait", "--holder= has no value"},
        Wrong{"widget take q --holder --wait", "--holder has no value before --wait"},
        Wrong{"widget take q --note --wait", "--note has no value before --wait"},
        Wrong{"widget take q --holder a\x1b[2Jb", "--holder must have from 1 to 253 characters, and no control"},
        Wrong{"widget take q --grace 61s", "--grace must be from 1s to 1m, not 61s"},
        Wrong{"widget take q --loud=maybe", "--loud must be true or false"},
        Wrong{"widget take q --ttl 0s", "--ttl must be from 1s to 8760h, not 0s"},
        Wrong{"widget take q --ttl 0", "--ttl"}, Wrong{"widget take q --ttl 400d", "--ttl"},
        Wrong{"widget take q --ttl 9600h", "--ttl must be from 1s to 8760h"}, Wrong{"widget take q --ttl 90", "90s"},
        Wrong{"widget take q --timeout 90", "90s"}, Wrong{"widget take q --timeout 00", "--timeout"},
        Wrong{"widget take q --timeout -1s", "--timeout"},
        Wrong{"widget take q --priority +-5", "--priority must be a whole number, not \"+-5\""},
        Wrong{"widget take q --priority x", "--priority must be a whole number"},
        Wrong{"widget take q --priority 1000001", "--priority must be from -1000000 to 1000000"},
        Wrong{"widget take Q_1", "the name \"Q_1\" is invalid"},
        Wrong{"widget take q.1", "the name \"q.1\" is invalid"},
        Wrong{"widget take a/b/c", "the name \"a/b/c\" is invalid: write NAME, or NAMESPACE/NAME"},
        Wrong{"widget look Team/q", "the namespace \"Team\" is invalid"},
        Wrong{"widget take q -n Team!", "the namespace \"Team!\" is invalid"},
        Wrong{"widget giveback q --claim UPPER", "the claim \"UPPER\" is invalid"},
        Wrong{"widget giveback q --claim " + std::string(254, 'q'), "at most 253"},
        Wrong{"widget take q -o xml", "-o must be json, yaml, name, wide or table, not \"xml\""},
        Wrong{"widget take q --unknown", "--unknown"}, Wrong{"widget take q r s", "unexpected argument: r s"},
        Wrong{"party come p --evening 0", "--evening must be from 1 to 2147483647, not 0"},
        Wrong{"party attend p --evening -1", "--evening must be from 1 to 2147483647, not -1"},
        Wrong{"party attend p --evening 2147483648", "--evening must be from 1 to 2147483647, not 2147483648"},
        Wrong{"party come p --evening 99999999999999999999", "--evening must be from 1 to 2147483647"},
        Wrong{"party come p --evening first", "--evening must be a whole number"},
        Wrong{"party attend p --wait", "--wait"}, Wrong{"party attend p --seat 7", "--seat"},
        Wrong{"party come p --ttl 5m", "--ttl"}, Wrong{"party come p --as x", "--as"}, Wrong{"party come", "NAME"},
        Wrong{"plugin lost", "lost"}, Wrong{"widget look q --ttl 5m", "--ttl"}));

TEST(CommandLine, takes_names_of_63_characters_and_none_of_64) {
  EXPECT_EQ(must_parse("widget take " + std::string(63, 'a')).name.size(), 63U);
  EXPECT_THAT(refusal("widget take " + std::string(64, 'a')), HasSubstr("is invalid"));
}

TEST(CommandLine, helps_at_every_level) {
  struct Case {
    std::string line;
    std::string says;
  };
  for (const Case& one :
       {Case{"--help", "124 timed out"}, Case{"-h", "Widgets, by tickets"}, Case{"widget --help", "Take some"},
        Case{"widget take --help", "how much"}, Case{"party come --help", "who comes; else $KONDUCTOR_PARTICIPANT"},
        Case{"widget take --help", "(default: that of the widget, else 0)"},
        Case{"party come --help", "wait until the party exists and is Begun"},
        Case{"party attend --help", "which evening"}, Case{"status --help", "Widget"},
        Case{"plugin --help", "refused"}}) {
    const CommandLine result = parse(one.line);
    const auto* early_exit = std::get_if<EarlyExit>(&result);
    ASSERT_NE(early_exit, nullptr) << one.line;
    EXPECT_EQ(early_exit->code, ExitCode::done) << one.line;
    EXPECT_THAT(kube::one_line(early_exit->out, /*limit=*/100'000), HasSubstr(one.says)) << one.line;
  }
}

// A plugin cannot replace commands and flags of the host, or break the command tree.
TEST(CommandLine, survives_declarations_that_collide) {
  core::KindDeclaration rude = widget_kind();
  rude.names = {"Plugin", "plugins", "plugin", "version"};
  core::KindDeclaration twin = widget_kind();
  twin.names.short_name = "list";
  twin.commands.push_back(twin.commands.front());
  twin.commands.front().flags.push_back({"wait", "", "mine", "spec.wait", core::ValueType::boolean});
  twin.commands.front().flags.push_back({"namespace", "", "mine", "spec.ns", core::ValueType::string});
  const std::vector<core::KindDeclaration> several{rude, twin, widget_kind()};
  const auto args = words("widget take q --wait");
  const CommandLine result = parse_command_line(args, several);
  ASSERT_TRUE(std::holds_alternative<Invocation>(result));
  EXPECT_TRUE(action_of(result).claim.wait);
  const auto own = words("version");
  EXPECT_TRUE(std::holds_alternative<Invocation>(parse_command_line(own, several)));
}

TEST(CommandLine, repeats_no_control_characters) {
  const std::vector<core::KindDeclaration> kinds{widget_kind()};
  for (const std::string odd : {"--x\x1b[2J", "--x\x1b[2J="}) {
    const std::vector<std::string> args{"widget", "take", "q", odd};
    const CommandLine result = parse_command_line(args, kinds);
    ASSERT_TRUE(std::holds_alternative<EarlyExit>(result));
    EXPECT_THAT(std::get<EarlyExit>(result).err, testing::HasSubstr("--x\\x1b[2J"));
    EXPECT_EQ(std::get<EarlyExit>(result).err.find('\x1b'), std::string::npos);
  }
}

TEST(PluginOptions, finds_the_plugin_folders_and_whether_plugins_are_needed) {
  const auto look =
      parse_plugin_options(words("--plugin-dir a -n x --trust-plugin-dir c widget take q --plugin-dir=b"));
  EXPECT_THAT(look.plugin_dirs, testing::ElementsAre("a", "b"));
  EXPECT_THAT(look.trusted_plugin_dirs, testing::ElementsAre("c"));
  EXPECT_TRUE(look.needs_plugins);
  EXPECT_EQ(look.kind, "widget");
  EXPECT_EQ(parse_plugin_options(words("widget --help")).kind, "") << "without a verb, all kinds may be meant";
  EXPECT_FALSE(parse_plugin_options(words("version")).needs_plugins);
  EXPECT_FALSE(parse_plugin_options(words("-o json version")).needs_plugins);
  EXPECT_TRUE(parse_plugin_options(words("--help")).needs_plugins);
}

TEST(CommandLine, takes_the_letter_of_a_declared_flag_as_kubectl_does) {
  auto kind = mobile_kind();
  kind.commands[0].flags[0].letter = "t";
  for (const char* flag : {"-t a=b", "-ta=b", "-t=a=b", "--thread=a=b"}) {
    const CommandLine line = parse_command_line(words(std::string("mobile admire ") + flag), {&kind, 1}, {});
    ASSERT_TRUE(std::holds_alternative<Invocation>(line)) << flag;
    EXPECT_THAT(fields_of(action_of(line)), testing::ElementsAre("spec.threads[].name=\"a=b\"")) << flag;
  }
}

TEST(CommandAfterWait, is_all_that_follows_the_dashes) {
  EXPECT_EQ(must_parse("party attend p -- app").user_command, words("app"));
  EXPECT_EQ(must_parse("party come p --wait -- app --help -n x -- y").user_command, words("app --help -n x -- y"));
}

TEST(CommandAfterWait, is_neither_the_name_nor_a_global_flag) {
  for (const char* line : {"party attend -n x -- p", "party come -n x --seat 7 -- p", "party attend p -n x --",
                           "party attend p -- -n x"}) {
    const ParsedAction got = must_parse(line);
    EXPECT_EQ(got.global.ns + "/" + got.name, "x/p") << line;
    EXPECT_TRUE(got.user_command.empty()) << line;
  }
}

TEST(CommandLine, takes_a_timeout_of_0_as_one_try_without_a_time_limit) {
  for (const char* line : {"widget take q --wait --timeout 0", "widget take q --timeout=0s",
                           "party come p --wait --timeout 0ms", "party attend p --timeout 0"}) {
    const ClaimOptions claim = must_parse(line).claim;
    EXPECT_TRUE(claim.tries_once) << line;
    EXPECT_FALSE(claim.timeout) << line;
  }
  EXPECT_FALSE(must_parse("widget take q --wait --timeout 1ms").claim.tries_once);
}

}  // namespace
}  // namespace konductor::kondctl::test

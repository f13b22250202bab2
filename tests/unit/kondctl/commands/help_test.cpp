#include "core/loader/declaration_check.hpp"
#include "kondctl/commands/command_line.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/example.hpp"
#include "kondctl/commands/explanation.hpp"
#include "kondctl/commands/man_page.hpp"
#include "kube/values/text.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <span>
#include <sstream>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using testing::HasSubstr;
using testing::Not;

const std::vector<core::KindDeclaration>& described_kinds() {
  static const std::vector<core::KindDeclaration> all = [] {
    std::vector<core::KindDeclaration> made{widget_kind(), party_kind()};
    made[0].spec_schema = R"({"required": ["size"], "properties": {
      "size": {"type": "integer", "description": "How large it is, in a description that is long enough to be broken into two lines of text."},
      "finish": {"type": "string", "enum": ["Matt", "Glossy"], "description": "The look."},
      "parts": {"type": "array", "description": "What it is made of.", "items": {"type": "object", "properties": {
        "weight": {"type": "integer", "description": "In grams."}}}}}})";
    made[0].description = ".so /etc/passwd \\fBbold\\fR";
    const core::FlagDeclaration part{"part", "GRAMS", "a part", "spec.parts[].weight", core::ValueType::integer};
    made[0].commands.push_back({core::Action::create, "make", "Make one", {part}, {}});
    return made;
  }();
  return all;
}

std::string explained(const std::string& path) {
  const auto text = explain(described_kinds(), path);
  return text ? *text : text.error().detail;
}

TEST(Explain, shows_a_kind_as_kubectl_does) {
  const std::string text = explained("widget");
  EXPECT_THAT(text, testing::StartsWith(
                        "GROUP:      sync.konductor.io\nKIND:       Widget\nVERSION:    v1\n\nDESCRIPTION:\n    .so"));
  EXPECT_THAT(text,
              HasSubstr("FIELDS:\n  apiVersion\t<string>\n    apiVersion is the group and version of this object.\n"));
  EXPECT_THAT(text, HasSubstr("  spec\t<Object> -required-\n"));
}

TEST(Explain, follows_a_path_into_lists) {
  EXPECT_THAT(
      explained("wg.spec.size"),
      HasSubstr(
          "FIELD: size <integer>\n\nDESCRIPTION:\n    How large it is, in a description that is long enough to be "
          "broken into two\n    lines of text.\n"));
  EXPECT_THAT(explained("widgets.spec.parts"), HasSubstr("FIELD: parts <[]Object>"));
  EXPECT_THAT(explained("Widget.spec.parts.weight"),
              HasSubstr("FIELD: weight <integer>\n\nDESCRIPTION:\n    In grams.\n"));
  EXPECT_EQ(explained("widget.spec.parts[].weight"), explained("widget.spec.parts.weight")) << "as a flag's path is";
  EXPECT_THAT(explained("widget.spec.finish"), HasSubstr("ENUM:\n    Matt\n    Glossy\n"));
  EXPECT_THAT(explained("widget.spec"), HasSubstr("  size\t<integer> -required-\n"));
  EXPECT_THAT(explained("widget.status"), HasSubstr("conditions\t<[]Object>"));
}

TEST(Explain, knows_claims_too) {
  EXPECT_THAT(explained("ticket"), HasSubstr("KIND:       Ticket"));
  EXPECT_THAT(explained("gs.spec.seat"), HasSubstr("FIELD: seat <string>"));
}

TEST(Explain, guesses_what_was_meant) {
  EXPECT_THAT(
      explained("wodget"),
      HasSubstr("there is no kind \"wodget\"; there are: widget, ticket, party, guest; did you mean \"widget\"?"));
  EXPECT_THAT(explained("widget.spec.sise"), HasSubstr("Widget field \"spec\" has no field \"sise\"; it has: "));
  EXPECT_THAT(explained("widget.spec.sise"), HasSubstr("did you mean \"size\"?"));
  EXPECT_EQ(explained("widget.spec.size.x"), "Widget field \"size\" has no field \"x\"");
  EXPECT_THAT(explained(""), HasSubstr("there is no kind \"\""));
  EXPECT_THAT(explain({}, "widget").error().detail, HasSubstr("no plugin is loaded"));
}

TEST(ManPage, has_every_command_and_flag_of_a_kind) {
  const CommandDescription root = CommandTree(described_kinds()).describe();
  const std::string page = man_page_of_kind(root.commands.at(0), "1.2.3");
  EXPECT_THAT(page, testing::StartsWith(".TH \"KONDCTL\\-WIDGET\" 1 \"\" \"kondctl 1.2.3\" \"Konductor\"\n.SH NAME\n"));
  for (const std::string part : {"\\fB\\-\\-part\\fR \\fIGRAMS\\fR\na part; may be repeated\n", ".SS \"take\"",
                                 "\\fB\\-\\-size\\fR \\fIN\\fR\nhow much", "\\fB\\-\\-wait\\fR\n", ".SS \"look\""}) {
    EXPECT_THAT(page, HasSubstr(part));
  }
  const std::string own = man_page(root, "1.2.3");
  for (const std::string part :
       {"\\fB\\-n\\fR, \\fB\\-\\-namespace\\fR \\fINS\\fR", "kondctl\\-widget\\fR(1)", "124 timed out", "NO_COLOR"}) {
    EXPECT_THAT(own, HasSubstr(part));
  }
}

TEST(ManPage, takes_no_orders_from_a_plugin) {
  const std::string page = man_page_of_kind(CommandTree(described_kinds()).describe().commands.at(0), "1");
  EXPECT_THAT(page, HasSubstr("\n\\&.so /etc/passwd \\efBbold\\efR\n"));
  EXPECT_THAT(page, Not(HasSubstr("\n.so")));
}

/// The flags that commands have though nobody declared any.
void expect_known_to_the_host(core::KindDeclaration kind, const std::vector<core::Action>& actions) {
  kind.commands.clear();
  for (const auto action : actions) {
    const std::string verb = "do" + std::to_string(static_cast<int>(action));
    kind.commands.push_back({action, verb, "Does it", {}, {}});
  }
  const CommandDescription root = CommandTree(std::span(&kind, 1)).describe();
  const auto& commands = root.commands.at(0).commands;
  ASSERT_EQ(commands.size(), actions.size());
  for (std::size_t i = 0; i < actions.size(); ++i) {
    auto options = root.options;
    options.append_range(commands[i].options);
    for (const OptionDescription& option : options) {
      const std::string& name = option.names.back();
      // A kind may have words of its own for these.
      const bool writes = actions[i] == core::Action::create || actions[i] == core::Action::set;
      if (writes && (name == "--ttl" || name == "--priority")) continue;
      if (name == "--on-close") continue;
      if (name == "--with" || name == "--slot" || name == "--dry-run" || name == "--ignore-not-found") continue;
      if (name == "--lifetime" || name == "--stdio" || name == "--parent-pid" || name == "--signal-parent") continue;
      if (name == "--work-created" || name == "--leftover-grace" || name == "--single-child") continue;
      if (name == "--reader-grace" || name == "--note" || name == "--confirm-grant" || name == "--reports-outcome")
        continue;
      EXPECT_TRUE(core::is_host_flag(actions[i], name.substr(2))) << commands[i].name << " " << name;
    }
  }
}

// Else the flag of a plugin would be left out, and nobody would be told.
TEST(HostFlags, are_all_refused_to_plugins) {
  using core::Action;
  expect_known_to_the_host(
      widget_kind(), {Action::acquire, Action::run, Action::hold, Action::renew, Action::release, Action::hand_over,
                      Action::step_down, Action::show, Action::list, Action::create, Action::delete_, Action::set});
  expect_known_to_the_host(party_kind(), {Action::join, Action::release, Action::wait_for_phase});
  expect_known_to_the_host(mobile_kind(), {Action::evaluate});
}

// Plugins from before these flags may have their names.
TEST(HostFlags, of_later_releases_yield_to_a_plugin) {
  for (const std::string name : {"stdio", "parent-pid", "signal-parent", "work-created", "note", "reports-outcome"}) {
    core::KindDeclaration kind = widget_kind();
    kind.commands = {{core::Action::hold, "hold", "Holds it", {{name, "TEXT", "Its own", "spec.own"}}, {}}};
    const std::vector<std::string> args = {"widget", "hold", "q", "--" + name + "=7"};
    const auto raw = CommandTree(std::span(&kind, 1)).parse(args);
    ASSERT_TRUE(std::holds_alternative<RawCommandLine>(raw)) << name;
    EXPECT_TRUE(std::get<RawCommandLine>(raw).has_declared(name)) << name;
  }
}

TEST(UnknownFlag, is_named_and_guessed_at) {
  const auto said = [](const std::vector<std::string>& args) {
    CommandTree tree(described_kinds());
    const auto result = tree.parse(args);
    return std::holds_alternative<EarlyExit>(result) ? std::get<EarlyExit>(result).err : "accepted";
  };
  EXPECT_EQ(said({"widget", "take", "q", "--szie=3"}),
            "kondctl: there is no flag \"--szie\" here; did you mean \"--size\"? (see --help)\n");
  EXPECT_THAT(said({"widget", "take", "q", "--namspace=x"}), HasSubstr("did you mean \"--namespace\"?"));
  EXPECT_THAT(said({"widget", "take", "q", "--xyzzyx"}), Not(HasSubstr("did you mean")));
  EXPECT_THAT(said({"widget", "take", "q", "r"}), HasSubstr("r"));
  EXPECT_EQ(said({"--wait", "widget", "take", "q"}),
            "kondctl: --wait belongs to \"take\": write it after that word (see --help)\n");
  EXPECT_EQ(said({"-A", "widget", "list"}), "kondctl: -A belongs to \"list\": write it after that word (see --help)\n");
}

TEST(Help, is_a_word_too) {
  const auto help_of = [](const std::vector<std::string>& args) {
    const auto line = parse_command_line(args, described_kinds());
    const auto* early_exit = std::get_if<EarlyExit>(&line);
    return early_exit == nullptr ? "no help" : early_exit->out + early_exit->err;
  };
  for (const auto& [asked, same] : std::vector<std::pair<std::vector<std::string>, std::vector<std::string>>>{
           {{"help"}, {"--help"}},
           {{"help", "widget"}, {"widget", "--help"}},
           {{"help", "wg", "take"}, {"wg", "take", "--help"}},
           {{"widget", "help"}, {"widget", "--help"}},
           {{"-n", "x", "widget", "help", "take"}, {"widget", "take", "--help"}},
           {{"-n", "help", "widget", "help"}, {"widget", "--help"}},
           {{"help", "widget", "run", "q", "--", "help"}, {"widget", "run", "--help"}},
           {{"help", "wigdet"}, {"wigdet"}},
       }) {
    EXPECT_EQ(help_of(asked), help_of(same)) << testing::PrintToString(asked);
  }
  EXPECT_EQ(help_of({"widget", "take", "help"}), "no help") << "a name may be that";
  EXPECT_EQ(help_of({"widget", "run", "q", "--", "help"}), "no help");
}

// What newcomers type first.
TEST(FirstGuess, leads_to_the_command) {
  std::vector<core::KindDeclaration> two{widget_kind(), party_kind()};
  core::KindDeclaration gadget = widget_kind();
  gadget.names = {"Gadget", "gadgets", "gadget", "gd"};
  gadget.commands.push_back({core::Action::set, "set", "Change one", {}, {}});
  two.push_back(gadget);
  const auto said = [&two](const std::vector<std::string>& args) {
    const auto line = parse_command_line(args, two);
    const auto* early_exit = std::get_if<EarlyExit>(&line);
    if (early_exit == nullptr) return std::string("accepted");
    EXPECT_EQ(early_exit->code, ExitCode::usage);
    return early_exit->err;
  };
  const std::string first = "kondctl: the kind comes before the command: ";
  EXPECT_EQ(said({"giveback", "q"}), first + "`kondctl widget giveback q` or `kondctl gadget giveback q`\n");
  EXPECT_EQ(said({"come", "p", "--wait"}), first + "`kondctl party come p`\n");
  EXPECT_EQ(said({"acquire", "Q;x"}), first + "`kondctl widget take NAME` or `kondctl gadget take NAME`\n");
  EXPECT_EQ(said({"get", "widgets"}), first + "`kondctl widget list`\n");
  EXPECT_EQ(said({"get", "widget", "q"}), first + "`kondctl widget look q`\n");
  EXPECT_EQ(said({"describe", "wg/q"}), first + "`kondctl widget look q`\n");
  EXPECT_EQ(said({"get"}), "kondctl: there is no command \"get\"; `kondctl status` lists the objects of all kinds\n");
  EXPECT_THAT(said({"gadget", "get", "q"}), HasSubstr("did you mean \"look\"?"));
  EXPECT_THAT(said({"gadget", "get"}), HasSubstr("did you mean \"list\"?"));
  EXPECT_THAT(said({"party", "lock", "p"}), Not(HasSubstr("did you mean"))) << "not \"look\"";
}

TEST(FirstGuess, leads_to_status_if_the_kind_has_no_commands) {
  std::vector<core::KindDeclaration> bare{widget_kind()};
  bare[0].commands.clear();
  const std::vector<std::string> args{"widget", "list"};
  const auto line = parse_command_line(args, bare);
  ASSERT_TRUE(std::holds_alternative<EarlyExit>(line));
  EXPECT_EQ(std::get<EarlyExit>(line).err,
            "kondctl: widget has no commands of its own; `kondctl status widget` lists the objects\n");
}

TEST(FirstGuess, takes_a_name_as_status_prints_it) {
  for (const std::string name : {"widget/q", "wg/q", "widget.sync.konductor.io/q"}) {
    const std::vector<std::string> args{"-n", "x", "status", name, "-o", "json"};
    const auto line = parse_command_line(args, described_kinds());
    ASSERT_TRUE(std::holds_alternative<Invocation>(line)) << std::get<EarlyExit>(line).err;
    EXPECT_EQ(std::get<Invocation>(line).if_action()->name, "q");
    EXPECT_EQ(std::get<Invocation>(line).if_action()->action, core::Action::show);
  }
  const std::vector<std::string> unknown{"status", "wodget/q"};
  EXPECT_THAT(std::get<EarlyExit>(parse_command_line(unknown, described_kinds())).err,
              HasSubstr("there is no kind \"wodget\""));
}

TEST(FirstGuess, gets_the_version_by_a_flag) {
  for (const std::vector<std::string>& args :
       std::vector<std::vector<std::string>>{{"--version"}, {"-o", "json", "--version"}}) {
    const auto line = parse_command_line(args, described_kinds());
    ASSERT_TRUE(std::holds_alternative<Invocation>(line)) << std::get<EarlyExit>(line).err;
    EXPECT_TRUE(std::holds_alternative<VersionOptions>(std::get<Invocation>(line).options));
    EXPECT_FALSE(parse_plugin_options(args).needs_plugins);
  }
  const std::vector<std::string> of_a_command{"widget", "take", "q", "--version"};
  EXPECT_THAT(std::get<EarlyExit>(parse_command_line(of_a_command, described_kinds())).err, HasSubstr("--version"));
}

TEST(Help, is_the_answer_where_a_command_is_missing) {
  for (const std::vector<std::string>& args : std::vector<std::vector<std::string>>{{}, {"widget"}, {"plugin"}}) {
    std::vector<std::string> asked = args;
    asked.push_back("--help");
    const auto line = parse_command_line(args, described_kinds());
    const auto help = parse_command_line(asked, described_kinds());
    ASSERT_TRUE(std::holds_alternative<EarlyExit>(line));
    EXPECT_EQ(std::get<EarlyExit>(line).code, ExitCode::usage);
    EXPECT_EQ(std::get<EarlyExit>(line).err, std::get<EarlyExit>(help).out);
    EXPECT_EQ(std::get<EarlyExit>(line).out, "") << "scripts read it";
  }
  const std::vector<std::string> unknown{"--versoin"};
  EXPECT_THAT(std::get<EarlyExit>(parse_command_line(unknown, described_kinds())).err,
              HasSubstr("no flag \"--versoin\""));
}

TEST(Help, of_a_command_has_an_example_and_the_flags_of_every_command) {
  const auto help = [](const std::vector<std::string>& args) {
    return std::get<EarlyExit>(parse_command_line(args, described_kinds())).out;
  };
  for (const auto& [args, example] : std::vector<std::pair<std::vector<std::string>, std::string>>{
           {{"widget", "take", "--help"}, "kondctl widget take my-widget --wait"},
           {{"widget", "run", "--help"}, "kondctl widget run my-widget --wait -- sleep 60"},
           {{"widget", "list", "--help"}, "kondctl widget list"},
           {{"party", "come", "--help"}, "kondctl party come my-party --wait"}}) {
    EXPECT_THAT(help(args), HasSubstr("Example:\n  " + example + "\n"));
    EXPECT_THAT(help(args), HasSubstr("--namespace"));
    EXPECT_THAT(help(args), HasSubstr("--kubeconfig"));
  }
  EXPECT_THAT(help({"--help"}), HasSubstr("\n  man "));
  core::KindDeclaration kind = widget_kind();
  core::FlagDeclaration size = kind.commands[0].flags[0];
  size.required = true;
  const core::CommandDeclaration create{core::Action::create, "make", "Make one", {size}, {}};
  EXPECT_EQ(example(kind, create), "kondctl widget make my-widget --size 3");
}

std::string printed_for(const std::vector<std::string>& args, std::span<const core::KindDeclaration> kinds) {
  const auto line = parse_command_line(args, kinds);
  const auto* early_exit = std::get_if<EarlyExit>(&line);
  return early_exit == nullptr ? "accepted" : early_exit->out + early_exit->err;
}

TEST(Help, lists_commands_by_group_then_examples_then_flags) {
  std::vector<core::KindDeclaration> kinds{party_kind(), widget_kind()};
  kinds[1].commands.push_back({core::Action::create, "make", "Make one", {}, {}});
  const std::string page = printed_for({"--help"}, kinds);
  const std::string examples =
      "\nExamples:\n  kondctl widget make my-widget\n  kondctl widget run my-widget --wait -- sleep 60\n"
      "  kondctl status widget my-widget\n\n";
  std::size_t at = 0;
  for (const char* part : {"\nKinds", "\n  widget", "who waits:\n  status ", "installation:\n  check ", "\n  version ",
                           "Other commands:\n", examples.c_str(), "--namespace", "Exit codes"}) {
    at = page.find(part, at);
    ASSERT_NE(at, std::string::npos) << part << " in\n" << page;
  }
  EXPECT_GT(page.find("--namespace"), page.find("Examples:"));
  EXPECT_THAT(printed_for({"--help"}, {}), HasSubstr("Examples:\n  kondctl plugin list\n"));
}

TEST(Help, fits_into_100_columns_and_keeps_every_word) {
  std::vector<core::KindDeclaration> kinds{widget_kind(), party_kind(), mobile_kind()};
  for (int i = 0; i < 30; ++i) kinds[0].description += " and `more words`";
  std::vector<std::vector<std::string>> pages{{"--help"}};
  for (const CommandDescription& command : CommandTree(kinds).describe().commands) {
    pages.push_back({command.name, "--help"});
    for (const CommandDescription& verb : command.commands) pages.push_back({command.name, verb.name, "--help"});
  }
  for (const auto& args : pages) {
    std::istringstream lines(printed_for(args, kinds));
    for (std::string line; std::getline(lines, line);) {
      EXPECT_LE(line.size(), 100U) << line;
      EXPECT_EQ(std::ranges::count(line, '`') % 2, 0) << line;
    }
  }
  EXPECT_THAT(kube::one_line(printed_for({"--help"}, kinds), /*limit=*/100'000), HasSubstr(kinds[0].description));
}

TEST(Help, shows_the_users_command_in_the_usage_line) {
  const auto& kinds = described_kinds();
  EXPECT_THAT(printed_for({"widget", "run", "--help"}, kinds), HasSubstr(" NAME -- COMMAND [ARGUMENT...]\n"));
  EXPECT_THAT(printed_for({"party", "come", "--help"}, kinds), HasSubstr(" NAME [-- COMMAND [ARGUMENT...]]\n"));
  EXPECT_THAT(printed_for({"widget", "take", "--help"}, kinds), HasSubstr(" [OPTIONS] NAME\n"));
}

TEST(Hints, lead_from_a_synonym_to_the_kind) {
  std::vector<core::KindDeclaration> kinds{widget_kind(), party_kind()};
  kinds[0].hints.synonyms = {"gizmo", "lock", "party"};
  for (const std::vector<std::string>& args : std::vector<std::vector<std::string>>{{"gizmo"},
                                                                                    {"Gizmo", "take", "q"},
                                                                                    {"lock"},
                                                                                    {"lock", "q"},
                                                                                    {"lock", "run", "q"},
                                                                                    {"get", "gizmo", "q"},
                                                                                    {"status", "gizmo/q"},
                                                                                    {"help", "gizmo"}})
    EXPECT_THAT(printed_for(args, kinds),
                HasSubstr("\". Did you mean \"widget\"? Widgets, by tickets. See `kondctl widget --help`\n"));
  EXPECT_THAT(explain(kinds, "gizmo").error().detail, HasSubstr("Did you mean \"widget\"?"));
  EXPECT_THAT(printed_for({"lock", "widget", "q"}, kinds), HasSubstr("`kondctl widget take q`")) << "it is a verb here";
  EXPECT_THAT(printed_for({"get", "party", "p"}, kinds), HasSubstr("`kondctl party look p`"));
  EXPECT_EQ(printed_for({"party", "list"}, kinds), "accepted");
}

TEST(Hints, replace_the_guess_at_a_flag_that_the_command_lacks) {
  std::vector<core::KindDeclaration> kinds{widget_kind(), party_kind()};
  kinds[0].hints.flags = {{"key", "Widgets have no keys."}, {"size", "It has no size here."}};
  const std::string advice = "kondctl: there is no flag \"--key\" here. Widgets have no keys (see --help)\n";
  EXPECT_EQ(printed_for({"widget", "run", "q", "--key", "x", "--", "true"}, kinds), advice);
  EXPECT_EQ(printed_for({"widget", "run", "--key", "x"}, kinds), advice);
  EXPECT_EQ(printed_for({"widget", "take", "q", "--key=x"}, kinds), advice);
  EXPECT_EQ(printed_for({"widget", "take", "q", "--size=2"}, kinds), "accepted");
  EXPECT_THAT(printed_for({"party", "come", "p", "--key=x"}, kinds), Not(HasSubstr("Widgets")));
}

TEST(ProgramName, is_what_the_user_typed) {
  CommandTree tree(described_kinds(), "kubectl konductor");
  const std::vector<std::string> args{"--help"};
  EXPECT_THAT(std::get<EarlyExit>(tree.parse(args)).out, HasSubstr("Usage: kubectl konductor "));
}

}  // namespace
}  // namespace konductor::kondctl::test

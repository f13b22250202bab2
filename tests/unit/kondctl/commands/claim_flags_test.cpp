// Flags that identify a claim, and flags that choose a value.
#include "kondctl/commands/command_line.hpp"
#include "kondctl/protocol/create/claim_name.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl::test {
namespace {

/// Returns the identity and the fields that `widget take q` with these flags asks for, or the error.
std::string asked_with(std::vector<std::string> args) {
  using core::ValueType;
  auto kind = widget_kind();
  kind.identity_field = "tag";
  kind.claim_spec_schema =
      R"({"properties": {"tag": {"type": "string"}, "side": {"type": "string", "enum": ["Left", "Right"]}}})";
  kind.commands.front().fixed.clear();
  kind.commands.front().flags = {{"tag", "TEXT", "which", "spec.tag", ValueType::string},
                                 {"left", "", "on the left", "spec.side", ValueType::boolean},
                                 {"right", "", "on the right", "spec.side", ValueType::boolean}};
  args.insert(args.begin(), {"widget", "take", "q"});
  const std::vector all = {kind};
  const CommandLine line = parse_command_line(args, all, {});
  if (const auto* early_exit = std::get_if<EarlyExit>(&line)) return early_exit->err;
  std::string text = "[" + std::get<Invocation>(line).if_action()->claim.identity + "]";
  for (const auto& field : std::get<Invocation>(line).if_action()->fields) text += " " + field.path + "=" + field.json;
  return text;
}

TEST(ClaimFlags, take_any_text_of_253_bytes_as_an_identity) {
  EXPECT_EQ(asked_with({"--tag", " v1\r\n"}), R"([v1] spec.tag="v1")");
  EXPECT_EQ(asked_with({"--tag", "a\"\nb"}), "[a\"\nb] spec.tag=\"a\\\"\\nb\"");
  EXPECT_THAT(asked_with({"--tag", std::string(253, 'x')}), testing::StartsWith("[xxx"));
  for (const std::string text : {"$(date)", "$100", "price-$5", "${}", "$"})
    EXPECT_THAT(asked_with({"--tag", text}), testing::StartsWith("[" + text + "]"));
}

TEST(ClaimFlags, refuse_an_identity_that_a_missing_variable_has_left) {
  using testing::HasSubstr;
  EXPECT_THAT(asked_with({"--tag", ""}), HasSubstr("--tag is empty"));
  EXPECT_THAT(asked_with({"--tag", "v-$(RELEASE_1)"}), HasSubstr("contains $(RELEASE_1)"));
  EXPECT_THAT(asked_with({"--tag", "v-${RELEASE}"}), HasSubstr("contains ${RELEASE}"));
  EXPECT_THAT(asked_with({"--tag", "$RELEASE"}), HasSubstr("contains $RELEASE"));
  EXPECT_THAT(asked_with({"--tag", "b-$(tt.params.branch)"}), HasSubstr("contains $(tt.params.branch)"));
  EXPECT_THAT(asked_with({"--tag", "{{ branch }}"}), HasSubstr("contains {{ branch }}"));
  EXPECT_THAT(asked_with({"--tag", "$(ls) {{}} {{a"}), testing::Not(HasSubstr("contains")));
  EXPECT_THAT(asked_with({"--tag", "\xEF\xBB\xBFv1"}), HasSubstr("byte order mark"));
  EXPECT_THAT(asked_with({"--tag", "--wait"}), HasSubstr("--tag has no value before --wait"));
  EXPECT_THAT(asked_with({"--tag", std::string(252, 'x') + "\xC3\xA9"}), HasSubstr("at most 253 bytes, not 254"));
  EXPECT_THAT(asked_with({"--tag", "\xFF"}), HasSubstr("is not UTF-8"));
}

TEST(ClaimFlags, take_a_name_that_looks_like_a_variable_only_with_its_escape) {
  for (const std::string flag : {"--tag", "--holder", "--slot"})
    EXPECT_THAT(asked_with({flag, "app-$RELEASE"}), testing::HasSubstr(flag + " contains $RELEASE"));
  EXPECT_EQ(asked_with({"--tag", "verbatim:Outer$INNER"}), R"([Outer$INNER] spec.tag="Outer$INNER")");
  EXPECT_THAT(asked_with({"--tag", "verbatim:" + std::string(253, 'x')}), testing::StartsWith("[xxx"));
  for (const std::string flag : {"--tag", "--holder"})
    EXPECT_THAT(asked_with({flag, "verbatim:"}), testing::HasSubstr(flag + " is empty"));
}

TEST(ClaimFlags, leave_slot_to_a_kind_that_declares_it) {
  auto kind = widget_kind();
  kind.commands.front().flags = {{"slot", "N", "where", "spec.slot", core::ValueType::integer}};
  const std::vector<std::string> args = {"widget", "take", "q", "--slot", "3", "--as", "b"};
  const auto typed = *std::get<Invocation>(parse_command_line(args, {&kind, 1})).if_action();
  EXPECT_EQ(typed.claim.slot, "b");
  EXPECT_EQ(typed.fields.back().path, "spec.slot");
}

TEST(ClaimFlags, take_on_close_only_with_a_kind_that_closes_and_does_not_declare_it) {
  const auto result_of = [](bool closes, bool is_declared, const char* value) -> std::string {
    auto kind = widget_kind();
    kind.closes = closes;
    if (is_declared) kind.commands[1].flags = {{"on-close", "TEXT", "what", "spec.then", core::ValueType::string}};
    const std::vector<std::string> args = {"widget", "run", "q", "--on-close", value, "--", "true"};
    const CommandLine line = parse_command_line(args, {&kind, 1});
    if (const auto* early_exit = std::get_if<EarlyExit>(&line)) return early_exit->err;
    const ActionOptions& typed = *std::get<Invocation>(line).if_action();
    return typed.claim.holding.stops_at_closing ? "stops" : typed.fields.at(0).path;
  };
  EXPECT_EQ(result_of(true, false, "stop"), "stops");
  EXPECT_EQ(result_of(true, true, "stop"), "spec.then");
  EXPECT_EQ(result_of(false, true, "stop"), "spec.then");
  EXPECT_THAT(result_of(false, false, "stop"), testing::HasSubstr("--on-close has no effect"));
  EXPECT_THAT(result_of(true, false, "kill"), testing::HasSubstr("--on-close must be stop"));
}

TEST(ClaimFlags, choose_one_value_of_a_field) {
  EXPECT_EQ(asked_with({"--left"}), R"([] spec.side="Left")");
  EXPECT_EQ(asked_with({"--left=false", "--right"}), R"([] spec.side="Right")");
  EXPECT_THAT(asked_with({"--left", "--right"}), testing::HasSubstr("--left and --right exclude each other"));
}

TEST(ClaimFlags, give_each_identity_a_claim_of_its_own) {
  const auto name = [](const char* slot, const char* tag) { return claim_name({"uid", {"team", "q"}, slot, tag}); };
  EXPECT_NE(name("", "x"), name("", "y"));
  EXPECT_NE(name("", "x"), name("", ""));
  EXPECT_NE(name("", "x"), name("x", ""));
}

}  // namespace
}  // namespace konductor::kondctl::test

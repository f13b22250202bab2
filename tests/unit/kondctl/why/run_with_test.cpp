#include "kondctl/commands/command_line.hpp"
#include "kondctl/commands/with_flag.hpp"
#include "kondctl/protocol/hold/granted_claims.hpp"
#include "kondctl/protocol/hold/stop_machine.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <random>
#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using testing::HasSubstr;
using testing::IsSupersetOf;

const std::vector<core::KindDeclaration> with_kinds = {widget_kind(), party_kind()};

/// Returns the claims in the order in which they are asked for, or the error.
std::string asked(const std::vector<std::string>& values) {
  std::vector<std::string> args = {"widget", "run", "m", "--wait"};
  for (const std::string& value : values) args.insert(args.end(), {"--with", value});
  args.insert(args.end(), {"--", "true"});
  const CommandLine line = parse_command_line(args, with_kinds);
  if (const auto* early_exit = std::get_if<EarlyExit>(&line)) return early_exit->err;
  const auto order = in_acquisition_order(*std::get<Invocation>(line).if_action(), "team");
  if (!order) return order.error().detail;
  std::string words;
  for (const ActionOptions* one : *order)
    words += one->name + (one->fields.empty() ? "" : "=" + one->fields.front().json) + (one->claim.wait ? " " : "! ");
  return words;
}

TEST(With, asks_by_namespace_and_name_whatever_was_typed) {
  EXPECT_EQ(asked({"widget/z", "widget/a=2", "widget/other/y"}), "y a=2 m z ");
  EXPECT_EQ(asked({" Widgets / z = 3\r\n", "wg/a,size=2"}), "a=2 m z=3 ");
}

TEST(With, says_what_is_wrong) {
  for (const auto& [value, words] :
       {std::pair("z", "write KIND/NAME"), std::pair("party/z", "can be held: widget"),
        std::pair("widget/", "name is missing"), std::pair("widget/--help", "begins with a dash"),
        std::pair("widget/z=0", "--size"), std::pair("widget/z,y", "comes KIND/NAME"),
        std::pair("widget/z,ttl=1s", "size=VALUE"), std::pair("widget/team/m", "named twice")})
    EXPECT_THAT(asked({value}), HasSubstr(words)) << value;
  EXPECT_THAT(asked(std::vector<std::string>(33, "widget/z")), HasSubstr("the limit is 32"));
}

TEST(With, and_the_new_commands_yield_to_a_plugin) {
  core::KindDeclaration kind = widget_kind();
  kind.names.singular = "top";
  kind.commands = {{core::Action::run, "run", "Runs", {{"with", "TEXT", "Its own", "spec.own"}}, {}}};
  const std::vector<std::string> args = {"top", "run", "q", "--with=milk", "--", "true"};
  const CommandLine line = parse_command_line(args, std::span(&kind, 1));
  ASSERT_TRUE(std::holds_alternative<Invocation>(line));
  EXPECT_EQ(std::get<Invocation>(line).if_action()->fields.at(0).json, "\"milk\"");
}

TEST(JointGrant, stops_the_command_no_later_than_any_claim_alone) {
  std::mt19937 random(1);  // NOLINT(cert-msc32-c,cert-msc51-cpp)
  for (int round = 0; round < 500; ++round) {
    std::vector<GrantedClaim> claims(3);
    for (auto& [request, grant] : claims) {
      grant.ttl = std::chrono::seconds{1 + random() % 40};
      grant.lost_at = MonoTime{} + std::chrono::milliseconds{60'000 + random() % 1000};
    }
    const CombinedExpiry term = combined_expiry(claims);
    const StopTimes joint = stop_times(term.lost_at, term.ttl, {});
    for (const auto& [request, grant] : claims) {
      EXPECT_LE(joint.kill, stop_times(grant.lost_at, grant.ttl, {}).kill);
      EXPECT_LE(joint.guard, stop_times(grant.lost_at, grant.ttl, {}).guard);
    }
    EXPECT_EQ(combined_expiry(std::span(claims).first(1)).lost_at, claims[0].grant.lost_at);
  }
}

TEST(JointGrant, gives_the_command_all_tokens) {
  std::vector<GrantedClaim> claims(2);
  for (auto& [request, grant] : claims) request.kind = &with_kinds.front();
  claims[0].request.primitive = {"team-a", "db"};
  claims[0].request.enclosing = {"outer"};
  claims[0].grant.uid = "first";
  claims[0].grant.token = 1;
  claims[1].request.primitive = {"team", "my-q"};
  claims[1].grant.uid = "second";
  claims[1].grant.token = 2;
  EXPECT_THAT(grant_variables(claims, claims[1], "team"),
              IsSupersetOf({"KONDUCTOR_TOKEN=2", "KONDUCTOR_PRIMITIVE=my-q", "KONDUCTOR_TOKEN_WIDGET_MY_Q=2",
                            "KONDUCTOR_TOKEN_WIDGET_TEAM_A__DB=1", "KONDUCTOR_HELD=outer,first,second"}));
}

TEST(JointGrant, does_not_let_the_word_of_a_kind_replace_a_variable_of_kondctl) {
  const auto variables_for = [](const char* given_word) {
    auto kind = with_kinds.front();
    kind.given_word = given_word;
    std::vector<GrantedClaim> claims(1);
    claims[0].request.kind = &kind;
    claims[0].grant.given = "value";
    return grant_variables(claims, claims[0], "team");
  };
  EXPECT_THAT(variables_for("seat"), IsSupersetOf({"KONDUCTOR_GIVEN=value", "KONDUCTOR_SEAT=value"}));
  EXPECT_THAT(variables_for("held"), testing::Contains("KONDUCTOR_GIVEN=value"));
  EXPECT_THAT(variables_for("held"), testing::Not(testing::Contains("KONDUCTOR_HELD=value")));
  EXPECT_THAT(variables_for("guard"), testing::Not(testing::Contains("KONDUCTOR_GUARD=value")));
}

}  // namespace
}  // namespace konductor::kondctl::test

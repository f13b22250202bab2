#include "kondctl/commands/retry_after.hpp"

#include "kondctl/commands/command_line.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl::test {
namespace {

kube::WallTime time_of_response() {
  return kube::parse_rfc3339("2024-01-05T10:30:00Z").value();
}

/// Returns the fields that `widget rest q` with these flags asks for, or the error.
std::string rest_with(std::vector<std::string> args, const std::string& path = "spec.rest") {
  auto kind = widget_kind();
  kind.use_within = 1;
  kind.units_field = "drops";
  core::CommandDeclaration& rest = kind.commands.emplace_back();
  rest.action = core::Action::acquire;
  rest.verb = "rest";
  rest.flags = {{"for", "DURATION", "how long", "spec.rest", core::ValueType::duration, true},
                {"retry-after", "VALUE", "the header", path, core::ValueType::duration, false, 5000, 60'000'000}};
  args.insert(args.begin(), {"widget", "rest", "q"});
  const std::vector all = {kind};
  CommandLine line = parse_command_line(args, all, {});
  if (const auto* early_exit = std::get_if<EarlyExit>(&line)) return early_exit->err;
  const auto has_work = resolve_retry_after(*std::get<Invocation>(line).if_action(), time_of_response());
  if (!has_work) return has_work.error().detail;
  std::string text = *has_work ? "" : "nothing";
  for (const auto& field : std::get<Invocation>(line).if_action()->fields) text += field.path + "=" + field.json;
  return text;
}

TEST(RetryAfter, is_read_as_the_sdks_read_it) {
  std::ifstream cases(RETRY_AFTER_CASES);
  ASSERT_TRUE(cases.is_open());
  for (std::string line; std::getline(cases, line);) {
    if (line.starts_with('#')) continue;
    const std::string value = line.substr(line.find('|') + 1);
    for (const std::string& text : {value, " " + value + "\r\n"}) {
      const auto delay = parse_retry_after(text, time_of_response());
      EXPECT_EQ((delay ? std::to_string(delay->count() / 1000) : "error") + "|" + value, line);
    }
  }
}

TEST(RetryAfter, sets_the_field_of_the_other_flag_within_its_range) {
  EXPECT_EQ(rest_with({"--for=3s"}), R"(spec.rest="3s")");
  EXPECT_EQ(rest_with({"--retry-after", "2.0001"}), R"(spec.rest="2.001s")");
  EXPECT_EQ(rest_with({"--retry-after", "0.001"}), R"(spec.rest="5ms")");
  EXPECT_EQ(rest_with({"--retry-after", "-1"}), "nothing");
  EXPECT_EQ(rest_with({"--retry-after", "61"}), R"(spec.rest="1m")");
  EXPECT_THAT(rest_with({"--retry-after", ""}), testing::HasSubstr("no such header, use --for"));
}

TEST(RetryAfter, needs_exactly_one_of_the_two_flags) {
  EXPECT_THAT(rest_with({}), testing::HasSubstr("give either --for or --retry-after"));
  EXPECT_THAT(rest_with({"--for=1s", "--retry-after=1"}), testing::HasSubstr("give either --for or --retry-after"));
}

TEST(RetryAfter, is_a_plain_duration_if_it_has_its_own_field) {
  EXPECT_EQ(rest_with({"--for=1s", "--retry-after=2s"}, "spec.again"), R"(spec.rest="1s"spec.again="2s")");
}

}  // namespace
}  // namespace konductor::kondctl::test

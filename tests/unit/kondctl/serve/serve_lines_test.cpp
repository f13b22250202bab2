#include "kondctl/commands/served_commands.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

/// Returns what each line says, or why it is rejected.
std::vector<std::string> read_served(const std::string& input, std::size_t piece) {
  ServeReader reader;
  std::vector<std::string> all;
  for (std::size_t at = 0; at < input.size() + piece; at += piece) {
    for (const ServeLine& line : reader.feed(input.substr(std::min(at, input.size()), piece))) {
      if (const auto* one = std::get_if<BeginCall>(&line))
        all.push_back(nlohmann::json::array({one->id, one->args, one->with, one->callers}).dump());
      if (const auto* one = std::get_if<EndCall>(&line))
        all.emplace_back(one->end.result == core::WorkResult::succeeded ? "succeeded" : "release");
      if (const auto* one = std::get_if<RejectedLine>(&line)) all.push_back(one->why);
    }
  }
  return all;
}

TEST(ServeReader, reads_lines_as_programs_write_them_in_pieces_of_any_size) {
  const std::string input =
      "\xEF\xBB\xBF"
      R"({"id":1,"args":["a"],"with":[["b"]],"callers":["c"],"news":1})"
      "\r\n \n" +
      std::string(70'000, '[') +
      "\n"
      R"({"id":1,"end":"Succeeded"})";
  for (const std::size_t piece : {1U, 512U, 100'000U})
    EXPECT_THAT(read_served(input, piece),
                testing::ElementsAre(R"([1,["a"],[["b"]],["c"]])", "the line has more than 65536 bytes", "succeeded"));
}

TEST(ServeReader, says_why_it_rejects_a_line) {
  const std::vector<std::pair<std::string, std::string>> rows = {
      {"release", "is not JSON"},
      {"[1]", "expected an object"},
      {R"({"args":[]})", "needs an id"},
      {R"({"id":-1,"args":[]})", "needs an id"},
      {R"({"id":"1","args":[]})", "needs an id"},
      {R"({"id":1})", "either args or end"},
      {R"({"id":1,"args":[],"end":"release"})", "either args or end"},
      {R"({"id":1,"args":[2]})", "args must be"},
      {R"({"id":1,"args":[],"with":["a"]})", "with must be"},
      {R"({"id":1,"args":[],"callers":"a"})", "callers must be"},
      {R"({"id":1,"end":true})", "end must be"}};
  for (const auto& [line, why] : rows)
    EXPECT_THAT(read_served(line, 512), testing::ElementsAre(testing::HasSubstr(why))) << line;
}

TEST(ServeBacklog, keeps_the_newest_renewal_of_each_call_and_lets_calls_take_turns) {
  ServeBacklog backlog;
  for (const int time : {1, 2, 3})
    for (const CallId id : {1U, 2U}) backlog.add(id, {{"event", "renewed"}, {"stopAt", time}}, {});
  backlog.add(1, {{"event", "ended"}}, {});
  std::vector<std::string> lines;
  for (std::string text = backlog.take(); !text.empty(); text = backlog.take()) {
    const auto line = nlohmann::json::parse(text);
    lines.push_back(line.at("id").dump() + " " + line.value("stopAt", line.at("event")).dump());
  }
  EXPECT_THAT(lines, testing::ElementsAre("1 3", "2 3", R"(1 "ended")"));
}

TEST(ServedCommands, have_only_what_holds_or_waits_in_the_cluster_of_the_server) {
  const std::vector kinds = {widget_kind(), party_kind(), mobile_kind()};
  ServedCommands commands(kinds, 42, "");
  const std::vector<std::pair<BeginCall, std::string>> rows = {
      {{1, {"widget", "hold", "q", "--signal-parent=KILL"}, {{"widget", "hold", "r", "--size=2"}}}, "served"},
      {{1, {"party", "come", "p"}}, "served"},
      {{1, {"mobile", "admire", "--thread=a"}}, "served"},
      {{1, {"widget", "take", "q"}}, "serve has only"},
      {{1, {"widget", "run", "q", "--", "true"}}, "serve has only"},
      {{1, {"widget", "hold", "--help"}}, "no help"},
      {{1, {"widget"}}, "a kind and a command"},
      {{1, {"gadget", "hold", "q"}}, "there is no kind"},
      {{1, {"widget", "hold", "q", "--context=other"}}, "cannot choose its cluster"},
      {{1, {"widget", "hold", "q"}, {{"party", "come", "p"}}}, "only the claims of `hold`"},
      {{1, {"widget", "hold", "q"}, {{"widget", "hold", "r", "-n", "other"}}}, "the same --namespace"},
      {{1, {"widget", "hold", "q"}, {33, {"widget", "hold", "r"}}}, "the limit is 32"}};
  for (const auto& [call, words] : rows) {
    for (const char* time : {"parsed", "remembered"}) {
      const auto parsed = commands.parse(call);
      EXPECT_THAT(parsed ? "served" : parsed.error().detail, testing::HasSubstr(words)) << time;
      EXPECT_TRUE(!parsed || parsed->if_action()->with.size() == call.with.size()) << time;
    }
  }
}

}  // namespace
}  // namespace konductor::kondctl::test

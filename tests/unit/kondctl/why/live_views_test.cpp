#include "graph_world.hpp"
#include "kondctl/why/views/site.hpp"
#include "kondctl/why/views/top_frame.hpp"
#include "tests/unit/kondctl/table_time.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fmt/format.h>
#include <string>

namespace konductor::kondctl::test {
namespace {

using nlohmann::json;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

const std::optional<Staleness> fresh;

GraphWorld shop() {
  GraphWorld world;
  world.widget("idle", 3);
  world.widget("busy", 100);
  world.widget("full", 1);
  world.holds("ann", "busy", 99);
  world.holds("bob", "full");
  for (int i = 0; i < 30; ++i) world.waits("Zoë-" + std::to_string(i), "full");
  return world;
}

TopState after(std::string_view typed, const Graph& graph) {
  TopState state;
  for (const Key key : parse_keys(typed)) state = apply_key(std::move(state), key, graph, 2);
  return state;
}

TEST(Top, moves_and_filters_by_keys) {
  const Graph graph = shop().graph();
  for (const auto& [typed, chosen] :
       {std::pair("k", "full"), std::pair("j", "busy"), std::pair("\x1b[B\x1bOB\x1b[B", "idle"),
        std::pair("\x1b[F\x1b[5~", "full"), std::pair("\x1b[1;5Cj", "busy"), std::pair("/ANN\rk", "busy")})
    EXPECT_EQ(after(typed, graph).selected, std::string("widget/team/") + chosen) << typed;
  EXPECT_EQ(after("/që\x7f", graph).filter, "q");
  EXPECT_FALSE(after("/q", graph).quits);
  EXPECT_TRUE(after("/x\x1bq", graph).quits);
  EXPECT_EQ(after("/x\r\x1b", graph).filter, "");
}

TEST(Top, shows_bars_and_the_queue_of_the_chosen_one) {
  const Graph graph = shop().graph();
  EXPECT_THAT(top_frame({graph, fresh, now}, {}, Window{17, 70}, false),
              ElementsAre("namespace team: 3 primitives, 30 waiting", "",
                          "  NAME          USE          WAITING   LONGEST   STATE",
                          "> widget/full   ██████████   30        12m       1 of 1 in use",
                          "  widget/busy   █████████░   0                   99 of 100 in use",
                          "  widget/idle   ░░░░░░░░░░   0                   0 of 3 in use", "",
                          "widget full: 1 of 1 in use", "", "HELD BY      UNITS   AGE", "holder/bob   1       4m", "",
                          StartsWith("WAITING "), StartsWith("holder/Zoë-0   1       12m"),
                          StartsWith("holder/Zoë-1   2"), "and 28 more", HasSubstr("q quit")));
}

TEST(Top, wraps_a_long_command_so_that_a_shell_takes_it) {
  const Graph graph = shop().graph();
  const auto lines = top_frame({graph, fresh, now}, after("w", graph), Window{80, 50}, false);
  EXPECT_THAT(lines, Contains(testing::AllOf(StartsWith(" kubectl scale widgets"), testing::EndsWith(" \\"))));
}

TEST(Top, adds_the_reason_to_the_state_unless_it_is_the_phase) {
  for (const auto& [phase, state] : {std::pair("Snapped", "mobile m: Snapped, 0 of 1 hold"),
                                     std::pair("Askew", "mobile m: Askew, 0 of 1 hold, Snapped")}) {
    GraphWorld world;
    world.job("j");
    json& status = world.mobile("m", {"j"})["status"];
    status["phase"] = phase;
    status["conditions"] = R"([{"type": "Ready", "status": "False", "reason": "Snapped"}])"_json;
    const Graph graph = world.graph();
    EXPECT_THAT(top_frame({graph, fresh, now}, {}, std::nullopt, false), Contains(state));
  }
}

TEST(Top, fills_each_window_exactly) {
  const Graph graph = shop().graph();
  const std::optional<Staleness> stale = Staleness{now - std::chrono::seconds{7}, "connection refused"};
  const auto width = [](const std::string& line) {
    return std::ranges::count_if(line, [](char c) { return (c & 0xC0) != 0x80; });
  };
  for (std::size_t rows = 1; rows < 30; ++rows) {
    for (const int columns : {1, 2, 19, 80}) {
      const auto lines = top_frame({graph, stale, now}, after(rows % 2 == 0 ? "w" : "", graph),
                                   Window{rows, static_cast<std::size_t>(columns)}, false);
      EXPECT_EQ(lines.size(), rows);
      for (const std::string& line : lines) EXPECT_LE(width(line), columns) << line;
    }
  }
  EXPECT_THAT(top_frame({graph, stale, now}, {}, std::nullopt, false), Contains("OLD DATA for 7s: connection refused"));
  EXPECT_EQ(clipped("a\x1b[31mëbc\x1b[0md", 2), "a\x1b[31m…\x1b[0m");
}

TEST(Feed, has_only_what_has_changed) {
  GraphWorld world = shop();
  json& ticket = world.holds("cy", "idle");
  Feed feed("server");
  feed.update(world.graph(), {world.inventory(), now});
  ticket["spec"]["holder"] = "di";
  const Graph graph = world.graph();
  feed.update(graph, {world.inventory(), now});
  const auto since = [&](std::uint64_t version) { return json::parse(feed.changes(version, {graph, fresh, now})); };
  EXPECT_EQ(since(1)["nodes"].size(), 2U);
  EXPECT_EQ(since(1)["removed"], json::array({"holder/team/cy"}));
  EXPECT_THAT(since(2)["nodes"], IsEmpty());
  for (const std::uint64_t unknown : {0U, 3U}) {
    EXPECT_EQ(since(unknown)["full"], true);
    EXPECT_EQ(since(unknown)["nodes"].size(), graph.nodes.size());
  }
}

TEST(Feed, has_each_claim_of_long_lists_and_does_not_repeat_those_that_only_move) {
  GraphWorld world;
  world.widget("full", 103);
  for (int i = 0; i < 103; ++i) world.holds(fmt::format("holder-{}", i), "full");
  json& first = world.waits("waiter-0", "full");
  for (int i = 1; i < 60; ++i) world.waits(fmt::format("waiter-{}", i), "full");
  Feed feed("server");
  const auto claims_since = [&](std::uint64_t version) {
    const Graph graph = world.graph();
    feed.update(graph, {world.inventory(), now});
    const json update = json::parse(feed.changes(version, {graph, fresh, now}));
    return std::ranges::count_if(update["nodes"], [](const json& node) { return node["role"] == "claim"; });
  };
  EXPECT_EQ(claims_since(0), 3 + 10);
  first["spec"]["widget"] = "other";
  EXPECT_EQ(claims_since(1), 0);
  EXPECT_EQ(claims_since(0), 3 + 9);
}

TEST(Site, answers_only_with_the_secret_and_on_loopback) {
  const Graph graph = shop().graph();
  struct Case {
    SiteRequest request;
    int status;
  };
  for (const auto& [request, status] :
       {Case{{"127.0.0.1:80", "/s3/", ""}, 200}, Case{{"LocalHost", "/s3/state", "since=x"}, 200},
        Case{{"[::1]:9", "/s3/why", "id=widget%2fteam%2Ffull"}, 200}, Case{{"localhost", "/s3/why", "id=%"}, 410},
        Case{{"localhost", "/s4/state", ""}, 404}, Case{{"localhost", "/s3", ""}, 404},
        Case{{"localhost", "//state", ""}, 404}, Case{{"localhost", "/s3/../s3/", ""}, 404},
        Case{{"localhost.example:80", "/s3/", ""}, 403}, Case{{"127.0.0.1:1@example", "/s3/", ""}, 403},
        Case{{"", "/s3/", ""}, 403}})
    EXPECT_EQ(site_response(request, "s3", Feed("server"), {graph, fresh, now}).status, status)
        << request.host << request.path;
}

}  // namespace
}  // namespace konductor::kondctl::test

#include "kondctl/history/summary.hpp"

#include "tests/unit/kondctl/history/logged.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

namespace konductor::test {
namespace {

using testing::HasSubstr;
using SecondsByLevel = std::map<std::int64_t, std::int64_t>;

struct Hold {
  std::int64_t from = 0;
  std::int64_t to = 0;
  std::int64_t units = 1;
  std::string key = {};
};

/// Returns the log of a leader that runs from `first` to `last`. It learns of each event `lag` seconds late.
std::string log_of_holds(const std::vector<Hold>& holds, std::int64_t first, std::int64_t last, std::int64_t lag = 0) {
  std::multimap<std::int64_t, engine::HistoryEntry> entries;
  for (std::size_t i = 0; i < holds.size(); ++i) {
    const Hold& hold = holds[i];
    for (const auto& [event, at] :
         {std::pair(core::HistoryEvent::granted, hold.from + lag), {core::HistoryEvent::ended, hold.to + lag}}) {
      if (at <= first || at > last) continue;
      engine::HistoryEntry made{event, wall(at), {}};
      core::append_fields(made.fields, {.object = "ns/w",
                                        .uid = std::to_string(i),
                                        .holder = "holder-" + std::to_string(i),
                                        .key = hold.key,
                                        .units = hold.units,
                                        .granted_at = wall(hold.from)});
      entries.emplace(at, std::move(made));
    }
  }
  engine::HistoryLog log("Widget", "leader-" + std::to_string(first));
  const auto advance = [&log](kube::WallTime now, std::vector<engine::HistoryEntry> news) {
    return log.advance(std::move(news), {true, true, true}, {kube::MonoTime{}, now});
  };
  std::string text = advance(wall(first) + kube::Duration{1}, {});  // a recording begins 1 µs before its first line
  for (const auto& [at, made] : entries) text += advance(wall(at), {made});
  return text + log.stop(wall(last));
}

Reading summary_since(std::optional<std::int64_t> second = {}) {
  Reading reading;
  reading.query.is_summary = true;
  if (second) reading.query.from = wall(*second);
  return reading;
}

SecondsByLevel seconds_by_level(const kondctl::UseSummary& use) {
  SecondsByLevel all;
  for (const auto& [level, time] : use.levels)
    if (const auto seconds = std::chrono::round<std::chrono::seconds>(time).count(); seconds > 0) all[level] = seconds;
  return all;
}

std::string peak_text(const std::optional<kondctl::UsePeak>& peak) {
  if (!peak) return "none";
  return peak->key + std::to_string(peak->units) + " at " +
         std::to_string((peak->at - wall(0)) / std::chrono::seconds{1});
}

TEST(HistorySummary, counts_the_units_that_are_held_in_the_time_that_the_log_covers) {
  struct Case {
    const char* name;
    std::string log;
    SecondsByLevel levels;
    const char* peak;
    std::optional<std::int64_t> since = {};
  };
  const auto whole = [](const std::vector<Hold>& holds) { return log_of_holds(holds, 100, 200); };
  const auto with_gap = [](const std::vector<Hold>& holds) {
    return log_of_holds(holds, 100, 140) + log_of_holds(holds, 160, 200);
  };
  const std::vector<Hold> in_turn{{110, 120}, {120, 130}};
  const std::vector<Case> cases{
      {"an empty log", "", {}, "none"},
      {"no holder", whole({}), {{0, 100}}, "none"},
      {"units", whole({{110, 150, 2}, {140, 160, 3}}), {{0, 50}, {2, 30}, {3, 10}, {5, 10}}, "5 at 140"},
      {"an end and a grant at once", whole({{120, 130}, {110, 120}}), {{0, 80}, {1, 20}}, "1 at 110"},
      {"older than the log", whole({{10, 120}, {20, 30}}), {{0, 80}, {1, 20}}, "1 at 100"},
      {"older than the window", whole({{110, 160}, {110, 120, 5}}), {{0, 40}, {1, 10}}, "1 at 150", 150},
      {"a window before the log", whole({{110, 120}}), {{0, 90}, {1, 10}}, "1 at 110", 0},
      {"a window after the log", whole({{110, 300}}), {}, "none", 250},
      {"holds at the end", whole({{150, 300}}), {{0, 50}, {1, 50}}, "1 at 150"},
      {"granted in the last line", whole({{150, 300}, {200, 300}}), {{0, 50}, {1, 50}}, "2 at 200"},
      {"duplicate lines", whole(in_turn) + whole(in_turn), {{0, 80}, {1, 20}}, "1 at 110"},
      {"two leaders",
       log_of_holds(in_turn, 105, 200, 1) + log_of_holds(in_turn, 100, 125),
       {{0, 79}, {1, 21}},
       "1 at 110"},
      {"only the standby's log", log_of_holds(in_turn, 100, 200, 1), {{0, 80}, {1, 20}}, "1 at 111"},
      {"across a gap", with_gap({{130, 170}}), {{0, 60}, {1, 20}}, "1 at 130"},
      {"granted in a gap", with_gap({{150, 170}}), {{0, 70}, {1, 10}}, "1 at 160"},
      {"ended in a gap", with_gap({{130, 150}, {170, 180}}), {{0, 60}, {1, 20}}, "1 at 130"},
      {"a window from a gap", with_gap({{130, 170}}), {{0, 30}, {1, 10}}, "1 at 160", 150}};
  for (const Case& one : cases) {
    const auto use = summarize(summary_since(one.since).of(one.log));
    EXPECT_EQ(seconds_by_level(use), one.levels) << one.name;
    EXPECT_EQ(peak_text(use.peak), one.peak) << one.name;
  }
}

TEST(HistorySummary, begins_when_the_object_or_an_earlier_one_of_its_name_existed) {
  Reading reading = summary_since();
  reading.present.created = wall(150);
  const auto young = reading.of(log_of_holds({{160, 170}}, 100, 200));
  EXPECT_EQ(seconds_by_level(summarize(young)), (SecondsByLevel{{0, 40}, {1, 10}}));
  EXPECT_THAT(as_text(young, false), HasSubstr("The measured time begins at 1970-01-01T00:02:30Z"));
  const auto created_again = reading.of(log_of_holds({{120, 130, 2}, {160, 170}}, 100, 200));
  EXPECT_EQ(seconds_by_level(summarize(created_again)), (SecondsByLevel{{0, 60}, {1, 10}, {2, 10}}));
}

TEST(HistorySummary, says_what_a_gap_may_hide) {
  const std::vector<Hold> holds{{130, 150}};
  const std::string log = log_of_holds(holds, 100, 140) + log_of_holds(holds, 160, 200);
  Reading reading = summary_since(50);
  EXPECT_THAT(as_text(reading.of(log), false),
              testing::AllOf(HasSubstr("lacks the end of 1 holder"), HasSubstr("leaves out 20s in gaps"),
                             HasSubstr("with 1 gap:"), HasSubstr("Earlier holders may be missing")));
  reading.present = {wall(200), {}, {}};  // the claim is gone, so it has ended in the gap
  EXPECT_EQ(summarize(reading.of(log)).uncertain_ends, 0U);
  EXPECT_THAT(as_text(summary_since(250).of(log), false), HasSubstr("No time was measured."));
  EXPECT_EQ(as_json(reading.of(""))["summary"], nlohmann::json::parse(R"(
      {"measured": {"seconds": 0}, "inUse": {"seconds": 0}, "levels": [], "uncertainEnds": 0})"));
}

TEST(HistorySummary, shows_the_levels_that_cover_most_of_the_time) {
  const auto report =
      summary_since().of(log_of_holds({{100, 200, 1, "a"}, {190, 200, 2, "b"}, {199, 200, 2, "a"}}, 0, 1000));
  EXPECT_THAT(as_text(report, false), testing::StartsWith(R"(UNITS   TIME   SHARE   CUMULATIVE
0       15m    90.0%   90.0%
1       90s    9.0%    99.0%
3       9s     0.9%    99.9%
5       1s     0.1%    100.0%

Peak: 5 units, first at 1970-01-01T00:03:19Z.
Peak of one key: 3 units for "a", first at 1970-01-01T00:03:19Z.
Measured time (16m): at most 0 units for 90% of it, 1 for 99%.
Time in use (100s): at most 1 unit for 90% of it, 3 for 99%.
)"));
  const nlohmann::json summary = as_json(report)["summary"];
  EXPECT_EQ(summary["inUse"], nlohmann::json::parse(R"({"seconds": 100, "p90Units": 1, "p99Units": 3})"));
  EXPECT_EQ(summary["levels"][1], nlohmann::json::parse(R"({"units": 1, "seconds": 90, "share": 0.09})"));
}

TEST(HistorySummary, joins_hundreds_of_levels_into_few_rows) {
  std::vector<Hold> holds;
  for (std::int64_t second = 1; second <= 500; ++second) holds.push_back({second, 501});
  const auto report = summary_since(1).of(log_of_holds(holds, 0, 501));
  const std::string text = as_text(report, false);
  EXPECT_EQ(lines_of(text.substr(0, text.find("\n\n"))).size(), 9U) << text;
  EXPECT_THAT(text, testing::ContainsRegex("376-450 +75s +15.0% +90.0%\n.*\n476-495 +20s +4.0% +99.0%\n496-500 "));
  EXPECT_EQ(as_json(report)["summary"]["levels"].size(), 500U);
}

TEST(HistorySummary, is_refused_if_nothing_is_held_and_for_a_moment) {
  std::vector<core::KindDeclaration> kinds{widgets()};
  const auto refusal = [&kinds](std::optional<std::string> at = {}) {
    const auto query =
        kondctl::parse_history_query("widget/w", {{}, std::move(at), {}, {}, {}, true}, kinds, wall(9000));
    return query ? "" : query.error().detail;
  };
  EXPECT_EQ(refusal(), "");
  EXPECT_THAT(refusal("1h"), HasSubstr("use --since"));
  kinds[0].use_within = 1;
  EXPECT_THAT(refusal(), HasSubstr("widgets use their units up"));
  kinds[0] = counting_widgets();
  EXPECT_THAT(refusal(), HasSubstr("widgets have no holders"));
}

/// Looks at each second from `since` to 300, except those from `gap.from` to `gap.to`.
kondctl::UseSummary count_each_second(const std::vector<Hold>& holds, std::int64_t since, const Hold& gap) {
  kondctl::UseSummary use;
  const auto raise = [](std::optional<kondctl::UsePeak>& peak, const kondctl::UsePeak& now) {
    if (now.units > (peak ? peak->units : 0)) peak = now;
  };
  for (std::int64_t second = since; second < 300; ++second) {
    if (second > gap.from && second < gap.to) continue;
    std::int64_t level = 0;
    std::map<std::string, std::int64_t> by_key;
    for (const Hold& hold : holds) {
      if (second < hold.from || second >= hold.to) continue;
      level += hold.units;
      by_key[hold.key] += hold.units;
    }
    if (second != gap.from) use.levels[level] += std::chrono::seconds{1};
    raise(use.peak, {level, wall(second)});
    for (const auto& [key, units] : by_key) raise(use.key_peak, {units, wall(second), key});
  }
  return use;
}

TEST(HistorySummary, agrees_with_a_count_of_each_second_for_any_order_of_lines) {
  for (unsigned seed = 0; seed < 40; ++seed) {
    std::mt19937 random(seed);
    const auto below = [&random](unsigned limit) { return static_cast<std::int64_t>(random() % limit); };
    Hold gap{150 + below(20), 0};
    gap.to = gap.from + 1 + below(30);
    std::vector<Hold> holds(static_cast<std::size_t>(below(30)));
    for (Hold& hold : holds) {
      hold = {80 + below(170), 0, 1 + below(3), std::string(1, static_cast<char>('a' + below(3)))};
      hold.to = hold.from + 1 + below(40);
      if (hold.from <= gap.to && hold.to == gap.to) ++hold.to;  // or no leader would log this end
    }
    auto lines =
        lines_of(log_of_holds(holds, 100, gap.from) + log_of_holds(holds, gap.to, 300) + log_of_holds(holds, 120, 140));
    std::ranges::shuffle(lines, random);
    std::string log;
    for (const std::string& line : lines) log += line + "\n";
    const std::int64_t since = 100 + below(100);
    const auto use = summarize(summary_since(since).of(log));
    const auto expected = count_each_second(holds, since, gap);
    EXPECT_EQ(seconds_by_level(use), seconds_by_level(expected)) << seed;
    EXPECT_EQ(peak_text(use.peak), peak_text(expected.peak)) << seed;
    EXPECT_EQ(peak_text(use.key_peak), peak_text(expected.key_peak)) << seed;
  }
}

}  // namespace
}  // namespace konductor::test

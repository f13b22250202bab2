#include "tests/unit/kondctl/history/logged.hpp"

#include <random>

namespace konductor::test {
namespace {

using Cause = kondctl::LogGap::Cause;
using kondctl::HistoryRow;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

std::vector<std::tuple<kube::WallTime, kube::WallTime, Cause>> gaps_in(const kondctl::HistoryReport& answer) {
  std::vector<std::tuple<kube::WallTime, kube::WallTime, Cause>> all;
  for (const kondctl::LogGap& gap : answer.covered.value().gaps) all.emplace_back(gap.from, gap.to, gap.cause);
  return all;
}

core::Claim holding_since(std::int64_t second) {
  nlohmann::json status = granted(5);
  status["grantedAt"] = kube::to_rfc3339(wall(second));
  nlohmann::json ticket = Ticket{.name = "old", .created_s = second, .status = status}.object();
  ticket["spec"]["holder"] = "old";
  return core::parse_claim(ticket, widgets()).value();
}

TEST(History, a_standby_closes_the_gap_of_a_killed_leader) {
  Replica first("a", true, 100);
  Replica second("b", false, 105);
  for (Replica* replica : {&first, &second}) {
    replica->hold("ann", 110, 120);
    replica->hold("bob", 130, 140);
    replica->grant("cyd", 9000);
  }
  second.end("cyd", 9000, 9005);
  EXPECT_THAT(second.text, IsEmpty());
  second.leads = true;
  second.pass(9017);
  EXPECT_THAT(second.text, testing::Not(HasSubstr("ann")));
  const auto answer = Reading{}.of(second.text + first.text);
  EXPECT_THAT(holders_in(answer), ElementsAre("ann", "bob", "cyd"));
  EXPECT_EQ(answer.rows.back().line.at, wall(9005));
  EXPECT_THAT(gaps_in(answer), IsEmpty());
  EXPECT_EQ(answer.covered->to, wall(9017));
}

TEST(History, orders_the_grants_of_two_leaders_by_their_tokens_unless_they_are_far_apart) {
  const auto log_of = [](const char* holder, std::int64_t at, std::int64_t token) {
    Replica leader(holder, true, 100);
    leader.pass(at, {entry(core::HistoryEvent::granted, holder, at, at, token)});
    return leader.text;
  };
  const auto answer = Reading{}.of(log_of("ann", 111, 7) + log_of("bob", 110, 8) + log_of("restored", 200, 2));
  EXPECT_THAT(holders_in(answer), ElementsAre("ann", "bob", "restored"));
}

TEST(History, the_table_shows_the_outcome_even_if_only_one_leader_has_logged_it) {
  const auto log_of = [](const char* leader, std::int64_t at, const core::HistoryLine& end) {
    Replica replica(leader, true, 100);
    engine::HistoryEntry ended{core::HistoryEvent::ended, wall(at), {}};
    core::append_fields(ended.fields, {.object = "ns/w", .uid = "u", .granted_at = wall(105)});
    core::append_fields(ended.fields, end);
    replica.pass(at, {ended});
    return replica.text;
  };
  for (const auto& [end, shown] : std::vector<std::pair<core::HistoryLine, std::string>>{
           {{.end = "Expired", .reason = "PodEnded", .outcome = "Succeeded"}, "  Succeeded (PodEnded)\n"},
           {{.end = "Expired", .reason = "PodEnded"}, "  Expired (PodEnded)\n"},
           {{.end = "Released", .outcome = "Succeeded"}, "  Succeeded\n"},
           {{.end = "Finished", .reason = "Failed", .outcome = "Failed"}, "  Failed\n"}}) {
    const std::string leader = log_of("a", 111, end);
    const std::string standby = log_of("b", 110, {.end = end.end, .reason = end.reason});
    for (const std::string& text : {leader + standby, standby + leader}) {
      const auto answer = Reading{}.of(text);
      EXPECT_THAT(as_text(answer, false), HasSubstr(shown));
      EXPECT_EQ(as_json(answer)["holds"][0]["end"], end.end);
      EXPECT_EQ(as_json(answer)["holds"][0].value("outcome", ""), end.outcome);
    }
  }
}

TEST(History, a_restart_is_a_gap_in_which_an_end_is_unknown) {
  Replica first("a", true, 100);
  first.grant("ann", 110);
  first.text += first.log.stop(wall(150));
  const Replica second("b", true, 200);
  Reading reading{.present = {wall(300), {}, {}}, .is_live = true};
  const auto answer = reading.of(first.text + second.text);
  EXPECT_THAT(gaps_in(answer), ElementsAre(std::tuple(wall(150), wall(200) - kube::Duration{1}, Cause::shutdown)));
  EXPECT_THAT(as_text(answer, false), HasSubstr("not logged; between 1970-01-01T00:02:30Z and 1970-01-01T00:03:19Z"));
  reading.query = moment(170);
  EXPECT_THAT(holders_in(reading.of(first.text + second.text)), ElementsAre("ann"));
  reading.query = moment(250);
  EXPECT_THAT(as_text(reading.of(first.text + second.text), false), HasSubstr("No holder had widget ns/w"));
}

TEST(History, a_broken_watch_and_a_suspension_cover_nothing) {
  Replica leader("a", true, 100);
  leader.pass(120);
  leader.log.on_watch_event(true, wall(150));
  leader.pass(160);
  leader.pass(170);
  leader.leads = false;
  leader.pass(400);
  const auto answer = Reading{}.of(leader.text);
  EXPECT_THAT(gaps_in(answer), ElementsAre(std::tuple(wall(120), wall(160) - kube::Duration{1}, Cause::not_watching)));
  EXPECT_EQ(answer.covered->to, wall(170));
}

TEST(History, each_missing_line_is_a_gap) {
  Replica leader("a", true, 100);
  for (const char* holder : {"ann", "bob", "cyd"}) leader.hold(holder, 110, 110);
  const auto lines = lines_of(leader.text);
  for (std::size_t missing = 1; missing + 1 < lines.size(); ++missing) {
    std::string text;
    for (std::size_t i = 0; i < lines.size(); ++i) text += i == missing ? "" : lines[i] + "\n";
    EXPECT_THAT(as_text(Reading{}.of(text), false), HasSubstr("the log lacks 1 line:")) << missing;
  }
}

TEST(History, dropped_last_lines_show_within_a_second) {
  Replica leader("a", true, 100);
  const std::string written = leader.text;
  leader.hold("ann", 110, 120);
  leader.text = written;
  leader.log.on_dropped(kube::MonoTime{std::chrono::seconds{120}});
  leader.pass(121);
  EXPECT_THAT(as_text(Reading{}.of(leader.text), false), HasSubstr("the log lacks 2 lines"));
}

TEST(History, tells_namesakes_of_two_namespaces_apart) {
  Replica leader("a", true, 100);
  for (const std::string ns : {"ns", "team"}) {
    engine::HistoryEntry grant{core::HistoryEvent::granted, wall(110), {}};
    core::append_fields(
        grant.fields,
        {.object = "ns/w", .claim = ns + "/c", .uid = ns, .holder = "job/deploy", .units = 1, .granted_at = wall(110)});
    leader.pass(110, {grant});
  }
  Reading reading;
  EXPECT_THAT(as_text(reading.of(leader.text), false), testing::ContainsRegex("team +job/deploy"));
  for (const auto& [typed, found] :
       {std::pair("deploy", 2U), {"job/deploy", 2U}, {"job/team/deploy", 1U}, {"ploy", 0U}}) {
    reading.query.holder = typed;
    EXPECT_EQ(reading.of(leader.text).rows.size(), found) << typed;
  }
}

TEST(History, a_holder_older_than_the_log_is_not_nobody) {
  Replica leader("a", true, 1000);
  leader.end("ann", 50, 1010);
  Reading reading{.query = moment(60), .present = {wall(1020), {holding_since(40)}, {}}, .is_live = true};
  EXPECT_THAT(holders_in(reading.of(leader.text)), ElementsAre("old", "ann"));
  reading.query = moment(30);
  EXPECT_FALSE(reading.of(leader.text).is_complete());
  EXPECT_THAT(as_text(reading.of(leader.text), false), HasSubstr("Earlier holders may be missing"));
}

TEST(History, a_live_log_reaches_the_present_only_if_it_keeps_up) {
  const Replica leader("a", true, 100);
  const auto reach = [&](const kondctl::PresentClaims& present) {
    return Reading{.present = present, .is_live = true}.of(leader.text).covered->to;
  };
  EXPECT_EQ(reach({wall(500), {}, {}}), wall(500));
  EXPECT_LE(reach({wall(5000), {}, {}}), wall(100)) << "a heartbeat is missing";
  EXPECT_LE(reach({wall(500), {holding_since(300)}, {}}), wall(100)) << "a grant is missing";
}

TEST(History, is_incomplete_beside_an_unread_log_even_if_the_clock_lags) {
  const Replica leader("a", true, 100);
  for (const std::int64_t now : {99, 500}) {
    Reading reading{.present = {wall(now), {}, {}}, .is_live = true};
    EXPECT_TRUE(reading.of(leader.text).is_complete()) << now;
    reading.unread = {"the kubelet does not answer"};
    EXPECT_FALSE(reading.of(leader.text).is_complete()) << now;
  }
}

TEST(History, any_order_of_lines_gives_the_holders_of_a_moment) {
  for (unsigned seed = 0; seed < 10; ++seed) {
    std::mt19937 random(seed);
    Replica first("a", true, 100);
    Replica second("b", false, 100);
    const std::int64_t takeover = 5 + static_cast<std::int64_t>(random() % 20);
    for (std::int64_t i = 0; i < 30; ++i) {
      second.leads = i > takeover + 1;
      for (Replica* replica : {&first, &second})
        if (replica == &second || i < takeover) replica->hold(std::to_string(i), 110 + 10 * i, 115 + 10 * i);
    }
    auto lines = lines_of(first.text + second.text + first.text);
    std::ranges::shuffle(lines, random);
    std::string text;
    for (const std::string& line : lines) text += line + "\n";
    const std::int64_t asked = static_cast<std::int64_t>(random() % 30);
    const auto answer = Reading{.query = moment(112 + 10 * asked)}.of(text);
    ASSERT_THAT(holders_in(answer), ElementsAre(std::to_string(asked))) << seed;
    EXPECT_EQ(answer.rows[0].state, HistoryRow::State::ended);
    EXPECT_THAT(gaps_in(answer), IsEmpty()) << seed;
  }
}

TEST(HistoryQuery, reads_times_as_people_type_them) {
  const std::vector kinds{widgets()};
  const kube::WallTime now = kube::parse_rfc3339("2024-01-15T10:30:00Z").value();
  const auto since = [&](const char* text) {
    const auto query = kondctl::parse_history_query("Widgets/ns/w", {text, {}, {}, {}}, kinds, now);
    return query ? kube::to_rfc3339(query->from) : query.error().detail;
  };
  const std::vector<std::pair<const char*, const char*>> cases{{"24h", "2024-01-14T10:30:00Z"},
                                                               {"7d", "2024-01-08T10:30:00Z"},
                                                               {"3:10", "2024-01-15T03:10:00Z"},
                                                               {"23:10:05", "2024-01-14T23:10:05Z"},
                                                               {"12:00+02:00", "2024-01-15T10:00:00Z"},
                                                               {"2024-01-10", "2024-01-10T00:00:00Z"},
                                                               {"2024-01-10 03:10", "2024-01-10T03:10:00Z"},
                                                               {"2024-01-10T03:10:00-05:00", "2024-01-10T08:10:00Z"},
                                                               {"2024-01-15 12:00", "is in the future"},
                                                               {"01/02/2024", "is no time"},
                                                               {"24", "is no time"},
                                                               {"", "is no time"}};
  for (const auto& [typed, expected] : cases) EXPECT_THAT(since(typed), HasSubstr(expected)) << typed;
}

}  // namespace
}  // namespace konductor::test

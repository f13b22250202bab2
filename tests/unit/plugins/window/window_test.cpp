#include "tests/unit/plugins/built_kind.hpp"
#include "window/codec.hpp"
#include "window/until.hpp"

#include <konductor/json.hpp>
#include <konductor/testing.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace konductor::window {
namespace {

using plugin::JsonWriter;
using testing::HasSubstr;
using testing::Not;

Time at(const std::string& text) {
  return parse_rfc3339(text).value();
}

std::string spec_with_range(const std::string& range) {
  return JsonWriter().json("open", JsonWriter::list({JsonWriter::quoted(range)})).text();
}

/// Returns the phase and its end in UTC, or why the spec is refused.
std::string phase_text(const std::string& json, const std::string& now = "2027-01-06T12:00:00Z") {  // a Wednesday
  const auto spec = parse_spec(json);
  if (const auto* error = std::get_if<SpecError>(&spec)) return error->message;
  const Phase phase = phase_at(std::get<Schedule>(spec), at(now));
  return (phase.is_open ? "open until " : "closed until ") + (phase.until ? to_rfc3339(*phase.until, 0) : "never");
}

TEST(WindowRange, is_read_as_people_type_it) {
  for (const char* range :
       {"Mon-Fri 09:00-17:00", "mon-fri 9:00-17:00", "MONDAY - FRIDAY 9:00 - 17:00",
        " Mon\u2013Fri\u00a09:00\u201317:00\r\n", "Mon,Tues, Wed-Thurs,Fri, 9:00-17:00", "9:00-17:00",
        "Wed 9:00-Wed 17:00", "2027-01-06 9:00-17:00", "2027-1-6T09:00/2027-01-06T17:00"})
    EXPECT_EQ(phase_text(spec_with_range(range)), "open until 2027-01-06T17:00:00Z") << range;
}

TEST(WindowRange, ends_as_the_manual_says) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"Tue 22:00-13:00", "open until 2027-01-06T13:00:00Z"},  // it belongs to the day on which it begins
      {"Wed 22:00-13:00", "closed until 2027-01-06T22:00:00Z"},
      {"Sun-Thu", "open until 2027-01-08T00:00:00Z"},
      {"Wed 12:00-24:00", "open until 2027-01-07T00:00:00Z"},
      {"Wed 11:00-12:00", "closed until 2027-01-13T11:00:00Z"},
      {"Fri 12:00-Wed 12:01", "open until 2027-01-06T12:01:00Z"},
      {"00:00-24:00", "open until never"},
      {"Mon 00:00-Sun 24:00", "open until never"},
      {"2027-01-06", "open until 2027-01-07T00:00:00Z"},
      {"2026-12-20 - 2027-01-06", "open until 2027-01-07T00:00:00Z"},
      {"Wed 12:00-23:59", "open until 2027-01-07T00:00:00Z"},
      {"00:00:00-23:59:59", "open until never"},
      {"Mon 00:00-Sun 23:59", "open until never"},
      {"2027-01-06 00:00/2027-01-07 23:59", "open until 2027-01-08T00:00:00Z"},
      {"third Sat 02:00-06:00", "closed until 2027-01-16T02:00:00Z"},
      {"last Fri", "closed until 2027-01-29T00:00:00Z"},
      {"first Mon 22:00-Thu 06:00", "open until 2027-01-07T06:00:00Z"},
      {"Sat day 12-18", "closed until 2027-01-16T00:00:00Z"},
      {"fourth Thu of Nov", "closed until 2027-11-25T00:00:00Z"},
      {"fifth Sat of Feb", "closed until 2048-02-29T00:00:00Z"},
      {"day 1", "closed until 2027-02-01T00:00:00Z"},
      {"day 28-6", "open until 2027-01-07T00:00:00Z"},
      {"day 1-31", "open until never"},
      {"last day of Feb", "closed until 2027-02-28T00:00:00Z"},
      {"Dec 24-Jan 2", "closed until 2027-12-24T00:00:00Z"},
      {"Dec 24 12:00-Jan 6 13:00", "open until 2027-01-06T13:00:00Z"},
      {"Jan 1-3,6 # a note", "open until 2027-01-07T00:00:00Z"},
      {"Nov-Feb", "open until 2027-03-01T00:00:00Z"},
      {"Feb 29", "closed until 2028-02-29T00:00:00Z"},
      {"2099-12-31", "closed until 2099-12-31T00:00:00Z"},
      {"2026-12-20/2027-01-05", "closed until never"}};
  for (const auto& [range, expected] : cases) EXPECT_EQ(phase_text(spec_with_range(range)), expected) << range;
}

TEST(WindowRange, is_refused_with_its_cause_and_an_example) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {" ", "it is empty"},
      {"weekdays", "a day of the week must stand at \"weekdays\""},
      {"Mo-Fr", "a day of the week"},
      {"Mon 9-17", "a time such as 9:00 or 17:30 must stand at \"9-17\""},
      {"09-17", "a time such as 9:00, or a date such as Sep 17"},
      {"0 22 * * 1-5", "cron expressions are not supported"},
      {"24.12.2027", "a date has the form 2027-12-24"},
      {"11/26/2037", "a date has the form 2027-12-24"},
      {"24-12-2027", "a date has the form 2027-12-24"},
      {"Dec 24, 2027", "a date has the form 2027-12-24"},
      {"Mon 9:00-17:00 Europe/Berlin", "the field timeZone"},
      {"9:00 PST-17:00 PST", "the field timeZone"},
      {"Sat UTC+2", "the field timeZone"},
      {"Sat after second Tue", "Sat day 12-18"},
      {"second Tue+3", "Sat day 12-18"},
      {"fourth Thu-Fri of Nov", "fourth Thu of Nov 00:00-Fri 24:00"},
      {"8am-10pm", "times have 24 hours"},
      {"day 32", "a number from 1 to 31"},
      {"day 31 of Apr,Jun", "these months have no such day"},
      {"Feb 30", "that month has no day 30"},
      {"Dec 24-2", "its last date is before its first date"},
      {"Dec 9:00-Jan 2 9:00", "exactly one date"},
      {"9:00:30-10:00", "leave out the seconds"},
      {"# a note", "it is empty"},
      {"Mon 9:00", "a dash and a second time is missing"},
      {"9:00am-5:00pm", "times have 24 hours"},
      {"9:00-25:00", "25:00 is not a time"},
      {"9:60-10:00", "9:60 is not a time"},
      {"24:00-06:00", "cannot begin at 24:00"},
      {"00:00-00:00", "write 00:00-24:00"},
      {"Mon 9:00-Mon 9:00", "at the same time"},
      {"Mon-Tue 9:00-Fri 9:00", "exactly one day"},
      {"9:00-12:00, 13:00-17:00", "an entry of its own"},
      {"2027-02-30", "there is no date 2027-02-30"},
      {"2027-20-12", "the order is year, month, day"},
      {"2100-01-01", "from 1970 to 2099"},
      {"2028-01-03/2027-12-20", "its last date is before its first date"},
      {"2027-12-24 18:00/2027-12-24 12:00", "its end is not after its beginning"},
      {"2027-12-24T12:00Z/2027-12-27T12:00Z", "the field timeZone"}};
  for (const auto& [range, cause] : cases) {
    EXPECT_THAT(phase_text(spec_with_range(range)), HasSubstr(cause)) << range;
    EXPECT_THAT(phase_text(spec_with_range(range)), HasSubstr("Write it like")) << range;
  }
}

TEST(WindowSpec, gets_a_remark_only_if_it_may_be_misunderstood) {
  const auto remarks = [](const std::string& spec) { return std::get<Schedule>(parse_spec(spec)).remarks; };
  const std::vector<std::pair<std::string, std::string>> cases = {
      {spec_with_range("day 31"), "skips each month that has no day 31"},
      {spec_with_range("day 1,29-30"), "skips each month that has no day 29"},
      {spec_with_range("fifth Sat"), "only four such days"},
      {spec_with_range("Feb 29"), "only in leap years"},
      {spec_with_range("Sat 9:00-5:00"), "If you mean the afternoon, write 17:00"},
      {R"({"timeZone": "est"})", "is 5h behind UTC all year"},
      {R"({"timeZone": "Etc/GMT+2"})", "is 2h behind UTC all year, without daylight saving time. The sign"}};
  for (const auto& [spec, remark] : cases) EXPECT_THAT(remarks(spec), testing::ElementsAre(HasSubstr(remark))) << spec;
  for (const char* range :
       {"day 25-31", "day 30-2", "day 31 of Dec", "last Sat", "Feb 20-29", "22:00-06:00", "9:00-0:00"})
    EXPECT_THAT(remarks(spec_with_range(range)), testing::IsEmpty()) << range;
  for (const char* zone : {"UTC", "Etc/GMT", "CET", "Europe/London"})
    EXPECT_THAT(remarks(JsonWriter().string("timeZone", zone).text()), testing::IsEmpty()) << zone;
}

TEST(WindowUntil, is_read_in_the_zone_of_the_window) {
  const struct {
    const char* now;
    const char* typed;
    const char* result;
  } rows[] = {{"2027-01-06T12:00:00Z", "2h", "2027-01-06T15:00:00+01:00"},
              {"2027-01-06T12:00:00Z", " 1d12h\n", "2027-01-08T01:00:00+01:00"},
              {"2027-01-06T12:00:00Z", "18:00", "2027-01-06T18:00:00+01:00"},
              {"2027-01-06T12:00:30Z", "13:00", "2027-01-07T13:00:00+01:00"},
              {"2027-01-06T23:30:00Z", "23:59", "2027-01-08T00:00:00+01:00"},
              {"2027-01-06T12:00:00Z", "2027-01-12", "2027-01-13T00:00:00+01:00"},
              {"2027-01-06T12:00:00Z", "2027-07-12T8:00", "2027-07-12T08:00:00+02:00"},
              {"2027-01-06T12:00:00Z", "2027-07-12T08:00:00Z", "2027-07-12T08:00:00Z"},
              {"2027-03-27T12:00:00Z", "02:30", "2027-03-28T03:00:00+02:00"},  // the hour is skipped
              {"2027-10-31T00:10:00Z", "02:30", "2027-10-31T02:30:00+02:00"},
              {"2027-10-31T00:40:00Z", "02:30", "2027-10-31T02:30:00+01:00"},  // the hour is repeated
              {"2027-01-06T12:00:00Z", "18", "refused"},
              {"2027-01-06T12:00:00Z", "6:00pm", "refused"},
              {"2027-01-06T12:00:00Z", "18:00 UTC", "refused"},
              {"2027-01-06T12:00:00Z", "2027-02-30", "refused"}};
  for (const auto& [now, typed, result] : rows)
    EXPECT_EQ(read_until(typed, find_zone("Europe/Berlin"), at(now)).value_or("refused"), result) << typed;
  EXPECT_EQ(read_until("2h", nullptr, at("2027-01-06T12:00:00Z")), "2027-01-06T14:00:00Z");
  EXPECT_THAT(read_until("18:00", nullptr, 0).error_or(""), HasSubstr("timeZone"));
}

TEST(WindowDecision, shows_the_note_of_what_keeps_it_closed) {
  plugin::testing::World world(kind_test::built_kind("window"));
  const auto message = [&world](const std::string& now, const std::string& more = "") {
    world.now = at(now + ":00Z");
    world.spec =
        R"({"open": ["22:00-06:00 # nights"], "closed": ["12:00-13:00 # lunch", "Dec 24-25 # holidays"])" + more + "}";
    return world.step().conditions.at("Open").message;
  };
  EXPECT_EQ(message("2027-12-23T12:30"), "it is closed until 2027-12-23T22:00:00Z");
  EXPECT_EQ(message("2027-12-23T23:00"), "it is open until 2027-12-24T00:00:00Z");
  EXPECT_EQ(message("2027-12-24T12:30"), "it is closed until 2027-12-26T00:00:00Z (holidays)");
  const std::string frozen = "it is closed until somebody removes its override (INC-7)";
  EXPECT_EQ(message("2027-12-27T10:00", R"(, "override": {"phase": "Closed", "note": "INC-7"})"), frozen);
  const std::string hotfix = R"(, "override": {"phase": "Open", "until": "2027-12-27T11:00:00Z", "note": "hotfix"})";
  EXPECT_THAT(message("2027-12-27T10:00", hotfix), testing::EndsWith("(hotfix)"));
  EXPECT_EQ(message("2027-12-27T11:00", hotfix), frozen);
}

TEST(WindowZone, is_found_in_any_letter_case_and_suggested_if_misspelled) {
  const auto in_zone = [](const std::string& zone) {
    return phase_text(JsonWriter().string("timeZone", zone).json("open", R"(["6:00-8:00"])").text());
  };
  EXPECT_EQ(in_zone(" america/new york "), "open until 2027-01-06T13:00:00Z");
  for (const char* zone : {"Europe/Berln", "Berlin", "Germany/Berlin"})
    EXPECT_THAT(in_zone(zone), HasSubstr("Did you mean Europe/Berlin?")) << zone;
  for (const char* zone : {"GMT+2", "UTC+2", "CEST", "PST", "Local", "+02:00", ""})
    EXPECT_THAT(in_zone(zone), HasSubstr("Write a region and a city")) << zone;
}

TEST(WindowSchedule, follows_the_local_clock_when_daylight_saving_time_changes) {
  const std::string spec = R"({"timeZone": "Europe/Berlin", "open": ["02:00-02:30"]})";
  EXPECT_EQ(phase_text(spec, "2027-03-27T12:00:00Z"), "closed until 2027-03-29T00:00:00Z") << "the hour is skipped";
  EXPECT_EQ(phase_text(spec, "2027-10-31T00:10:00Z"), "open until 2027-10-31T00:30:00Z");
  EXPECT_EQ(phase_text(spec, "2027-10-31T00:40:00Z"), "closed until 2027-10-31T01:00:00Z") << "the hour is repeated";
}

TEST(WindowSchedule, lets_closed_win_over_open_and_the_override_over_both) {
  const auto with = [](const std::string& more) { return phase_text(R"({"open": ["9:00-17:00"], )" + more + "}"); };
  EXPECT_EQ(phase_text("{}"), "open until never");
  EXPECT_EQ(with(R"("closed": ["Wed 11:00-13:00"])"), "closed until 2027-01-06T13:00:00Z");
  EXPECT_EQ(with(R"("closed": ["Mon-Sun"])"), "closed until never");
  EXPECT_EQ(with(R"("override": {"phase": "Closed"})"), "closed until never");
  EXPECT_EQ(with(R"("override": {"phase": "Closed", "until": "2027-01-06T12:00:00Z"})"),
            "open until 2027-01-06T17:00:00Z");
  EXPECT_EQ(with(R"("override": {"phase": "Closed", "until": "2027-01-06T14:00:07+01:00"})"),
            "closed until 2027-01-06T13:00:07Z");
  EXPECT_EQ(with(R"("override": {"phase": "Closed", "until": "2027-01-06T18:00:00Z"})"),
            "closed until 2027-01-07T09:00:00Z");
  EXPECT_EQ(with(R"("closed": ["Wed"], "override": {"phase": "Open", "until": "2027-01-06T12:30:00Z"})"),
            "open until 2027-01-06T12:30:00Z");
  EXPECT_THAT(with(R"("override": {"phase": "Open", "until": "9999-01-01T00:00:00Z"})"), HasSubstr("before the year"));
  EXPECT_THAT(phase_text(R"({"open": []})"), HasSubstr("open is an empty list"));
}

TEST(WindowDecision, grants_nothing_while_closed_and_asks_to_be_called_at_the_opening) {
  plugin::testing::World world(kind_test::built_kind("window"),
                               R"({"timeZone": "Asia/Kolkata", "open": ["22:00-6:00"]})");
  world.now = at("2027-01-06T12:00:00Z");
  world.ask("waits");
  world.ask("tries").no_wait = true;
  const auto closed = world.decide();
  EXPECT_EQ(closed.of("waits").kind, KONDUCTOR_WAIT);
  EXPECT_THAT(closed.of("waits").message, Not(HasSubstr("2027"))) << "the host would not update that time";
  EXPECT_EQ(closed.of("tries").message, "it is closed until 2027-01-06T22:00:00+05:30");
  EXPECT_EQ(closed.look_again_at, at("2027-01-06T16:30:00Z"));
  world.now = at("2027-01-06T16:30:00Z") - 1;
  EXPECT_EQ(world.decide().of("waits").kind, KONDUCTOR_WAIT);
  ++world.now;
  EXPECT_EQ(world.decide().of("waits").kind, KONDUCTOR_GRANT_CONSUME);
}

TEST(WindowDecision, continues_a_freeze_after_an_opening_with_an_end) {
  const auto spec = [](const std::string& phase, const std::string& until = "", const std::string& note = "") {
    JsonWriter overridden;
    overridden.string("phase", phase).string("note", note);
    if (!until.empty()) overridden.string("until", "2027-01-06T" + until + ":00Z");
    return JsonWriter().json("override", overridden.text()).text();
  };
  const std::string hotfix = spec("Open", "13:00");
  // The specs that follow each other at 12:00, and the phases at 12:00, 13:00, 14:00 and 15:00.
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases = {
      {{spec("Closed"), hotfix}, "OCCC"},
      {{spec("Closed"), hotfix, spec("Open", "14:00")}, "OOCC"},
      {{spec("Closed", "15:00"), hotfix}, "OCCO"},
      {{spec("Closed", "12:30"), hotfix}, "OOOO"},
      {{spec("Closed"), hotfix, "{}"}, "OOOO"},
      {{spec("Closed"), "{}", hotfix}, "OOOO"},
      {{spec("Closed"), spec("Open"), hotfix}, "OOOO"},
      {{spec("Closed"), hotfix, spec("Closed", "14:00")}, "CCOO"},
      {{spec("Closed", "", "INC-2"), spec("Closed", "13:00", "restart")}, "CCCC"},
      {{spec("Closed", "15:00", "INC-2"), spec("Closed", "13:00")}, "CCCO"},
      {{spec("Closed", "13:00", "INC-2"), spec("Closed", "14:00", "restart")}, "CCOO"},
      {{spec("Closed", "", "INC-2"), spec("Closed", "13:00", "INC-2")}, "COOO"},
      {{hotfix}, "OOOO"}};
  for (const auto& [specs, phases] : cases) {
    SCOPED_TRACE(testing::PrintToString(specs));
    plugin::testing::World world(kind_test::built_kind("window"));
    world.now = at("2027-01-06T12:00:00Z");
    for (const std::string& next : specs) {
      world.spec = next;
      world.step();
    }
    for (std::size_t hour = 0; hour < phases.size(); ++hour, world.now += 60 * micros_per_minute) {
      const auto decision = world.step();
      const bool is_open = phases[hour] == 'O';
      EXPECT_FALSE(decision.state);
      EXPECT_EQ(decision.shown("phase"), is_open ? "Open" : "Closed") << hour;
      EXPECT_EQ(world.describe().availability, is_open ? KONDUCTOR_AVAILABLE : KONDUCTOR_NOT_YET) << hour;
      EXPECT_EQ(decision.conditions.at("Stalled").status, KONDUCTOR_FALSE);
      const std::size_t change = phases.find_first_not_of(phases[hour], hour);
      if (change != std::string::npos) {
        EXPECT_EQ(decision.shown("until"), "2027-01-06T" + std::to_string(12 + change) + ":00:00Z");
      }
    }
  }
}

TEST(WindowDecision, is_stalled_only_if_its_ranges_never_open_again) {
  const auto is_stalled = [](const std::string& spec) {
    const auto decision = plugin::testing::World(kind_test::built_kind("window"), spec).decide();
    return decision.conditions.at("Stalled").status == KONDUCTOR_TRUE;
  };
  EXPECT_TRUE(is_stalled(R"({"open": ["2020-01-01"]})"));
  EXPECT_TRUE(is_stalled(R"({"open": ["Mon"], "closed": ["Sun-Tue"]})"));
  EXPECT_FALSE(is_stalled(R"({"open": ["2099-01-01"]})"));
  EXPECT_FALSE(is_stalled(R"({"override": {"phase": "Closed"}})"));
}

}  // namespace
}  // namespace konductor::window

#include <konductor/time.hpp>

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

namespace konductor::plugin::time_test {
namespace {

constexpr std::int64_t second = 1'000'000;
constexpr std::int64_t morning = 1'705'314'600 * second;   // 2024-01-15T10:30:00Z
constexpr std::int64_t new_year = 1'483'228'800 * second;  // 2017-01-01T00:00:00Z

TEST(PluginTime, is_read_in_each_form_of_rfc3339) {
  const std::pair<const char*, std::int64_t> cases[] = {
      {"2024-01-15T10:30:00Z", morning},
      {"2024-01-15t10:30:00z", morning},
      {"2024-01-15T10:30:00.5Z", morning + 500'000},
      {"2024-01-15T10:30:00.12345678999999999999999Z", morning + 123'456},
      {"2024-01-15T10:30:00-00:00", morning},
      {"2024-01-15T05:00:00.000001-05:30", morning + 1},
      {"2024-01-16T10:29:00+23:59", morning},
      {"2016-12-31T23:59:60Z", new_year},
      {"2016-12-31T15:59:60.5-08:00", new_year + 500'000},
      {"1969-12-31T23:59:59.999999Z", -1},
      {"0000-01-01T00:00:00Z", -62'167'219'200 * second},
      {"9999-12-31T23:59:59Z", 253'402'300'799 * second}};
  for (const auto& [text, time] : cases) EXPECT_EQ(parse_time(text), time) << text;
}

TEST(PluginTime, is_refused_if_rfc3339_does_not_allow_it) {
  for (const char* text : {"", "2024-01-15", "2024-01-15T10:30:00", "2024-01-15T10:30:00.5", "2024-01-15 10:30:00Z",
                           "2024-1-5T1:3:0Z", "2024-01-15T99:99:99Z", "2024-01-15T24:00:00Z", "2024-01-15T10:60:00Z",
                           "2024-01-15T10:30:60Z", "2016-12-31T23:59:61Z", "2016-12-31T23:59:60+01:00",
                           "2024-01-15T10:30:00.Z", "2024-01-15T10:30:00+0200", "2024-01-15T10:30:00Z "})
    EXPECT_EQ(parse_time(text), std::nullopt) << text;
}

TEST(PluginTime, is_refused_if_only_the_api_server_allows_it) {
  for (const char* text : {"2024-01-15T10:30:00+99:99", "2024-01-15T10:30:00+24:00", "2024-01-15T10:30:00-00:60",
                           "2024-01-15T10:30:00,5Z", "2024-01-15T10:30:0055Z", "2024-01-15T10:30:00Ztext"})
    EXPECT_EQ(parse_time(text), std::nullopt) << text;
}

TEST(PluginTime, is_rounded_down_without_its_fraction) {
  EXPECT_EQ(parse_time("2024-01-15T10:30:00.999Z", Fraction::drop), morning);
  EXPECT_EQ(parse_time("1969-12-31T23:59:59.5Z", Fraction::drop), -second);
}

TEST(PluginTime, has_the_calendar_of_the_standard_library) {
  for (int year = 0; year <= 2400; ++year) {
    for (int month = 0; month <= 13; ++month) {
      for (const int day : {0, 1, 28, 29, 30, 31, 32}) {
        const auto date = std::chrono::year(year) / month / day;
        std::optional<std::int64_t> days;
        if (date.ok()) days = std::chrono::sys_days(date).time_since_epoch().count();
        ASSERT_EQ(detail::days_since_epoch(year, month, day), days) << year << "-" << month << "-" << day;
      }
    }
  }
}

}  // namespace
}  // namespace konductor::plugin::time_test

#include "fuzz/fuzz.hpp"
#include "fuzz/sentence.hpp"
#include "kondctl/commands/retry_after.hpp"
#include "kondctl/commands/work_created.hpp"
#include "kondctl/tables/table.hpp"
#include "kube/values/time.hpp"

#include <konductor/time.hpp>

#include <chrono>
#include <string>
#include <string_view>

namespace {

using namespace konductor;
using fuzz::expect;
using namespace std::chrono_literals;

void check_rfc3339(std::string_view text) {
  const auto time = kube::parse_rfc3339(text);
  const auto seconds = plugin::parse_time(text, plugin::Fraction::drop);
  expect(time.has_value() == seconds.has_value(), "the host and the plugins accept the same times");
  if (!time) return fuzz::expect_sentence(time.error());
  expect(kube::WallTime{kube::Duration{*seconds}} == std::chrono::floor<std::chrono::seconds>(*time),
         "dropping the fraction rounds down");
  expect(!kondctl::age(text, *time + 90s).empty(), "a time has an age");
  const std::string micro = kube::to_rfc3339_micro(*time);
  const auto again = kube::parse_rfc3339(micro);
  expect(again.has_value(), "what is written can be read");
  // An offset may carry a time out of the years 0 to 9999, which is then shown as the nearest inside.
  const bool inside = *time >= *kube::parse_rfc3339("0000-01-01T00:00:00Z") &&
                      *time <= *kube::parse_rfc3339("9999-12-31T23:59:59.999999Z");
  expect(!inside || *again == *time, "a time survives being written");
  expect(kube::to_rfc3339_micro(*again) == micro, "and is then always written the same");
  const auto whole = kube::parse_rfc3339(kube::to_rfc3339(*time));
  expect(whole && *whole <= *again && *again - *whole < 1s, "whole seconds are rounded down");
}

void check_retry_after(std::string_view text) {
  const kube::WallTime now{1'700'000'000s};
  const auto delay = kondctl::parse_retry_after(text, now);
  if (const auto date = kube::parse_http_date(text); date && *date > now)
    expect(delay == *date - now, "each Date header is a Retry-After header");
  if (!delay) return;
  const auto later = kondctl::parse_retry_after(text, now + 1s);
  expect(later && *later >= 0s && *later <= *delay && *later >= *delay - 1s, "a delay shrinks only as time passes");
}

void check_work_time(std::string_view text) {
  const auto created = kondctl::parse_work_created(text);
  if (const auto time = kube::parse_rfc3339(text); time && *time > kube::WallTime{})
    expect(created && *created == *time, "--work-created takes each time of RFC 3339");
  if (!created) return fuzz::expect_sentence(created.error());
  expect(*created > kube::WallTime{}, "a time of work is never the 0 that means none");
}

}  // namespace

/// A time of RFC 3339, of an HTTP header, or of --work-created.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text = fuzz::text_of(data, size);
  check_rfc3339(text);
  check_retry_after(text);
  check_work_time(text);
  const auto date = kube::parse_http_date(text);
  expect(!date || date->time_since_epoch() % 1s == 0s, "an HTTP date has whole seconds");
  expect(!date || text.size() == 29, "an HTTP date has one length");
  return 0;
}

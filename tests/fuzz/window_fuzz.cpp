#include "fuzz/fuzz.hpp"
#include "window/codec.hpp"
#include "window/until.hpp"

#include <string_view>
#include <utility>

using namespace konductor;
using fuzz::expect;

/// A Window's spec on the first line, its state on the second, one more range for its `closed` on the third, and a
/// value of --until on the fourth.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr window::Time now = 1'800'000'000'000'000;
  fuzz::Lines lines(fuzz::text_of(data, size));
  auto spec = window::parse_spec(lines.next());
  auto* schedule = std::get_if<window::Schedule>(&spec);
  if (schedule == nullptr) return 0;
  schedule->freeze = window::freeze_under(schedule->overridden, window::parse_state(lines.next()));
  const bool differs = window::parse_state(window::state_json(schedule->freeze)) != schedule->freeze;
  expect(!differs, "a state is read as it was written");
  if (auto range = window::parse_range(lines.next().substr(0, window::max_text_bytes)))
    schedule->closed.push_back(std::move(*range));
  if (const auto until = window::read_until(lines.rest(), schedule->zone, now))
    expect(window::parse_rfc3339(*until).has_value(), "--until becomes RFC 3339");
  const window::Phase phase = window::phase_at(*schedule, now);
  expect(window::note_at(*schedule, phase, now).until.value_or(now + 1) > now, "a note applies now");
  if (!phase.until) return 0;
  expect(*phase.until > now, "the next change is in the future");
  expect(window::phase_at(*schedule, *phase.until - 1).is_open == phase.is_open, "the phase stays until then");
  expect(window::phase_at(*schedule, *phase.until).is_open != phase.is_open, "the phase changes then");
  return 0;
}

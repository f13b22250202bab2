#include "fuzz/fuzz.hpp"
#include "window/codec.hpp"

#include <string_view>

using namespace konductor;
using fuzz::expect;

/// A Window's spec on the first line, its state on the second, and one more range for its `open` on the third.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr window::Time now = 1'800'000'000'000'000;
  fuzz::Lines lines(fuzz::text_of(data, size));
  auto spec = window::parse_spec(lines.next());
  auto* schedule = std::get_if<window::Schedule>(&spec);
  if (schedule == nullptr) return 0;
  schedule->freeze = window::freeze_under(schedule->overridden, window::parse_state(lines.next()));
  const bool differs = window::parse_state(window::state_json(schedule->freeze)) != schedule->freeze;
  expect(!differs, "a state is read as it was written");
  if (!lines.done() && window::add_range(lines.rest().substr(0, window::max_range_bytes), schedule->open)) return 0;
  const window::Phase phase = window::phase_at(*schedule, now);
  if (!phase.until) return 0;
  expect(*phase.until > now, "the next change is in the future");
  expect(window::phase_at(*schedule, *phase.until - 1).is_open == phase.is_open, "the phase stays until then");
  expect(window::phase_at(*schedule, *phase.until).is_open != phase.is_open, "the phase changes then");
  return 0;
}

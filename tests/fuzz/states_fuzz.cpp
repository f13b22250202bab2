#include "fuzz/fuzz.hpp"
#include "once/memory.hpp"
#include "ratelimit/buckets.hpp"

#include <nlohmann/json.hpp>

#include <string>
#include <string_view>

using namespace konductor;
using fuzz::expect;

static constexpr std::int64_t now = 1'800'000'000'000'000;

static void take_from_rate(std::string_view spec_text, std::string_view state_text) {
  const auto spec = ratelimit::parse_spec(spec_text);
  const auto state = ratelimit::parse_state(state_text);
  if (!spec || !state) return;
  ratelimit::Buckets buckets(*spec, *state, now);
  const auto key = spec->per_key ? std::optional<ratelimit::KeyDigest>(1) : std::nullopt;
  if (buckets.total().has(1) && (!key || buckets.of(*key).has(1))) buckets.take(key, 1);
  if (spec->max_debt) {
    const std::int64_t rest = buckets.charge(key, ratelimit::max_units);
    expect(rest >= 0 && rest <= ratelimit::max_units, "the remainder is a part of the charge");
    expect(buckets.debt(key) <= *spec->max_debt, "no debt is above maxDebt");
  }
  const std::string written = ratelimit::to_json(buckets.state());
  const auto read = ratelimit::parse_state(written);
  expect(read && ratelimit::to_json(*read) == written, "the state of a RateLimit is read as it was written");
}

static void succeed_once(std::string_view spec_text, std::string_view state_text) {
  const auto spec = once::parse_spec(spec_text);
  auto state = once::parse_state(state_text);
  if (!spec || !state) return;
  once::apply_resets(*state, *spec);
  once::remember(*state, "key", now);
  const auto read = once::parse_state(once::to_json(*state));
  expect(read && once::find_success(*read, "key"), "a Once remembers its last success");
}

/// A spec and a state, each a line, as a RateLimit and as a Once read them.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  fuzz::Lines lines(fuzz::text_of(data, size));
  const auto spec = lines.next();
  const auto state = lines.next();
  if (!nlohmann::json::accept(state)) return 0;  // no UTF-8: the host never gives such a one
  take_from_rate(spec, state);
  succeed_once(spec, state);
  return 0;
}

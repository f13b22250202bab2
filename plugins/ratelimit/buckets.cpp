#include "ratelimit/buckets.hpp"

#include <algorithm>
#include <limits>

namespace konductor::ratelimit {

Buckets::Buckets(const Spec& spec, const State& stored, std::int64_t now)
    : total_rate_(spec.total), key_rate_(spec.per_key.value_or(spec.total)) {
  state_.at = std::max(now, stored.at);
  state_.per = spec.total.per;
  const auto is_over = [this](const Rate& rate, std::int64_t pause_end) {
    return pause_end <= state_.at && Bucket(rate, {0, pause_end}, state_.at).is_full();
  };
  const auto present = [&](const Rate& rate, const Level& level) {
    const Wide used = std::min(divided_up(level.used * rate.per, stored.per), rate.parts(rate.burst));
    const Wide returned = Wide{state_.at - stored.at} * rate.limit;
    // Without maxPause all pauses end. That is stored, or they would be back with the field.
    if (spec.max_pause == 0 && level.paused_until > state_.at) has_changed_ = true;
    return Level{std::max<Wide>(used - returned, 0), spec.max_pause == 0 ? 0 : level.paused_until};
  };

  state_.total = present(total_rate_, stored.total);
  std::int64_t& pause_end = state_.total.paused_until;
  if (is_over(total_rate_, pause_end) && is_over(key_rate_, pause_end)) pause_end = 0;
  if (!spec.per_key) return;
  for (const auto& [key, before] : stored.keys) {
    Level level = present(key_rate_, before);
    if (is_over(key_rate_, level.paused_until)) level.paused_until = 0;
    if (level.used > 0 || level.paused_until > 0) state_.keys.emplace_hint(state_.keys.end(), key, level);
  }
}

Bucket Buckets::of(KeyDigest key) const {
  const auto found = state_.keys.find(key);
  const Level own = found == state_.keys.end() ? Level() : found->second;
  return {key_rate_, {own.used, std::max(own.paused_until, pause_end() ? 0 : state_.total.paused_until)}, state_.at};
}

std::optional<std::int64_t> Buckets::pause_end(std::optional<KeyDigest> key) const {
  std::int64_t end = key ? 0 : state_.total.paused_until;
  if (const auto found = key ? state_.keys.find(*key) : state_.keys.end(); found != state_.keys.end())
    end = found->second.paused_until;
  return end > state_.at ? std::optional(end) : std::nullopt;
}

Buckets::Leaving Buckets::first_to_leave() const {
  Leaving first{0, std::numeric_limits<std::int64_t>::max()};
  for (const auto& [key, level] : state_.keys) {
    const std::int64_t time = Bucket(key_rate_, level, state_.at).time_of(key_rate_.burst);
    if (time < first.time) first = {key, time};
  }
  return first;
}

void Buckets::take(std::optional<KeyDigest> key, std::int64_t count) {
  state_.total.used = total().used() + total_rate_.parts(count);
  if (key) {
    const Wide used = of(*key).used() + key_rate_.parts(count);
    state_.keys[*key].used = used;
  }
  has_changed_ = true;
}

void Buckets::pause(std::optional<KeyDigest> key, std::int64_t duration) {
  std::int64_t& end = (key ? state_.keys[*key] : state_.total).paused_until;
  end = std::max(end, bounded_time(Wide{state_.at} + duration));
  has_changed_ = true;
}

}  // namespace konductor::ratelimit

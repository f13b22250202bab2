#include "ratelimit/buckets.hpp"

#include <algorithm>
#include <limits>

namespace konductor::ratelimit {
namespace {

/// Returns the highest level that a bucket may reach. No version of this plugin reads a level above max_units.
Wide max_used(const Rate& rate, std::int64_t max_debt) {
  return rate.parts(std::min(rate.burst + max_debt, max_units));
}

}  // namespace

Buckets::Buckets(const Spec& spec, const State& stored, std::int64_t now)
    : total_rate_(spec.total), key_rate_(spec.per_key.value_or(spec.total)) {
  state_.at = std::max(now, stored.at);
  state_.per = spec.total.per;
  state_.max_debt = spec.max_debt.value_or(0);
  // A lowered maxDebt cuts the current debts. Store that, so that the rest is paid from now on.
  if (state_.max_debt < stored.max_debt) has_changed_ = true;
  const auto has_recovered = [this](const Rate& rate, std::int64_t pause_end) {
    return pause_end <= state_.at && Bucket(rate, {0, pause_end}, state_.at).is_full();
  };
  const auto refilled = [&](const Rate& rate, const Level& level) {
    const Wide used = std::min(divided_up(level.used * rate.per, stored.per), max_used(rate, stored.max_debt));
    const Wide refill = Wide{state_.at - stored.at} * rate.limit;
    // Removing maxPause ends all pauses. Store that, or they would return when maxPause is set again.
    if (spec.max_pause == 0 && level.paused_until > state_.at) has_changed_ = true;
    return Level{std::clamp<Wide>(used - refill, 0, max_used(rate, state_.max_debt)),
                 spec.max_pause == 0 ? 0 : level.paused_until};
  };

  state_.total = refilled(total_rate_, stored.total);
  std::int64_t& pause_end = state_.total.paused_until;
  if (has_recovered(total_rate_, pause_end) && has_recovered(key_rate_, pause_end)) pause_end = 0;
  if (!spec.per_key) return;
  for (const auto& [key, before] : stored.keys) {
    Level level = refilled(key_rate_, before);
    if (has_recovered(key_rate_, level.paused_until)) level.paused_until = 0;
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

std::int64_t Buckets::debt(std::optional<KeyDigest> key) const {
  if (!key) return state_.total.debt(total_rate_);
  const auto found = state_.keys.find(*key);
  return found == state_.keys.end() ? 0 : found->second.debt(key_rate_);
}

Buckets::Eviction Buckets::next_eviction() const {
  Eviction first{0, std::numeric_limits<std::int64_t>::max()};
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

std::int64_t Buckets::charge(std::optional<KeyDigest> key, std::int64_t count) {
  const Rate& rate = key ? key_rate_ : total_rate_;
  Wide& used = (key ? state_.keys[*key] : state_.total).used;
  // A running pause does not count against maxDebt. The pause and the debt run out in parallel.
  if (!pause_end(key)) used = (key ? of(*key) : total()).used();
  const auto capacity = static_cast<std::int64_t>((max_used(rate, state_.max_debt) - used) / rate.per);
  const std::int64_t charged = std::min(count, capacity);
  used += rate.parts(charged);
  has_changed_ = true;
  return count - charged;
}

void Buckets::pause(std::optional<KeyDigest> key, std::int64_t duration) {
  std::int64_t& end = (key ? state_.keys[*key] : state_.total).paused_until;
  end = std::max(end, bounded_time(Wide{state_.at} + duration));
  has_changed_ = true;
}

}  // namespace konductor::ratelimit

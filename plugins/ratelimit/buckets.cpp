#include "ratelimit/buckets.hpp"

#include <algorithm>
#include <limits>

namespace konductor::ratelimit {
namespace {

/// No version of this plugin reads a level above max_units.
Wide most_used(const Rate& rate, std::int64_t max_debt) {
  return rate.parts(std::min(rate.burst + max_debt, max_units));
}

}  // namespace

Buckets::Buckets(const Spec& spec, const State& stored, std::int64_t now)
    : total_rate_(spec.total), key_rate_(spec.per_key.value_or(spec.total)) {
  state_.at = std::max(now, stored.at);
  state_.per = spec.total.per;
  state_.max_debt = spec.max_debt.value_or(0);
  // A lower maxDebt cuts the debts of the present. That is stored, so that the rest is paid from now on.
  if (state_.max_debt < stored.max_debt) has_changed_ = true;
  const auto is_over = [this](const Rate& rate, std::int64_t pause_end) {
    return pause_end <= state_.at && Bucket(rate, {0, pause_end}, state_.at).is_full();
  };
  const auto present = [&](const Rate& rate, const Level& level) {
    const Wide used = std::min(divided_up(level.used * rate.per, stored.per), most_used(rate, stored.max_debt));
    const Wide returned = Wide{state_.at - stored.at} * rate.limit;
    // Without maxPause all pauses end. That is stored, or they would be back with the field.
    if (spec.max_pause == 0 && level.paused_until > state_.at) has_changed_ = true;
    return Level{std::clamp<Wide>(used - returned, 0, most_used(rate, state_.max_debt)),
                 spec.max_pause == 0 ? 0 : level.paused_until};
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

std::int64_t Buckets::debt(std::optional<KeyDigest> key) const {
  if (!key) return state_.total.debt(total_rate_);
  const auto found = state_.keys.find(*key);
  return found == state_.keys.end() ? 0 : found->second.debt(key_rate_);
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

std::int64_t Buckets::charge(std::optional<KeyDigest> key, std::int64_t count) {
  const Rate& rate = key ? key_rate_ : total_rate_;
  Wide& used = (key ? state_.keys[*key] : state_.total).used;
  // A pause that still lasts is no debt, and takes no room of one. Both pass at the same time.
  if (!pause_end(key)) used = (key ? of(*key) : total()).used();
  const auto room = static_cast<std::int64_t>((most_used(rate, state_.max_debt) - used) / rate.per);
  const std::int64_t charged = std::min(count, room);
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

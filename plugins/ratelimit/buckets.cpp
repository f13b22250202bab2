#include "ratelimit/buckets.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace konductor::ratelimit {
namespace {

/// Returns how many parts a bucket may have used. No version of this plugin reads a state with more than max_units.
Wide max_used(const Rate& rate, std::int64_t max_debt) {
  return rate.parts(std::min(rate.burst + max_debt, max_units));
}

constexpr std::int64_t nanos_per_micro = 1000;

/// Returns the shortest interval of a new schedule on this bucket, in nanoseconds.
Wide shortest_interval(const Rate& rate, const Level& level, std::int64_t shares) {
  const Wide one_unit = divided_up(Wide{rate.per} * nanos_per_micro, rate.limit);
  return std::max(one_unit * shares, Wide{level.scheduled} * nanos_per_micro + one_unit);
}

}  // namespace

/// Computes the buckets at the time `now` from the stored buckets. No timer refills a bucket. Instead, each decision
/// subtracts the refill since `stored.at` from the used parts, at the rate that the spec has now.
///
/// Invariants of the result:
/// 1. `state_.at` is never before `stored.at`, so a clock that steps back cannot refill the same interval twice.
/// 2. Each bucket has used between 0 and max_used() parts. So an idle bucket saves no more than its burst, and a debt
///    is never above maxDebt, even after an edit of the spec.
/// 3. No fraction of a unit is lost or gained, because a refill is a whole number of parts. Only an edit of spec.per
///    needs a division, which rounds the used parts up.
/// 4. A key stays in the state only while it has used parts, or a pause that still affects its bucket.
///
/// Example: the limit is 2 per second and the burst is 5, so a unit has 1,000,000 parts and each microsecond refills 2
/// parts. The stored bucket is empty, with 5,000,000 used parts. After 0.75 s, 1,500,000 parts are refilled and
/// 3,500,000 are still used. So the bucket has one unit now, and a second unit 0.25 s later.
Buckets::Buckets(const Spec& spec, const State& stored, std::int64_t now)
    : total_rate_(spec.total), key_rate_(spec.per_key.value_or(spec.total)) {
  state_.at = std::max(now, stored.at);
  state_.per = spec.total.per;
  state_.max_debt = spec.max_debt.value_or(0);
  // A lowered maxDebt cuts the current debts. Store that, so that the rest is paid from now on.
  if (state_.max_debt < stored.max_debt) has_changed_ = true;
  // A pause leaves a bucket nearly empty. So its end stays stored until the bucket has had time to refill.
  const auto has_recovered = [this](const Rate& rate, std::int64_t paused_until) {
    return paused_until <= state_.at && Bucket(rate, {/*used=*/0, paused_until}, state_.at).is_full();
  };
  const auto refilled = [&](const Rate& rate, const Level& level) {
    const Wide rescaled = divided_up(level.used * rate.per, stored.per);  // an edit of spec.per resizes the parts
    // The refill pays off at most the debt that was allowed when the state was stored. The result is then cut to the
    // current maxDebt.
    const Wide used = std::min(rescaled, max_used(rate, stored.max_debt));
    const std::int64_t elapsed = state_.at - stored.at;
    const std::int64_t for_schedules = std::min(elapsed, level.scheduled);
    const Wide refill = Wide{elapsed - for_schedules} * rate.limit;
    // Removing maxPause ends all pauses. Store that, or they would return when maxPause is set again.
    if (spec.max_pause == 0 && level.paused_until > state_.at) has_changed_ = true;
    return Level{std::clamp<Wide>(used - refill, 0, max_used(rate, state_.max_debt)),
                 spec.max_pause == 0 ? 0 : level.paused_until, level.scheduled - for_schedules};
  };

  state_.total = refilled(total_rate_, stored.total);
  std::int64_t& total_pause_end = state_.total.paused_until;
  // A pause of the total also affects the bucket of each key (see of()), so both rates must have recovered.
  if (has_recovered(total_rate_, total_pause_end) && has_recovered(key_rate_, total_pause_end)) total_pause_end = 0;
  if (!spec.per_key) return;
  for (const auto& [key, before] : stored.keys) {
    Level level = refilled(key_rate_, before);
    if (has_recovered(key_rate_, level.paused_until)) level.paused_until = 0;
    if (level.used > 0 || level.paused_until > 0) state_.keys.emplace_hint(state_.keys.end(), key, level);
  }
}

Bucket Buckets::of(KeyDigest key) const {
  const auto found = state_.keys.find(key);
  const Level level = found == state_.keys.end() ? Level() : found->second;
  const std::int64_t past_total_pause = pause_end() ? 0 : state_.total.paused_until;
  return {key_rate_, {level.used, std::max(level.paused_until, past_total_pause), level.scheduled}, state_.at};
}

std::optional<std::int64_t> Buckets::pause_end(std::optional<KeyDigest> key) const {
  std::int64_t end = 0;
  if (!key) {
    end = state_.total.paused_until;
  } else if (const auto found = state_.keys.find(*key); found != state_.keys.end()) {
    end = found->second.paused_until;
  }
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
    const std::int64_t time = Bucket(key_rate_, level, state_.at).time_when_has(key_rate_.burst);
    if (time < first.time) first = {key, time};
  }
  return first;
}

void Buckets::take(std::optional<KeyDigest> key, std::int64_t count) {
  // Bucket::used() includes the effect of a past pause, which becomes ordinary use here.
  state_.total.used = total().used() + total_rate_.parts(count);
  if (key) {
    const Wide used = of(*key).used() + key_rate_.parts(count);
    state_.keys[*key].used = used;
  }
  has_changed_ = true;
}

/// A schedule lets a client use the refill as it comes, although a small burst could not store the refill of one round
/// trip. The client may use one more unit after each interval, for at most max_schedule_time.
///
/// Invariants, for both the total and the key:
/// 1. A schedule takes only the refill. The bucket keeps its units, so a schedule cancels no reservation.
/// 2. No unit is due before the rate has refilled that unit and all units of earlier schedules. So the units that are
///    granted and due within a span of time stay within the burst and the refill of that span.
/// 3. The interval is long enough for each claim with a share to get the same pace. So one round through the queue
///    takes about max_schedule_time, and a long queue gets no schedules.
///
/// Example: the limit is 50 per second, and a second claim waits. The interval is 40 ms, so the schedule has 12 units.
/// The bucket then gets no refill for 240 ms, and the second claim is granted 20 ms after that.
std::optional<Buckets::Schedule> Buckets::schedule(std::optional<KeyDigest> key, std::int64_t wanted, Shares shares) {
  Wide interval = shortest_interval(total_rate_, state_.total, shares.of_total);
  if (key) {
    const auto is_running = [](const auto& one) { return one.second.scheduled > 0; };
    if (std::cmp_greater_equal(std::ranges::count_if(state_.keys, is_running), max_key_schedules)) return std::nullopt;
    interval = std::max(interval, shortest_interval(key_rate_, state_.keys[*key], shares.of_key));
  }
  const auto units = std::min(wanted, static_cast<std::int64_t>(Wide{max_schedule_time} * nanos_per_micro / interval));
  if (units == 0) return std::nullopt;
  const auto time_to_refill = [units](const Rate& rate) {
    return static_cast<std::int64_t>(divided_up(rate.parts(units), rate.limit));
  };
  state_.total.scheduled += time_to_refill(total_rate_);
  if (key) state_.keys[*key].scheduled += time_to_refill(key_rate_);
  return Schedule{units, static_cast<std::int64_t>(interval)};
}

/// Adds units that the work has already spent to one bucket. Unlike take(), this function may use more than the burst.
/// The excess is the debt, which the refill must pay before the bucket has a unit again.
///
/// Invariants:
/// 1. The bucket never uses more than max_used(), because only the whole units that fit below that bound are booked.
///    The function returns the number of the other units.
/// 2. A running pause is never booked as use. So the pause leaves all of maxDebt to the charges, and the next grant
///    waits for the later of the pause and the debt, not for their sum.
///
/// Example: the limit is 1 per second, the burst is 5, maxDebt is 20, and the bucket is full. A charge of 24 is booked
/// completely, and leaves a debt of 19. A further charge of 7 books 1 unit and returns 6. The debt is then 20, so the
/// next unit comes in 21 s. If a pause of 100 s had begun just before, the next unit would come in 100 s.
std::int64_t Buckets::charge(std::optional<KeyDigest> key, std::int64_t count) {
  const Rate& rate = key ? key_rate_ : total_rate_;
  Level& level = key ? state_.keys[*key] : state_.total;
  Wide& used = level.used;
  // Bucket::used() counts a pause as use. Leave a running pause out: it runs out in parallel with the debt.
  if (!pause_end(key)) used = (key ? of(*key) : total()).used();
  const auto capacity = static_cast<std::int64_t>((max_used(rate, state_.max_debt) - used) / rate.per);
  const std::int64_t charged = std::min(count, capacity);
  used += rate.parts(charged);
  has_changed_ = true;
  return count - charged;
}

void Buckets::pause(std::optional<KeyDigest> key, std::int64_t duration) {
  Level& level = key ? state_.keys[*key] : state_.total;
  level.paused_until = std::max(level.paused_until, bounded_time(Wide{state_.at} + duration));
  has_changed_ = true;
}

}  // namespace konductor::ratelimit

#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>

/// A token bucket in exact integer arithmetic. Times and durations are in microseconds.
namespace konductor::ratelimit {

__extension__ using Wide = __int128;  // for counts of parts (see Rate), which are products of two 64-bit values

inline constexpr std::int64_t second = 1'000'000;

constexpr Wide divided_up(Wide value, std::int64_t by) {
  return (value + by - 1) / by;
}

constexpr std::int64_t bounded_time(Wide time) {
  return static_cast<std::int64_t>(std::min<Wide>(time, std::numeric_limits<std::int64_t>::max()));
}

/// `limit` units in `per` microseconds. Buckets count in parts of a unit, so that no fraction is lost: a unit has `per`
/// parts, and each microsecond refills `limit` parts.
struct Rate {
  std::int64_t limit = 0;
  std::int64_t per = second;
  std::int64_t burst = 1;

  [[nodiscard]] constexpr Wide parts(std::int64_t units) const { return Wide{units} * per; }
};

/// What the state stores of a bucket. It counts what is used, so a Level of 0 is a full bucket.
struct Level {
  Wide used = 0;                  // parts that are not refilled yet; those beyond the burst are the debt
  std::int64_t paused_until = 0;  // 0: not paused
  std::int64_t scheduled = 0;     // for so long the refill goes to schedules, and not into the bucket

  /// Returns the debt in units, rounded up.
  [[nodiscard]] constexpr std::int64_t debt(const Rate& rate) const {
    return static_cast<std::int64_t>(divided_up(std::max<Wide>(used - rate.parts(rate.burst), 0), rate.per));
  }
};

/// A token bucket at the time `at`. At the end of a pause it has at most one unit, so no burst follows.
class Bucket {
 public:
  Bucket(const Rate& rate, const Level& level, std::int64_t at)
      : rate_(rate), at_(at), scheduled_(level.scheduled), used_(level.used) {
    if (level.paused_until > 0)  // count as used all but one unit, plus the refill until the pause ends
      used_ = std::max(used_, rate.parts(rate.burst - 1) + (Wide{level.paused_until} - at) * rate.limit);
  }

  [[nodiscard]] bool has(std::int64_t count) const { return deficit(count) <= 0; }
  [[nodiscard]] bool is_full() const { return used_ == 0; }
  [[nodiscard]] std::int64_t left() const { return has(1) ? static_cast<std::int64_t>(-deficit(0) / rate_.per) : 0; }
  [[nodiscard]] Wide used() const { return used_; }
  void take(std::int64_t count) { used_ += rate_.parts(count); }
  /// Returns the first time at which has(count) is true. The limit must not be 0.
  [[nodiscard]] std::int64_t time_when_has(std::int64_t count) const {
    return has(count) ? at_ : bounded_time(Wide{at_} + scheduled_ + divided_up(deficit(count), rate_.limit));
  }

 private:
  /// Returns how many parts the bucket lacks for `count` units. A negative result is the number of spare parts.
  [[nodiscard]] Wide deficit(std::int64_t count) const { return used_ + rate_.parts(count) - rate_.parts(rate_.burst); }

  Rate rate_;
  std::int64_t at_;
  std::int64_t scheduled_;
  Wide used_;
};

}  // namespace konductor::ratelimit

#pragma once

#include "ratelimit/codec.hpp"

#include <cstdint>
#include <optional>

namespace konductor::ratelimit {

/// The token buckets of a RateLimit: the total, and one for each key. Passing a key requires spec.perKey. Callers count
/// in units. Times are microseconds since the Unix epoch.
class Buckets {
 public:
  /// Refills the `stored` buckets up to `now`. If the clock has stepped back, the stored time counts as the present.
  Buckets(const Spec& spec, const State& stored, std::int64_t now);

  [[nodiscard]] Bucket total() const { return {total_rate_, state_.total, state_.at}; }
  /// Returns the key's bucket. A pause of the total affects it only after the pause, since the total blocks until then.
  [[nodiscard]] Bucket of(KeyDigest key) const;
  /// Returns when the pause of this key ends, or without a key that of the RateLimit. Returns nothing if there is none.
  [[nodiscard]] std::optional<std::int64_t> pause_end(std::optional<KeyDigest> key = std::nullopt) const;
  /// Returns the debt of this key in units, or without a key that of the total.
  [[nodiscard]] std::int64_t debt(std::optional<KeyDigest> key = std::nullopt) const;
  /// Returns whether the state has this key, or capacity for another key.
  [[nodiscard]] bool can_track(KeyDigest key) const {
    return state_.keys.size() < max_keys || state_.keys.contains(key);
  }

  struct Eviction {
    KeyDigest key = 0;
    std::int64_t time = 0;
  };
  /// Returns the key whose bucket refills first, and when. A full bucket leaves the state. The state must have a key.
  [[nodiscard]] Eviction next_eviction() const;

  /// Takes the units of a grant from both the total and the key. The caller has checked that both have them.
  void take(std::optional<KeyDigest> key, std::int64_t count);

  /// How many claims share the refill of the total and that of the key, including the claim that is granted.
  struct Shares {
    std::int64_t of_total = 1;
    std::int64_t of_key = 1;
  };
  struct Schedule {
    std::int64_t units = 0;
    std::int64_t interval_nanoseconds = 0;
  };
  /// Adds a schedule of at most `wanted` units to the grant that take() has just booked, if the rate allows one.
  [[nodiscard]] std::optional<Schedule> schedule(std::optional<KeyDigest> key, std::int64_t wanted, Shares shares);

  /// Books units that are already spent, also as debt, on one bucket: the key's, or without a key the total.
  /// Returns how many units were not booked, because they exceed maxDebt.
  [[nodiscard]] std::int64_t charge(std::optional<KeyDigest> key, std::int64_t count);
  /// Stops grants to the key, or without a key all grants, for `duration`. Never shortens a pause.
  void pause(std::optional<KeyDigest> key, std::int64_t duration);

  [[nodiscard]] const State& state() const { return state_; }
  /// Returns whether state() must be stored. Time alone never makes that necessary.
  [[nodiscard]] bool has_changed() const { return has_changed_; }

 private:
  Rate total_rate_;
  Rate key_rate_;
  State state_;
  bool has_changed_ = false;
};

}  // namespace konductor::ratelimit

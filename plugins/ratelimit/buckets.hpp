#pragma once

#include "ratelimit/codec.hpp"

#include <cstdint>
#include <optional>

namespace konductor::ratelimit {

/// All buckets of a RateLimit at the present. A function that takes a key needs a spec with perKey.
class Buckets {
 public:
  /// If the clock has stepped back, nothing comes back until it has passed the last grant again.
  Buckets(const Spec& spec, const State& stored, std::int64_t now);

  [[nodiscard]] Bucket total() const { return {total_rate_, state_.total, state_.at}; }
  /// A pause of all keys counts only after its end. Until then the total is what every claim waits for.
  [[nodiscard]] Bucket of(KeyDigest key) const;
  /// Returns when the pause of this key ends, or without a key that of the RateLimit. Returns nothing if there is none.
  [[nodiscard]] std::optional<std::int64_t> pause_end(std::optional<KeyDigest> key = std::nullopt) const;
  /// Returns the debt of this key in units, or without a key that of the total.
  [[nodiscard]] std::int64_t debt(std::optional<KeyDigest> key = std::nullopt) const;
  /// Returns whether the state has this key, or room for it.
  [[nodiscard]] bool has_room_for(KeyDigest key) const {
    return state_.keys.size() < most_keys || state_.keys.count(key) > 0;
  }

  struct Leaving {
    KeyDigest key = 0;
    std::int64_t time = 0;
  };
  /// Returns the key whose bucket is full first, if it takes no more. The state must have a key.
  [[nodiscard]] Leaving first_to_leave() const;

  void take(std::optional<KeyDigest> key, std::int64_t count);
  /// Charges one bucket: that of the key, or without a key the total. Returns the units that are beyond maxDebt.
  [[nodiscard]] std::int64_t charge(std::optional<KeyDigest> key, std::int64_t count);
  /// Never shortens a pause.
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

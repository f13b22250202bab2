#pragma once

#include <konductor/json.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

namespace konductor::semaphore {

/// The stored state for perKey.order: Turns. It remembers the order in which keys were last served.
class ServedKeys {
 public:
  /// Each grant rewrites 8 bytes for each key. A key beyond this number counts as never served.
  static constexpr std::size_t max_keys = 1000;

  ServedKeys() = default;
  /// An unreadable state counts as empty, which only restarts the turns.
  explicit ServedKeys(const plugin::JsonObject& state);
  void write(plugin::JsonWriter& state) const;

  /// Returns a higher number for a key that was served more recently, and 0 for one that was not.
  [[nodiscard]] std::int64_t last_served(std::string_view key) const;
  void note(std::string_view key);  // records a grant to the key

 private:
  std::unordered_map<std::uint32_t, std::int64_t> numbers_;  // last_served() by digest; colliding keys share one
  std::int64_t last_ = 0;                                    // the highest number in `numbers_`
};

}  // namespace konductor::semaphore

#pragma once

#include <konductor/json.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

namespace konductor::semaphore {

/// The state of a Semaphore whose keys take turns: which keys were served last.
class ServedKeys {
 public:
  /// Each grant writes 8 bytes for each. Any other key counts as not served yet.
  static constexpr std::size_t most_keys = 1000;

  ServedKeys() = default;
  /// A state that cannot be read costs only turns, so it counts as empty.
  explicit ServedKeys(const plugin::JsonObject& state);
  void write(plugin::JsonWriter& state) const;

  /// Returns a higher number for a key that was served more recently, and 0 for one that was not.
  [[nodiscard]] std::int64_t last_served(std::string_view key) const;
  void note(std::string_view key);

 private:
  std::unordered_map<std::uint32_t, std::int64_t> numbers_;  // by digest; two keys with the same one share their turn
  std::int64_t last_ = 0;
};

}  // namespace konductor::semaphore

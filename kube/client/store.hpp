#pragma once

#include <optional>
#include <utility>
#include <vector>

namespace konductor::kube {

/// The cache of a watch, like client-go's Store. `Objects` is a map or a set. A list replaces the whole content when it
/// is complete. Until then readers see the previous objects.
///
/// Do not use it for a cache that also stores the responses to its own writes: these may be newer than the list.
template <class Objects>
class Store {
 public:
  /// Call this at ViewEvent::Kind::begin. It drops the pages of a list that was not finished.
  void begin_list() { listed_.emplace(); }
  void abandon_list() { listed_.reset(); }
  /// Call this at ViewEvent::Kind::synced. Returns the previous objects.
  Objects finish_list() {
    is_synced_ = true;
    Objects listed = std::exchange(listed_, std::nullopt).value_or(Objects{});
    return std::exchange(objects_, std::move(listed));
  }

  /// Returns the objects that an event changes: those of the list in progress, or else the current ones.
  [[nodiscard]] Objects& target() { return listed_ ? *listed_ : objects_; }
  [[nodiscard]] const Objects& objects() const { return objects_; }
  [[nodiscard]] bool is_listing() const noexcept { return listed_.has_value(); }
  /// Returns whether a list was complete at least once.
  [[nodiscard]] bool is_synced() const noexcept { return is_synced_; }

 private:
  Objects objects_;
  std::optional<Objects> listed_;
  bool is_synced_ = false;
};

/// Returns the keys whose values have changed or are gone, and then those that are new.
template <class Map>
[[nodiscard]] std::vector<typename Map::key_type> changed_keys(const Map& before, const Map& after) {
  std::vector<typename Map::key_type> keys;
  for (const auto& [key, value] : before)
    if (const auto now = after.find(key); now == after.end() || now->second != value) keys.push_back(key);
  for (const auto& [key, value] : after)
    if (!before.contains(key)) keys.push_back(key);
  return keys;
}

}  // namespace konductor::kube

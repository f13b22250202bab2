#pragma once

#include "core/observe/object_watch.hpp"
#include "core/observe/watch_pool.hpp"
#include "kube/client/clock.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace konductor::core {

/// A *reader* is a primitive with one of its dependencies.
struct Reader {
  kube::NamespacedName primitive;
  std::string dependency_id;
  friend auto operator<=>(const Reader&, const Reader&) = default;
};

/// The readers in one namespace that want the same object or selection, and the watch that caches the fields of all of
/// them. If a reader asks for another field, a new watch starts. The old watch serves until the new one has listed.
class WatchGroup {
 public:
  static constexpr std::chrono::minutes retry_interval{5};

  explicit WatchGroup(WatchTarget key) : key_(std::move(key)) {}

  void add(const Reader& reader, const FieldNames& fields);
  void remove(const Reader& reader);
  [[nodiscard]] bool is_read() const { return !readers_.empty(); }
  [[nodiscard]] std::vector<Reader> readers() const;

  /// Stops unneeded watches, and starts a missing one. Returns true if another watch serves the readers now.
  bool reconcile(WatchPool& pool, std::uint32_t& serial);
  /// Call this while a reader lacks a field that was evicted to save memory. The objects may shrink, so every
  /// `retry_interval` this makes the next reconcile() list them again. Returns when to call it again.
  kube::MonoTime retry(kube::MonoTime now);

  /// Returns the oldest watch that has listed these fields, or null.
  [[nodiscard]] const ObjectWatch* source(const FieldNames& fields) const;
  [[nodiscard]] std::vector<ObjectWatch>& watches() { return watches_; }
  [[nodiscard]] const std::vector<ObjectWatch>& watches() const { return watches_; }
  [[nodiscard]] std::size_t bytes() const;

  /// The readers whose input an event has changed.
  struct Affected {
    std::vector<Reader> readers;
    std::string name;                  // name of a deleted object
    std::optional<CachedObject> last;  // last state of a deleted object
    bool reconcile = false;            // reconcile() has to be called
  };
  Affected on_event(const WatchTarget& target, const kube::ViewEvent& event);

 private:
  WatchTarget key_;
  std::map<Reader, FieldNames> readers_;
  std::map<std::string, std::size_t> readers_by_field_;
  std::vector<ObjectWatch> watches_;  // the oldest comes first
  std::set<WatchTarget> pooled_;      // the targets that the pool has
  std::optional<kube::MonoTime> retry_at_;
  bool must_list_ = false;  // retry() has asked for a new list
};

}  // namespace konductor::core

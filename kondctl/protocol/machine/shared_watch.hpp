#pragma once

#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kube/values/watch_event.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl {

/// Serves the watches of many machines, each on one object, by one stream. The stream begins with the resourceVersion
/// 0: it first shows each object in some recent state, and then all later changes. It cannot show that an object was
/// deleted before that. So a watch whose object it does not show in time ends, and its machine looks for itself.
class SharedWatch {
 public:
  /// Identifies a subscriber. The ids of watches are unique only in one machine.
  using Key = std::uint64_t;
  struct Step {
    std::vector<std::pair<Key, MachineEvent>> events;
    bool open = false;  // open a new stream, and close the present one
  };
  static constexpr Duration show_within = std::chrono::seconds{5};
  static constexpr Duration keep_unused = std::chrono::minutes{1};

  [[nodiscard]] Step subscribe(Key key, const MachineStep::StartWatch& watching, MonoTime now);
  /// Does nothing if that watch has ended.
  void unsubscribe(Key key, MonoTime now);
  [[nodiscard]] Step on_event(const kube::WatchEvent& event, MonoTime now);
  [[nodiscard]] Step on_end(const std::optional<Error>& error, MonoTime now);
  /// Call this about once a second.
  [[nodiscard]] Step on_time(MonoTime now);
  /// Returns whether the driver should close the stream, and forget this object.
  [[nodiscard]] bool is_unused(MonoTime now) const { return subscribers_.empty() && now >= left_at_ + keep_unused; }

 private:
  struct Subscriber {
    std::uint64_t watch = 0;
    std::string name;
    std::uint64_t version = 0;        // the machine knows the object up to this one
    std::optional<MonoTime> show_by;  // absent: the stream has shown the object
  };
  struct Object {
    std::set<Key> subscribers;
    // Null: the stream has not shown it, or it is gone. A grant can come before the answer that makes a machine watch.
    std::shared_ptr<const nlohmann::json> state;
    std::uint64_t version = 0;
  };

  Step reopen(MonoTime now);
  void show(Key key, const Object& object, Step& step);

  std::map<Key, Subscriber> subscribers_;
  std::map<std::string, Object> objects_;  // by name; each has a subscriber or a state
  std::optional<MonoTime> opened_at_;      // absent: there is no stream
  MonoTime heard_at_;                      // the last event of the stream, or its start
  MonoTime left_at_;                       // when the last subscriber left
};

}  // namespace konductor::kondctl

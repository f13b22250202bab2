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

/// Multiplexes the single-object watches of many state machines onto one watch stream, for `kondctl serve`.
///
/// The stream starts at resourceVersion 0: it delivers each object in some recent state, and then all later changes. It
/// cannot deliver a deletion that happened before. So if a subscriber's object does not appear within
/// `delivery_timeout`, the subscriber gets WatchEnded, and its machine falls back to a GET.
class SharedWatch {
 public:
  /// Identifies a subscriber. A watch id would not do: it is unique only within one machine.
  using Key = std::uint64_t;
  struct Step {
    std::vector<std::pair<Key, MachineEvent>> events;
    bool open = false;  // open a new stream, and close the present one
  };
  static constexpr Duration delivery_timeout = std::chrono::seconds{5};
  static constexpr Duration idle_timeout = std::chrono::minutes{1};

  [[nodiscard]] Step subscribe(Key key, const MachineStep::StartWatch& watch, MonoTime now);
  void unsubscribe(Key key, MonoTime now);  // does nothing if the subscriber's watch has already ended
  [[nodiscard]] Step on_event(const kube::WatchEvent& event, MonoTime now);
  [[nodiscard]] Step on_end(const std::optional<Error>& error, MonoTime now);
  [[nodiscard]] Step on_time(MonoTime now);  // call this about once a second
  /// Returns whether the driver should close the stream and destroy this SharedWatch.
  [[nodiscard]] bool is_unused(MonoTime now) const { return subscribers_.empty() && now >= idle_since_ + idle_timeout; }

 private:
  struct Subscriber {
    std::uint64_t watch = 0;
    std::string name;
    std::uint64_t version = 0;           // the latest resourceVersion that the subscriber has seen
    std::optional<MonoTime> deliver_by;  // absent: the stream has delivered the object
  };
  struct Object {
    std::set<Key> subscribers;
    // Null: not seen yet, or deleted. Kept without subscribers too: a grant can arrive before its machine subscribes.
    std::shared_ptr<const nlohmann::json> state;
    std::uint64_t version = 0;
  };

  Step reopen(MonoTime now);
  void deliver(Key key, const Object& object, Step& step);

  std::map<Key, Subscriber> subscribers_;
  std::map<std::string, Object> objects_;  // by name; each has a subscriber or a state
  std::optional<MonoTime> opened_at_;      // absent: there is no stream
  MonoTime last_event_at_;                 // before the first event: the start of the stream
  MonoTime idle_since_;                    // when a subscriber last left
};

}  // namespace konductor::kondctl

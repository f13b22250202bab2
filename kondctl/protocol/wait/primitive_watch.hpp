#pragma once

#include "kondctl/protocol/machine/watch_tracker.hpp"
#include "kondctl/protocol/wait/wait_machine.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <utility>

namespace konductor::kondctl {

/// Lists a primitive by its name, and then watches it. Falls back to polling with GET if the user may not list.
class PrimitiveWatch {
 public:
  /// `by_get`: send a GET instead of a list. That is enough if no watch will follow.
  PrimitiveWatch(const MachineSettings& settings, MonoTime started, bool by_get)
      : tracker_(settings, started), by_get_(by_get) {}

  [[nodiscard]] WatchTracker& tracker() { return tracker_; }
  /// Returns whether a LIST or GET must come next. Otherwise a watch can continue from the last LIST.
  [[nodiscard]] bool needs_poll() const { return !tracker_.is_allowed() || version_.empty(); }

  [[nodiscard]] kube::Request compose_poll(const WaitRequest& request) const;
  /// Names the request of compose_poll() in errors.
  [[nodiscard]] std::string describe_operation(const WaitRequest& request) const;
  /// Returns the primitive as a pointer into `response`, or null if it does not exist.
  const nlohmann::json* on_response(const nlohmann::json& response);
  void forget() { version_.clear(); }  // forgets the last LIST, so that needs_poll() is true
  [[nodiscard]] bool may_list() const { return !by_get_; }
  void forbid_list();

  /// Returns the resourceVersion to watch from, once. After that watch, another LIST is needed.
  [[nodiscard]] std::string take_version() { return std::exchange(version_, {}); }

 private:
  WatchTracker tracker_;
  bool by_get_;
  std::string version_;  // resourceVersion of the last list; empty: no list to continue from
};

}  // namespace konductor::kondctl

#pragma once

#include "kondctl/protocol/machine/watch_tracker.hpp"
#include "kondctl/protocol/wait/wait_machine.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <utility>

namespace konductor::kondctl {

/// Lists a primitive by its name, and then watches it. If the user may not list, it sends GETs again and again.
class PrimitiveWatch {
 public:
  /// `by_get`: send a GET instead of a list. That is enough if nobody watches afterwards.
  PrimitiveWatch(const MachineSettings& settings, MonoTime started, bool by_get)
      : turn_(settings, started), by_get_(by_get) {}

  /// Says when to look at the primitive while no watch runs.
  [[nodiscard]] WatchTracker& turn() { return turn_; }
  /// Returns whether the next request is a look. Otherwise a watch can continue from the last look.
  [[nodiscard]] bool needs_look() const { return !turn_.is_allowed() || version_.empty(); }

  [[nodiscard]] kube::Request look(const WaitRequest& request) const;
  /// Returns the name of look()'s request for errors.
  [[nodiscard]] std::string describe_operation(const WaitRequest& request) const;
  /// Takes the answer to a look. Returns the primitive, which points into `answer`, or null if it does not exist.
  const nlohmann::json* take(const nlohmann::json& answer);
  /// Ignores the last answer, so that the next request is a look.
  void forget() { version_.clear(); }
  [[nodiscard]] bool may_list() const { return !by_get_; }
  void forbid_list();

  /// Returns the resourceVersion from which a watch continues the last look. After that watch another look is needed.
  [[nodiscard]] std::string take_version() { return std::exchange(version_, {}); }

 private:
  WatchTracker turn_;
  bool by_get_;
  std::string version_;  // resourceVersion of the last list; empty: no list to continue from
};

}  // namespace konductor::kondctl

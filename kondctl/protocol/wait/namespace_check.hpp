#pragma once

#include "core/observe/watch_target.hpp"
#include "kube/client/view_event.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// Detects a misspelled namespace. A LIST in a missing namespace looks like a LIST in an empty one. So this class looks
/// up each namespace in which the watches of a wait have found no object.
class NamespaceCheck {
 public:
  /// Handles an event of any watch. Returns true if the watch is one of targets().
  bool on_event(const core::WatchTarget& target, const kube::ViewEvent& event);
  void look_up();  // begins to look up the namespaces that have been empty so far
  void give_up();  // marks the outstanding look-ups as unchecked

  /// Returns the watches of the Namespace objects that are being looked up.
  [[nodiscard]] std::set<core::WatchTarget> targets() const;
  /// Returns a message for each namespace that does not exist, once.
  [[nodiscard]] std::vector<std::string> take_missing();
  /// Returns the namespaces that kondctl could not look up.
  [[nodiscard]] std::vector<std::string> unchecked() const;

 private:
  enum class State { empty, checking, exists, missing, reported, unchecked };
  std::map<std::string, State> namespaces_;
};

}  // namespace konductor::kondctl

#pragma once

#include "core/observe/watch_target.hpp"
#include "kube/client/view_event.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// The API server answers a list in a namespace that does not exist as it does in an empty one. So this looks up each
/// namespace in which the watches of a wait have shown no object.
class NamespaceCheck {
 public:
  /// Takes an event of any watch. Returns true if it is of one of targets().
  bool on_event(const core::WatchTarget& target, const kube::ViewEvent& event);
  /// Begins to look up the namespaces that have been empty so far.
  void look_up();
  /// Stops waiting for answers.
  void give_up();

  /// Returns the watches that have to run until they answer.
  [[nodiscard]] std::set<core::WatchTarget> targets() const;
  /// Returns a message for each namespace that does not exist, once.
  [[nodiscard]] std::vector<std::string> take_missing();
  /// Returns the namespaces that kondctl could not look up.
  [[nodiscard]] std::vector<std::string> unchecked() const;

 private:
  enum class State { empty, asked, exists, missing, reported, unchecked };
  std::map<std::string, State> namespaces_;
};

}  // namespace konductor::kondctl

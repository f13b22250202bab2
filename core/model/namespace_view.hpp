#pragma once

#include "kube/client/store.hpp"
#include "kube/client/view_event.hpp"
#include "kube/values/label_selector.hpp"

#include <map>
#include <set>
#include <string>

namespace konductor::core {

/// The labels of all namespaces. It follows a watch of their metadata.
class NamespaceView {
 public:
  /// Takes an event of the watch. Returns the namespaces that are new, gone or have other labels now. During a list it
  /// returns none; after the list it returns all that have changed.
  std::set<std::string> on_event(const kube::ViewEvent& event);
  /// Returns null if the view does not show this namespace. The view may lag, so it may exist.
  [[nodiscard]] const kube::Labels* labels_of(const std::string& name) const;
  /// Returns why the API server refuses to show the namespaces, in its own words. Empty: it does not refuse that.
  [[nodiscard]] const std::string& refusal() const noexcept { return refusal_; }

 private:
  kube::Store<std::map<std::string, kube::Labels>> labels_;
  std::string refusal_;
};

}  // namespace konductor::core

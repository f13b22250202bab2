#pragma once

#include "kube/client/store.hpp"
#include "kube/client/view_event.hpp"
#include "kube/values/label_selector.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace konductor::core {

/// A cache of the labels of all namespaces, fed by a watch.
class NamespaceView {
 public:
  /// Applies a watch event. Returns the names of the namespaces that it has added, deleted or relabelled. While a list
  /// is in progress it returns nothing; the event that ends the list returns all differences from the previous cache.
  std::set<std::string> on_event(const kube::ViewEvent& event);
  /// Returns null if the namespace is not in the cache. The cache may lag, so the namespace may still exist.
  [[nodiscard]] const kube::Labels* labels_of(const std::string& name) const;
  /// Returns the API server's message while the watch fails with Forbidden.
  [[nodiscard]] const std::optional<std::string>& refusal() const noexcept { return refusal_; }

 private:
  kube::Store<std::map<std::string, kube::Labels>> labels_;
  std::optional<std::string> refusal_;
};

}  // namespace konductor::core

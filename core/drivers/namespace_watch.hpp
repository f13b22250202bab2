#pragma once

#include "kube/client/watch_machine.hpp"

namespace konductor::core {

/// The watch that a NamespaceView follows: the labels of all namespaces.
inline kube::WatchSettings namespace_watch() {
  kube::WatchSettings settings;
  settings.resource = {"", "v1", "namespaces"};
  settings.metadata_only = settings.with_labels = settings.by_page = true;
  return settings;
}

}  // namespace konductor::core

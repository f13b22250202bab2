#pragma once

#include "kube/client/watch_machine.hpp"

namespace konductor::core {

inline kube::WatchSettings namespace_watch() {
  kube::WatchSettings settings;
  settings.resource = {"", "v1", "namespaces"};
  settings.metadata_only = true;
  settings.with_labels = true;
  settings.by_page = true;
  return settings;
}

}  // namespace konductor::core

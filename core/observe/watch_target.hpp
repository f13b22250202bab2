#pragma once

#include "kube/values/resource.hpp"

#include <compare>
#include <cstdint>
#include <string>

namespace konductor::core {

/// Identifies a watch of observed objects: of a single object, of a label selection, or of all objects of a type.
struct WatchTarget {
  kube::Resource resource;
  std::string ns;  // empty: all namespaces, or the type is cluster-scoped
  std::string object_name;
  std::string label_selector;
  // Tells watches of the same objects apart. A later watch lists again, for fields that the earlier one did not cache.
  std::uint32_t serial = 0;
  // KIND/NAME of an owner. The API server cannot select by owner, so ObjectWatch filters the objects.
  std::string owner = {};
  bool with_secret_keys = false;  // otherwise a watch of Secrets reads only their metadata
  std::string tenant = {};        // the namespace of the primitives that it serves; empty: all namespaces

  friend auto operator<=>(const WatchTarget&, const WatchTarget&) = default;
};

[[nodiscard]] inline bool is_secrets(const kube::Resource& resource) {
  return resource.group.empty() && resource.plural == "secrets";
}

}  // namespace konductor::core

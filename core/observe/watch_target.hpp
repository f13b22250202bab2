#pragma once

#include "kube/values/resource.hpp"

#include <compare>
#include <cstdint>
#include <string>

namespace konductor::core {

/// The objects that one watch for decisions shows: a single object, those that a selector finds, or all of a type.
struct WatchTarget {
  kube::Resource resource;
  std::string ns;  // empty: all namespaces, or the type is cluster-scoped
  std::string object_name;
  std::string label_selector;
  // A later watch of the same objects has a higher edition. It lists again, for fields that the earlier one did
  // not keep.
  std::uint32_t edition = 0;
  // KIND/NAME. The API server cannot select by owners, so the watch shows all objects, and only these are kept.
  std::string owner = {};
  bool with_secret_keys = false;  // otherwise a watch of Secrets reads only their metadata
  std::string tenant = {};        // the namespace of the primitives that it serves; empty: all namespaces

  friend auto operator<=>(const WatchTarget&, const WatchTarget&) = default;
};

[[nodiscard]] inline bool is_secrets(const kube::Resource& resource) {
  return resource.group.empty() && resource.plural == "secrets";
}

}  // namespace konductor::core

#pragma once

#include "kube/values/resource.hpp"

#include <compare>
#include <cstdint>
#include <string>

namespace konductor::core {

/// The objects that one watch for decisions shows: a single object, those that a selector finds, or all of a type in a
/// namespace.
struct WatchTarget {
  kube::Resource resource;
  std::string ns;  // empty: the type is cluster-scoped
  std::string object_name;
  std::string label_selector;
  // A later watch of the same objects has a higher edition. It lists again, for names or fields that the earlier one
  // did not keep.
  std::uint32_t edition = 0;
  // KIND/NAME. The API server cannot select by owners, so the watch shows all objects, and only these are kept.
  std::string owner = {};
  bool with_secret_keys = false;  // otherwise a watch of Secrets reads only their metadata

  /// Returns whether decisions see all objects that match, and do not ask for them by name.
  [[nodiscard]] bool is_selection() const { return !label_selector.empty() || !owner.empty(); }
  friend auto operator<=>(const WatchTarget&, const WatchTarget&) = default;
};

[[nodiscard]] inline bool is_secrets(const kube::Resource& resource) {
  return resource.group.empty() && resource.plural == "secrets";
}

}  // namespace konductor::core

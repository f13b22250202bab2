#pragma once

#include "kube/values/names.hpp"

#include <compare>
#include <string>
#include <string_view>

namespace konductor::kube {

/// A resource type that an API server serves. The core group is "".
struct Resource {
  std::string group;
  std::string version;
  std::string plural;
  auto operator<=>(const Resource&) const = default;
};

struct NamespacedName {
  std::string ns;  // empty for cluster-scoped objects
  std::string name;
  auto operator<=>(const NamespacedName&) const = default;
};

/// Returns "ns/name", or "name" if there is no namespace. For messages and for map keys.
std::string to_string(const NamespacedName& name);

/// "/apis/GROUP/VERSION/namespaces/NS/PLURAL[/NAME[/SUBRESOURCE]]"; without ns: all namespaces, or cluster-scoped.
std::string path_of(const Resource& resource, std::string_view ns, std::string_view name = {},
                    std::string_view subresource = {});

/// "deployments.apps", as `kubectl` and RBAC messages name it; "pods" for the core group.
std::string to_string(const Resource& resource);

}  // namespace konductor::kube

#pragma once

#include "core/model/plan.hpp"
#include "core/observe/shared_objects.hpp"
#include "core/observe/watch_target.hpp"
#include "kube/values/api_catalogue.hpp"

#include <optional>
#include <string>
#include <vector>

namespace konductor::core {

/// The operator's flag that names the cluster-scoped types that decisions may see.
inline constexpr const char* cluster_types_flag = "--observe-cluster-types";

/// Limits what decisions may see, in addition to the RBAC checks of the API server.
struct ObservationScope {
  const SharedObjects* shared = nullptr;  // the objects that are visible in other namespaces; null: no restriction
  /// The visible cluster-scoped types, named as on a command line. Nullopt: no restriction.
  std::optional<std::vector<std::string>> cluster_types = std::vector<std::string>{};
  bool secrets = false;  // decisions may see the metadata and the keys of Secrets, but never their values
};

/// The watch that serves a Dependency, or the reason why it gets none.
struct ResolvedDependency {
  ObservedState refused = ObservedState::present;  // `present`: it may be watched, whether or not it exists
  std::string message;                             // why the dependency is refused
  WatchTarget target;                              // the watch, without the name of the object
  FoundType type = {};

  [[nodiscard]] bool is_watched() const { return refused == ObservedState::present; }
  /// Returns whether another API discovery may change this result.
  [[nodiscard]] bool seeks_type() const {
    return refused == ObservedState::unsynced || refused == ObservedState::not_installed;
  }
  bool operator==(const ResolvedDependency&) const = default;
};

/// `types` is null until API discovery has succeeded; `types_unknown` then has the last error.
ResolvedDependency resolve_dependency(const Dependency& dependency, const std::string& primitive_ns,
                                      const kube::ApiCatalogue* types, const std::string& types_unknown,
                                      const ObservationScope& scope);

}  // namespace konductor::core

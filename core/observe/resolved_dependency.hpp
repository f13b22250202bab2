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

/// Limits what decisions may see, beyond the rights that the API server checks.
struct ObservationScope {
  /// Says what decisions may see in other namespaces. Null: all that the API server shows.
  const SharedObjects* shared = nullptr;
  /// The cluster-scoped types that decisions may see, as people name them. Absent: all that the API server shows.
  std::optional<std::vector<std::string>> cluster_types = std::vector<std::string>{};
  bool secrets = false;  // decisions may see the metadata and the keys of Secrets, but never their values
};

/// The result of looking up a need: the watch that it needs, or why nothing is watched for it.
struct ResolvedDependency {
  ObservedState refused = ObservedState::present;  // `present`: the need is watched
  std::string message;                             // why the need is refused
  WatchTarget place;                               // the watch, without the name of the object
  FoundType type = {};

  [[nodiscard]] bool is_watched() const { return refused == ObservedState::present; }
  /// Returns whether newer types from the API server may change this result.
  [[nodiscard]] bool seeks_type() const {
    return refused == ObservedState::unsynced || refused == ObservedState::not_installed;
  }
  bool operator==(const ResolvedDependency&) const = default;
};

/// `types` is null while the types are unknown. `types_unknown` then says why.
ResolvedDependency resolve_dependency(const Dependency& need, const std::string& primitive_ns,
                                      const kube::ApiCatalogue* types, const std::string& types_unknown,
                                      const ObservationScope& scope);

}  // namespace konductor::core

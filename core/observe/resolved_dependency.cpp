#include "core/observe/resolved_dependency.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::core {
namespace {

bool is_among(const kube::Resource& resource, const std::vector<std::string>& names, const kube::ApiCatalogue& types) {
  return std::ranges::any_of(names, [&](const std::string& name) {
    const auto named = types.find({{}, {}, name});
    return named && named->resource.group == resource.group && named->resource.plural == resource.plural;
  });
}

/// Returns whether a metadata-only watch of a Secret suffices for this field. A Secret has neither spec nor status.
bool needs_only_metadata(const std::string& field) {
  return field.starts_with("metadata.") || field.starts_with("{.metadata.") || field.starts_with("spec.") ||
         field.starts_with("status.");
}

ResolvedDependency resolve_cluster_scoped(const Dependency& dependency, const kube::ServedType& type,
                                          const kube::ApiCatalogue& types, const ObservationScope& scope) {
  if (!dependency.ns.empty())
    return {ObservedState::malformed,
            fmt::format("a {} is cluster-scoped: leave out the namespace {}", type.kind, dependency.ns),
            {}};
  if (scope.cluster_types && !is_among(type.resource, *scope.cluster_types, types))
    return {ObservedState::forbidden,
            fmt::format("a {} is cluster-scoped, so an administrator must allow it: start the operator with {}={}",
                        type.kind, cluster_types_flag, kube::to_string(type.resource)),
            {}};
  const WatchTarget target{type.resource, /*ns=*/{}, {}, dependency.label_selector, /*serial=*/0, dependency.owner};
  return {ObservedState::present, {}, target};
}

ResolvedDependency resolve_namespaced(const Dependency& dependency, const kube::Resource& resource,
                                      const std::string& primitive_ns, const ObservationScope& scope) {
  const auto& ns = dependency.ns.empty() ? primitive_ns : dependency.ns;
  if (is_secrets(resource) && !scope.secrets)
    return {ObservedState::forbidden,
            "the operator never reads Secrets: kondctl can wait for one, or for its key, with your own permissions",
            {}};
  if (scope.shared != nullptr && ns != primitive_ns) {
    if (auto problem = scope.shared->find_access_problem(dependency, resource))
      return {ObservedState::forbidden, std::move(*problem), {}};
  }
  const bool with_keys = is_secrets(resource) && !std::ranges::all_of(dependency.fields, needs_only_metadata);
  const WatchTarget target{resource, ns, {}, dependency.label_selector, /*serial=*/0, dependency.owner, with_keys};
  return {ObservedState::present, {}, target};
}

}  // namespace

ResolvedDependency resolve_dependency(const Dependency& dependency, const std::string& primitive_ns,
                                      const kube::ApiCatalogue* types, const std::string& types_unknown,
                                      const ObservationScope& scope) {
  if (dependency.malformed) return {ObservedState::malformed, *dependency.malformed, {}};
  if (dependency.kind.empty())  // it names the resource exactly, so no API discovery is needed
    return resolve_namespaced(dependency, {dependency.group, dependency.version, dependency.plural}, primitive_ns,
                              scope);
  if (types == nullptr) return {ObservedState::unsynced, types_unknown, {}};
  const auto type = types->find({dependency.group, dependency.version, dependency.kind});
  if (!type) return {ObservedState::not_installed, type.error().detail, {}};
  if (!type->watchable) return {ObservedState::malformed, fmt::format("a {} cannot be watched", type->kind), {}};
  ResolvedDependency resolved;
  if (type->namespaced) {
    resolved = resolve_namespaced(dependency, type->resource, primitive_ns, scope);
  } else {
    resolved = resolve_cluster_scoped(dependency, *type, *types, scope);
  }
  resolved.type = {type->resource.group, type->kind, type->has_status};
  return resolved;
}

}  // namespace konductor::core

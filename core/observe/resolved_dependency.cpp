#include "core/observe/resolved_dependency.hpp"

#include <algorithm>
#include <utility>

namespace konductor::core {
namespace {

bool is_among(const kube::Resource& resource, const std::vector<std::string>& names, const kube::ApiCatalogue& types) {
  return std::ranges::any_of(names, [&](const std::string& name) {
    const auto named = types.find({{}, {}, name});
    return named && named->resource.group == resource.group && named->resource.plural == resource.plural;
  });
}

/// Returns whether the metadata of a Secret answers for this field. A Secret has neither spec nor status.
bool is_answered_by_metadata(const std::string& field) {
  return field.starts_with("metadata.") || field.starts_with("{.metadata.") || field.starts_with("spec.") ||
         field.starts_with("status.");
}

ResolvedDependency without_namespace(const Dependency& need, const kube::ServedType& type,
                                     const kube::ApiCatalogue& types, const ObservationScope& scope) {
  const std::string fact = "a " + type.kind + " is cluster-scoped";
  if (!need.ns.empty()) return {ObservedState::malformed, fact + ": leave out the namespace " + need.ns, {}};
  if (scope.cluster_types && !is_among(type.resource, *scope.cluster_types, types)) {
    return {ObservedState::forbidden,
            fact + ", so an administrator must allow it: start the operator with " + cluster_types_flag + "=" +
                kube::to_string(type.resource),
            {}};
  }
  return {ObservedState::present, {}, {type.resource, {}, {}, need.label_selector, 0, need.owner}};
}

ResolvedDependency in_namespace(const Dependency& need, const kube::Resource& resource, const std::string& primitive_ns,
                                const ObservationScope& scope) {
  const auto& ns = need.ns.empty() ? primitive_ns : need.ns;
  std::string why;
  if (is_secrets(resource) && !scope.secrets)
    why = "the operator never reads Secrets: kondctl can wait for one, or for its key, with your own rights";
  if (why.empty() && scope.shared != nullptr && ns != primitive_ns) why = scope.shared->why_refused(need, resource);
  if (!why.empty()) return {ObservedState::forbidden, std::move(why), {}};
  const bool with_keys = is_secrets(resource) && !std::ranges::all_of(need.fields, is_answered_by_metadata);
  return {ObservedState::present, {}, {resource, ns, {}, need.label_selector, 0, need.owner, with_keys}};
}

}  // namespace

ResolvedDependency resolve_dependency(const Dependency& need, const std::string& primitive_ns,
                                      const kube::ApiCatalogue* types, const std::string& types_unknown,
                                      const ObservationScope& scope) {
  if (!need.malformed.empty()) return {ObservedState::malformed, need.malformed, {}};
  if (need.kind.empty()) return in_namespace(need, {need.group, need.version, need.plural}, primitive_ns, scope);
  if (types == nullptr) return {ObservedState::unsynced, types_unknown, {}};
  const auto type = types->find({need.group, need.version, need.kind});
  if (!type) return {ObservedState::not_installed, type.error().detail, {}};
  if (!type->watchable) return {ObservedState::malformed, "a " + type->kind + " cannot be watched", {}};
  ResolvedDependency resolved = type->namespaced ? in_namespace(need, type->resource, primitive_ns, scope)
                                                 : without_namespace(need, *type, *types, scope);
  resolved.type = {type->resource.group, type->kind, type->has_status};
  return resolved;
}

}  // namespace konductor::core

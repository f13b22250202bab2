#pragma once

#include "core/model/namespace_view.hpp"
#include "core/model/plan.hpp"
#include "core/observe/object_watch.hpp"
#include "kube/values/resource.hpp"

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace konductor::core {

/// Says which objects of other namespaces a decision may see: those whose spec.allowedNamespaces includes the namespace
/// of the primitive. All others look as if they did not exist.
class SharedObjects {
 public:
  /// The field that a watch must cache for lets_in().
  static constexpr const char* list_field = "spec.allowedNamespaces";

  /// `types` are the primitives that can be shared by spec.allowedNamespaces. `namespaces` must outlive this object.
  SharedObjects(std::vector<kube::Resource> types, const NamespaceView& namespaces)
      : types_(std::move(types)), namespaces_(namespaces) {}

  /// Returns an error message if the dependency may not read this type in another namespace at all.
  [[nodiscard]] std::optional<std::string> find_access_problem(const Dependency& dependency,
                                                               const kube::Resource& type) const;
  /// Returns whether this namespace's labels are cached. Until then, it sees objects of other namespaces as `unsynced`.
  [[nodiscard]] bool knows(const std::string& ns) const { return namespaces_.labels_of(ns) != nullptr; }
  /// Returns the API server's message while it forbids the watch of namespaces.
  [[nodiscard]] const std::optional<std::string>& refusal() const { return namespaces_.refusal(); }
  /// Returns whether an object of another namespace allows the namespace `ns`.
  [[nodiscard]] bool lets_in(const CachedObject& object, const std::string& ns) const;

 private:
  std::vector<kube::Resource> types_;
  const NamespaceView& namespaces_;
};

}  // namespace konductor::core

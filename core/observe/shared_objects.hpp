#pragma once

#include "core/model/namespace_view.hpp"
#include "core/model/plan.hpp"
#include "core/observe/object_watch.hpp"
#include "kube/values/resource.hpp"

#include <string>
#include <utility>
#include <vector>

namespace konductor::core {

/// Says which objects of other namespaces a decision may see: those whose spec.allowedNamespaces includes the namespace
/// of the primitive. All others look as if they did not exist.
class SharedObjects {
 public:
  /// The field that a watch has to keep of each object that another namespace wants to see.
  static constexpr const char* list_field = "spec.allowedNamespaces";

  /// `types` are those whose spec.allowedNamespaces is the host's. `namespaces` must outlive this object.
  SharedObjects(std::vector<kube::Resource> types, const NamespaceView& namespaces)
      : types_(std::move(types)), namespaces_(namespaces) {}

  /// Returns why this need cannot see anything of the type in another namespace, whatever exists there. Empty if it
  /// can.
  [[nodiscard]] std::string why_refused(const Dependency& need, const kube::Resource& type) const;
  /// Returns whether the labels of this namespace are known. Before that, no object of another namespace is shown to
  /// it, and none is called absent.
  [[nodiscard]] bool knows(const std::string& ns) const { return namespaces_.labels_of(ns) != nullptr; }
  /// Returns why no namespace is known, if the API server refuses to show them. Otherwise returns an empty text.
  [[nodiscard]] const std::string& refusal() const { return namespaces_.refusal(); }
  /// Returns whether an object of another namespace allows the namespace `ns`.
  [[nodiscard]] bool lets_in(const CachedObject& object, const std::string& ns) const;

 private:
  std::vector<kube::Resource> types_;
  const NamespaceView& namespaces_;
};

}  // namespace konductor::core

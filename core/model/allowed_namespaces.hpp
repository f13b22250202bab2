#pragma once

#include "kube/values/label_selector.hpp"

#include <nlohmann/json_fwd.hpp>

namespace konductor::core {

/// The namespaces whose claims a primitive serves besides those of its own: spec.allowedNamespaces.
struct AllowedNamespaces {
  enum class From { same, all, selector };
  From from = From::same;
  kube::LabelSelector selector;  // only for From::selector

  /// Returns whether another namespace is allowed. `labels` is null if its labels are not known.
  [[nodiscard]] bool includes(const kube::Labels* labels) const;
  bool operator==(const AllowedNamespaces&) const = default;
};

/// Reads the spec of a primitive. A value that this version does not understand allows no other namespace.
AllowedNamespaces parse_allowed_namespaces(const nlohmann::json& primitive);

}  // namespace konductor::core

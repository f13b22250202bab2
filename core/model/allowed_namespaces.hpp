#pragma once

#include "kube/values/label_selector.hpp"

#include <nlohmann/json_fwd.hpp>

namespace konductor::core {

/// A primitive's spec.allowedNamespaces: the other namespaces whose claims it serves.
struct AllowedNamespaces {
  enum class From { same, all, selector };
  From from = From::same;
  kube::LabelSelector selector;  // only for From::selector

  /// Returns whether a namespace with these labels is allowed. `labels` is null if they are not known yet.
  [[nodiscard]] bool includes(const kube::Labels* labels) const;
  bool operator==(const AllowedNamespaces&) const = default;
};

/// Reads the spec of a primitive. A value that this version does not understand allows no other namespace.
AllowedNamespaces parse_allowed_namespaces(const nlohmann::json& primitive);

}  // namespace konductor::core

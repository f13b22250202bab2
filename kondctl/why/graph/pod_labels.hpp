#pragma once

#include "kondctl/why/graph/source.hpp"
#include "kube/values/resource.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

/// Labels of Konductor on Pods. The label of Jobs has no effect there, and the label for Pods needs an optional policy.
namespace konductor::kondctl {

struct LabelledPrimitive {
  const core::KindDeclaration* kind = nullptr;  // never null
  kube::NamespacedName name;
  bool operator==(const LabelledPrimitive&) const = default;
};

/// A label by which the author of a Pod meant to make it wait.
struct PodLabel {
  std::string key;
  std::string value;
  std::vector<LabelledPrimitive> primitives;  // what it asks for; empty if it names none, or a malformed one
  bool operator==(const PodLabel&) const = default;
};

[[nodiscard]] std::vector<PodLabel> read_pod_labels(const nlohmann::json& pod, const Catalogue& catalogue);

}  // namespace konductor::kondctl

#pragma once

#include <optional>
#include <string_view>

/// A "rule" is an admission policy that imposes a limit on Pods whose manifests do not ask for it. It gives each Pod
/// the scheduling gate "imposed.sync.konductor.io/RULE", and an annotation of that name with the rule's terms.
namespace konductor::jobs {

inline constexpr std::string_view imposed_prefix = "imposed.sync.konductor.io/";

/// The policies and bindings of a rule are called so, and the rule's name follows.
inline constexpr const char* rule_objects_prefix = "konductor-imposed-";

/// On a claim of a Pod: the rules that impose it, separated by commas.
inline constexpr const char* imposed_by_annotation = "sync.konductor.io/imposed-by";

/// An optional policy turns this label of a Pod, "KIND.NAME" or "wait", into a scheduling gate.
inline constexpr const char* pod_gate_label = "konductor.io/pod-gate";
/// The gate that the policy adds if the value of the pod_gate_label is malformed. It never opens.
inline constexpr const char* malformed_label_gate = "sync.konductor.io/malformed-pod-gate";

/// Returns RULE of a scheduling gate or an annotation "imposed.sync.konductor.io/RULE". It points into `key`.
[[nodiscard]] inline std::optional<std::string_view> rule_in(std::string_view key) {
  return key.starts_with(imposed_prefix) ? std::optional(key.substr(imposed_prefix.size())) : std::nullopt;
}

}  // namespace konductor::jobs

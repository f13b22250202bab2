#pragma once

#include <string>

/// The optional admission policy that turns the pod_gate_label of a new Pod into a scheduling gate.
namespace konductor::jobs {

inline constexpr const char* pod_label_name = "konductor-pod-label";  // of the policies, their bindings, and a role

std::string pod_label_manifests();

/// CEL: the gate for this value of the label, which is a CEL string. It may be the malformed_label_gate.
std::string cel_gate_of_label(const std::string& value);

}  // namespace konductor::jobs

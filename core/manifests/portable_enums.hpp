#pragma once

#include <nlohmann/json_fwd.hpp>

namespace konductor::core {

/// Returns the CRD with an equivalent pattern instead of each enum that has "=" or "<<". kustomize, Helm and kubectl
/// print these values without quotes. In YAML 1.1 they are then no strings, and PyYAML refuses the whole file.
nlohmann::json with_portable_enums(nlohmann::json crd);

}  // namespace konductor::core

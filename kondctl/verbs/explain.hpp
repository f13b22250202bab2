#pragma once

#include "core/model/kind.hpp"
#include "kube/values/error.hpp"

#include <span>
#include <string>

namespace konductor::kondctl {

/// Returns what `kondctl explain` prints. For a workload such as "job" or "pod" these are its labels, scheduling gates
/// and annotations. A plugin's kind of the same name comes first. The errors are those of explain().
[[nodiscard]] Result<std::string> explain_topic(std::span<const core::KindDeclaration> kinds, const std::string& topic);

}  // namespace konductor::kondctl

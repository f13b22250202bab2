#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"

#include <string>

/// Where this process stands among the processes of its container, according to /proc.
namespace konductor::kondctl {

/// Returns the value of script_annotation for the process that has called kondctl. Empty if that is outside of the
/// container.
[[nodiscard]] std::string parent_as_script();

/// Takes a value of script_annotation.
[[nodiscard]] ScriptState state_of_script(const std::string& script);

/// Returns whether the container has started with this process, so that no script or `kubectl exec` has started it.
[[nodiscard]] bool is_first_process_of_container();

}  // namespace konductor::kondctl

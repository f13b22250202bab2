#pragma once

#include "kondctl/commands/command_tree.hpp"
#include "kube/values/error.hpp"

#include <span>

namespace konductor::kondctl {

/// Returns the command by which `check --try` asks this kind, or null if a grant would leave a trace.
[[nodiscard]] const core::CommandDeclaration* command_to_try(const core::KindDeclaration& kind);

/// Parses the flags of `check`. Without -n, the namespace of --service-account becomes `global.ns`.
[[nodiscard]] Result<void> take_check_flags(const RawCommandLine& raw, std::span<const core::KindDeclaration> kinds,
                                            GlobalOptions& global, CheckOptions& options);

}  // namespace konductor::kondctl

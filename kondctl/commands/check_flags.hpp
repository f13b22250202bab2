#pragma once

#include "kondctl/commands/command_tree.hpp"
#include "kube/values/error.hpp"

#include <span>

namespace konductor::kondctl {

/// Returns the kind's command that `check --try` uses to take a claim. Returns null if a grant would have a lasting
/// effect, such as consumed units or a recorded run.
[[nodiscard]] const core::CommandDeclaration* command_to_try(const core::KindDeclaration& kind);

/// Parses the flags of `check`. Without -n, the namespace of --service-account becomes `global.ns`.
[[nodiscard]] Result<void> take_check_flags(const RawCommandLine& raw, std::span<const core::KindDeclaration> kinds,
                                            GlobalOptions& global, CheckOptions& options);

}  // namespace konductor::kondctl

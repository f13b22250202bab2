#pragma once

#include "kondctl/commands/command_tree.hpp"

#include <string>

/// The flags that a kind's plugin declares. Each sets a field in the spec of a primitive or of a claim.
namespace konductor::kondctl {

/// `evaluate` needs either the name of a primitive, or flags that make up a spec, but not both.
Result<void> check_name_or_conditions(const RawCommandLine& raw, const ActionOptions& options);
/// Checks these flags, and writes them to `options`, whose `claim` must already have the host's own flags.
/// `participant` comes from the environment, and may be empty.
Result<void> take_declared_flags(const RawCommandLine& raw, const std::string& participant, ActionOptions& options);

}  // namespace konductor::kondctl

#pragma once

#include "kondctl/commands/command_tree.hpp"

#include <vector>

/// The command line of `hold --stdio`.
namespace konductor::kondctl {

/// Gives the verb `hold` to each kind that grants claims and lacks it, so that a client library can use any kind in one
/// way. Without --stdio such a verb would mislead: a signal cannot say whether the work has succeeded.
[[nodiscard]] std::vector<core::KindDeclaration> with_hold(std::vector<core::KindDeclaration> kinds);

/// Parses --parent-pid, if it was given.
Result<void> take_parent_pid(const RawCommandLine& raw, std::optional<int>& parent);
/// Checks --stdio, --parent-pid and --signal-parent, and writes them to `options`.
Result<void> take_stdio_flags(const RawCommandLine& raw, HoldingOptions& options);

}  // namespace konductor::kondctl

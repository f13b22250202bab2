#pragma once

#include "kondctl/commands/command_tree.hpp"

#include <vector>

/// The flags of `hold --stdio`, which holds a claim for its parent process, usually an SDK, until standard input ends.
namespace konductor::kondctl {

/// Adds the verb `hold` to each kind that grants claims and lacks it, so that an SDK can use all kinds alike. Use this
/// only with --stdio: a plain `hold` ends by a signal, which cannot say whether the work has succeeded.
[[nodiscard]] std::vector<core::KindDeclaration> with_hold(std::vector<core::KindDeclaration> kinds);

/// Parses --parent-pid, if it was given.
Result<void> take_parent_pid(const RawCommandLine& raw, std::optional<int>& parent);
/// Checks --stdio, --parent-pid and --signal-parent, and writes them to `options`.
Result<void> take_stdio_flags(const RawCommandLine& raw, HoldingOptions& options);

}  // namespace konductor::kondctl

#pragma once

#include "kondctl/client/console.hpp"
#include "kondctl/commands/options.hpp"
#include "kondctl/protocol/machine/exit_codes.hpp"

#include <span>

namespace konductor::kondctl {

/// Prints who held a primitive when. It opens the session itself, because with --from it needs no cluster.
ExitCode history(const HistoryOptions& options, const GlobalOptions& global,
                 std::span<const core::KindDeclaration> kinds, Console& console, kube::MonoTime started);

}  // namespace konductor::kondctl

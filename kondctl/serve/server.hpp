#pragma once

#include "kondctl/client/console.hpp"
#include "kondctl/commands/options.hpp"

#include <span>

namespace konductor::kondctl {

/// `kondctl serve`: runs the commands that the parent process sends as JSON lines, all on one event loop. It returns
/// when standard input or the parent ends.
ExitCode serve(const ServeOptions& options, const GlobalOptions& global, std::span<const core::KindDeclaration> kinds,
               Console& console, kube::MonoTime started);

}  // namespace konductor::kondctl

#pragma once

#include "kondctl/client/console.hpp"
#include "kondctl/commands/options.hpp"

#include <span>

namespace konductor::kondctl {

/// Serves the calls of the parent process until standard input ends, or the parent does: `kondctl serve`.
ExitCode serve(const ServeOptions& options, const GlobalOptions& global, std::span<const core::KindDeclaration> kinds,
               Console& console, kube::MonoTime started);

}  // namespace konductor::kondctl

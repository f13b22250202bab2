#pragma once

#include "kondctl/client/console.hpp"
#include "kondctl/commands/options.hpp"

#include <span>
#include <string>

namespace konductor::kondctl {

/// Runs `kondctl plugin verify`. `trusted` are the directories of --trust-plugin-dir. Call it before there are threads.
ExitCode verify_plugin(const PluginVerifyOptions& options, Format format, std::span<const std::string> trusted,
                       Console& console);

}  // namespace konductor::kondctl

#pragma once

#include "core/loader/plugin_registry.hpp"
#include "kondctl/client/console.hpp"

namespace konductor::kondctl {

/// `kondctl check`. A kubeconfig that cannot be used is a failed check too.
ExitCode check_cluster(const CheckOptions& options, const GlobalOptions& global, const core::PluginRegistry& plugins,
                       Console& console, kube::MonoTime started);

}  // namespace konductor::kondctl

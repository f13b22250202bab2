#pragma once

#include "kube/config/kubeconfig.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/error.hpp"

#include <string>

namespace konductor::kube {

struct ConfigOptions {
  std::string kubeconfig;  // --kubeconfig; empty: not given
  std::string context;     // --context; empty: the current one
};

/// Finds the cluster like kubectl: by --kubeconfig, else $KUBECONFIG, else ~/.kube/config. The files of $KUBECONFIG are
/// merged, and missing ones are skipped. Without --kubeconfig, if no file configures anything, the Pod's service
/// account is used. Then adds the proxy from the environment, if any. The error says what was tried. An exec plugin
/// that the user's kuberc does not allow is an error too.
Result<ClusterAccess> load_config(const ConfigOptions& options, const Environment& environment);

/// Returns the name of the context that load_config() chooses. It is empty without a kubeconfig, as in a Pod.
[[nodiscard]] std::string chosen_context(const ConfigOptions& options, const Environment& environment);

}  // namespace konductor::kube

#pragma once

#include "kube/client/clock.hpp"

#include <string>

namespace konductor::core {

inline constexpr const char* default_metrics_address = "127.0.0.1:9472";

/// The options that `konductor` and `konductor jobs` have in common.
struct ControllerOptions {
  std::string kubeconfig;
  std::string context;
  bool leader_elect = false;
  std::string leader_elect_namespace;  // empty: the Pod's or kubeconfig's, or else konductor-system
  std::string identity;                // name of this replica; empty: host name plus a random suffix
  kube::Duration lease_duration{0};    // see kube::ElectorSettings
  kube::Duration renew_deadline{0};
  kube::Duration retry_period{0};
  std::string metrics_address = default_metrics_address;
  int kube_api_qps = 1000;  // requests per second to the API server; 0: no limit
  int kube_api_burst = 2000;
};

}  // namespace konductor::core

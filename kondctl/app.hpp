#pragma once

#include "kube/client/clock.hpp"

#include <string>
#include <vector>

namespace konductor::kondctl {

/// Runs kondctl and returns its exit code. --timeout counts from `started`. `program` is argv[0]: kubectl-NAME makes
/// kondctl the plugin `kubectl NAME`, and kubectl_complete-NAME makes it that plugin's completion helper.
int run(const std::string& program, const std::vector<std::string>& args, kube::MonoTime started);

}  // namespace konductor::kondctl

#pragma once

#include "kube/client/clock.hpp"

#include <string>
#include <vector>

namespace konductor::kondctl {

/// Runs the whole program and returns its exit code. --timeout counts from `started`. If `program` is kubectl-NAME,
/// users type `kubectl NAME`. If it is kubectl_complete-NAME, kubectl calls it to complete such a command line.
int run(const std::string& program, const std::vector<std::string>& args, kube::MonoTime started);

}  // namespace konductor::kondctl

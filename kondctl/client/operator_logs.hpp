#pragma once

#include "kondctl/client/session.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

/// The log of one container of the operator.
struct OperatorLog {
  kube::NamespacedName pod;
  std::string container;
  bool is_previous = false;  // of the container before the last restart
  bool is_running = false;
  bool may_be_gone = false;  // the Pod has ended or is being deleted, or the kubelet has lost the container
};

/// Returns the logs that the kubelets have: for each Pod the present container's, and the one before it. It is an error
/// if there is none.
[[nodiscard]] Result<std::vector<OperatorLog>> find_operator_logs(Session& session);

/// Gives `take` the log in pieces, until it returns false.
[[nodiscard]] Result<void> read_operator_log(Session& session, const OperatorLog& log,
                                             const std::function<bool(std::string_view)>& take);

}  // namespace konductor::kondctl

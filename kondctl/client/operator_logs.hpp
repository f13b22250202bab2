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

/// Lists the logs of each operator Pod's current and previous container.
[[nodiscard]] Result<std::vector<OperatorLog>> find_operator_logs(Session& session);
/// Returns the error for an empty result of find_operator_logs().
[[nodiscard]] Error no_operator_log();

/// Streams the log to `consume` in chunks, until the log ends or `consume` returns false.
[[nodiscard]] Result<void> read_operator_log(Session& session, const OperatorLog& log,
                                             const std::function<bool(std::string_view)>& consume);

}  // namespace konductor::kondctl

#pragma once

#include "kube/values/error.hpp"

namespace konductor::kondctl {

/// The exit codes of all verbs. They never change, because users' podFailurePolicy rules contain them.
enum class ExitCode : int {
  done = 0,
  failed = 1,         // an error without an exit code of its own
  usage = 2,          // wrong command line, kubeconfig or environment
  not_available = 3,  // not available now, and --wait was not given
  no_such_object = 4,
  refused = 5,      // the server or the primitive refused: forbidden, denied, invalid
  unreachable = 6,  // the API server or the operator does not respond
  not_met = 7,      // a condition that kondctl waited for has failed
  timed_out = 124,
  lost = 125,  // the claim was held, and then lost
  interrupted = 130,
  terminated = 143
};

[[nodiscard]] ExitCode exit_code_for(Errc code) noexcept;
[[nodiscard]] ExitCode exit_code_for(const Error& error) noexcept;

}  // namespace konductor::kondctl

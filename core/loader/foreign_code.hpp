#pragma once

namespace konductor::core {

/// A scope guard for running a plugin's code in the host's own process. Meanwhile stdout is redirected to stderr, and
/// exit() ends the process with 1, because exit code 0 would look like a grant. Only for the main thread.
class ForeignCode {
 public:
  ForeignCode();
  ~ForeignCode();
  ForeignCode(const ForeignCode&) = delete;
  ForeignCode& operator=(const ForeignCode&) = delete;

 private:
  int output_;  // a duplicate of the original stdout; negative if stdout was closed or dup failed
};

/// Sends all later standard output to standard error. Call this before exit(), which runs the plugins' destructors.
void divert_output();

}  // namespace konductor::core

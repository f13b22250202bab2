#pragma once

namespace konductor::core {

/// Lives while a plugin's code runs in the host's own process. Its standard output goes to standard error meanwhile,
/// and its exit(0) ends the process with 1, so that it does not look like a grant. Only for the main thread.
class ForeignCode {
 public:
  ForeignCode();
  ~ForeignCode();
  ForeignCode(const ForeignCode&) = delete;
  ForeignCode& operator=(const ForeignCode&) = delete;

 private:
  int output_;  // our standard output; negative: it was closed, or could not be kept
};

/// Sends all later standard output to standard error. Call this before exit(), which runs the plugins' destructors.
void divert_output();

}  // namespace konductor::core

#pragma once

#include <sys/types.h>

namespace konductor::kondctl {

/// Lets this thread read /proc/PID of a process that has changed from root to another user, as after gosu. Root in a
/// container lacks CAP_SYS_PTRACE, so Linux compares our fsuid with the process's user. This object sets the fsuid to
/// that user while it lives. It does nothing unless we are root, and is safe after fork().
class ProcessAccess {
 public:
  explicit ProcessAccess(int directory) noexcept;  // `directory` is /proc/PID, opened
  ~ProcessAccess();
  ProcessAccess(const ProcessAccess&) = delete;
  ProcessAccess& operator=(const ProcessAccess&) = delete;

 private:
  bool has_changed_user_ = false;
  int parent_death_signal_ = 0;  // Linux clears it at each change of the user
};

}  // namespace konductor::kondctl

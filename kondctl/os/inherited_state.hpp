#pragma once

#include <bitset>
#include <csignal>
#include <sys/types.h>
#include <vector>

namespace konductor::kondctl {

inline constexpr int last_signal = 64;

/// The open files, and the ignored and blocked signals, that this process has from its parent. A user's command gets
/// these, and none of ours.
class InheritedState {
 public:
  InheritedState();  // construct it before you open files or catch signals

  /// Replaces this process with a command, or returns errno. It may be called between fork() and exec().
  [[nodiscard]] int exec(char** argv, char** environment) const;

 private:
  std::vector<int> files_;  // descriptors above 2, in ascending order
  std::bitset<last_signal + 1> ignored_;
  sigset_t blocked_{};
};

/// As fork(), but the child has all signals blocked, so that none of our handlers runs in it.
[[nodiscard]] pid_t fork_with_signals_blocked();

}  // namespace konductor::kondctl

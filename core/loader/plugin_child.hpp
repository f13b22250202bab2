#pragma once

#include "core/loader/child_timeout.hpp"
#include "core/loader/memory_budget.hpp"
#include "kube/values/error.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <sys/types.h>
#include <vector>

namespace konductor::core {

/// The child is this same program, started with `child_argument FILE` and the descriptors below. Each message on the
/// socket is a MessageSize and then that many bytes. The child first sends an error message, or an empty one if ready.
inline constexpr const char* child_argument = "--decide-for-parent";
inline constexpr int child_socket = 3;
inline constexpr int child_library = 4;
using MessageSize = std::uint64_t;

/// The parent's handle on the child process of one plugin. All calls block. Only one thread may use it.
class PluginChild {
 public:
  /// How to detect that the plugin's file was overwritten in place. Hashing the content slows the program's start.
  enum class Compare { content, time };

  /// Keeps the file open. So each child gets this version of the plugin, also after an upgrade has replaced the file.
  PluginChild(std::string file, Compare compare);
  ~PluginChild();
  PluginChild(const PluginChild&) = delete;
  PluginChild& operator=(const PluginChild&) = delete;

  bool check_alive();  // returns false before the first start(), and after the child has ended
  /// Starts the child, and waits until it has loaded the plugin. The Error is Errc::unavailable. The child's stdout and
  /// stderr go to the descriptor `output`, or else to /dev/null.
  Result<void> start(std::optional<int> output);
  /// Sends a request, and returns the response, which is valid until the next call. After an Error the child is gone.
  /// Errc::plugin_incompatible: the child died; Errc::timeout: the plugin hangs; Errc::unavailable: the child could not
  /// run. The Error's message lacks a subject.
  Result<std::string_view> call(std::string_view request);
  /// Kills the child. Returns how it ended, which may have happened earlier: "crashed (Segmentation fault)".
  std::string end();
  /// Kills a child that has outgrown its MemoryBudget, and returns its size. The last response stays valid.
  std::optional<std::size_t> end_if_grown();

 private:
  Result<void> spawn(std::optional<int> output);
  [[nodiscard]] std::size_t fingerprint() const;
  Result<void> send(std::string_view message, ChildTimeout& timeout);
  Result<std::string_view> receive(ChildTimeout& timeout);
  Result<void> receive_bytes(char* to, std::size_t count, ChildTimeout& timeout);
  Result<void> wait_for(short event, ChildTimeout& timeout);
  void close_socket();

  std::string file_;
  int library_ = -1;
  Compare compare_;
  std::size_t fingerprint_;
  pid_t pid_ = -1;
  int socket_ = -1;
  std::optional<MemoryBudget> memory_;  // of the last child that was started
  std::vector<pid_t> unreaped_;         // children that were killed while they could not run
  std::vector<char> response_;
};

}  // namespace konductor::core

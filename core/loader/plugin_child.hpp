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

/// The child is this program with the arguments `child_argument FILE`, and with these descriptors. Each message on the
/// socket is a MessageSize and so many bytes. The child begins with one that says why it cannot serve, or is empty.
inline constexpr const char* child_argument = "--decide-for-parent";
inline constexpr int child_socket = 3;
inline constexpr int child_library = 4;
inline constexpr int child_out_of_memory = 212;  // its exit code
using MessageSize = std::uint64_t;

/// The child process of one plugin, as its parent sees it. All calls block. Only one thread may use it.
class PluginChild {
 public:
  /// How a file that was overwritten in place is noticed. To read its content delays the start of a program.
  enum class Compare { content, time };

  /// Keeps the file open. So each child gets this version of the plugin, also after an upgrade has replaced the file.
  PluginChild(std::string file, Compare compare);
  ~PluginChild();
  PluginChild(const PluginChild&) = delete;
  PluginChild& operator=(const PluginChild&) = delete;

  /// Returns false before the first start(), and after the child has ended.
  bool check_alive();
  /// Starts the child, and waits until it has opened the plugin. The Error is Errc::unavailable.
  /// All that it prints goes to the descriptor `output`. Without one it is dropped.
  Result<void> start(std::optional<int> output);
  /// Returns the child's answer, which is valid until the next call. After an Error there is no child. Its text
  /// continues "the decision ...". Errc::plugin_incompatible: the child has died; Errc::timeout: the plugin hangs;
  /// Errc::unavailable: the child could not run.
  Result<std::string_view> ask(std::string_view question);
  /// Kills the child. Returns how it has ended, which may have been earlier: "crashed (Segmentation fault)".
  std::string end();
  /// Ends a child that keeps more than its MemoryBudget allows, and returns its size. The last answer stays valid.
  std::optional<std::size_t> end_if_grown();

 private:
  Result<void> spawn(std::optional<int> output);
  [[nodiscard]] std::size_t fingerprint() const;
  Result<void> send(std::string_view message, Patience& patience);
  Result<std::string_view> receive(Patience& patience);
  Result<void> receive_bytes(char* to, std::size_t count, Patience& patience);
  Result<void> wait_for(short event, Patience& patience);
  void forget();

  std::string file_;
  int library_ = -1;
  Compare compare_;
  std::size_t fingerprint_;
  pid_t pid_ = -1;
  int socket_ = -1;
  std::optional<MemoryBudget> memory_;  // of the last child that was started
  std::vector<pid_t> unreaped_;         // killed while they could not run
  std::vector<char> answer_;
};

}  // namespace konductor::core

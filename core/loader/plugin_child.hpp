#pragma once

#include "core/loader/patience.hpp"
#include "kube/values/error.hpp"

#include <cstddef>
#include <cstdint>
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
using MessageSize = std::uint64_t;

/// The child process of one plugin, as its parent sees it. All calls block. Only one thread may use it.
class PluginChild {
 public:
  /// Keeps the file open. So each child gets this version of the plugin, also after an upgrade has replaced the file.
  explicit PluginChild(std::string file);
  ~PluginChild();
  PluginChild(const PluginChild&) = delete;
  PluginChild& operator=(const PluginChild&) = delete;

  /// Returns false before the first start(), and after the child has ended.
  bool check_alive();
  /// Starts the child, and waits until it has opened the plugin. The Error is Errc::unavailable.
  Result<void> start();
  /// Returns the child's answer, which is valid until the next call. After an Error there is no child. Its text
  /// continues "the decision ...". Errc::plugin_incompatible: the child has died; Errc::timeout: the plugin hangs;
  /// Errc::unavailable: the child could not run.
  Result<std::string_view> ask(std::string_view question);
  /// Kills the child. Returns how it has ended, which may have been earlier: "crashed (Segmentation fault)".
  std::string end();

 private:
  Result<void> spawn();
  Result<void> send(std::string_view message, Patience& patience);
  Result<std::string_view> receive(Patience& patience);
  Result<void> receive_bytes(char* to, std::size_t count, Patience& patience);
  Result<void> wait_for(short event, Patience& patience);
  void forget();

  std::string file_;
  int library_ = -1;
  std::size_t library_digest_ = 0;
  pid_t pid_ = -1;
  int socket_ = -1;
  std::vector<pid_t> unreaped_;  // killed while they could not run
  std::vector<char> answer_;
};

}  // namespace konductor::core

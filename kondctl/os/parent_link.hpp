#pragma once

#include "kube/os/clock.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include <array>
#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <sys/types.h>

namespace konductor::kondctl {

/// Talks to the parent process through standard input and output without ever blocking, and notices its death.
class ParentLink {
 public:
  struct Hooks {
    std::function<void(std::string_view bytes)> read;  // no bytes: standard input has ended
    std::function<void()> orphaned;                    // the parent has died
    std::function<std::string()> next;                 // returns the next text to write; empty: there is none
  };

  /// `parent` is 0 if that is outside of our PID namespace, as after `kubectl exec`. Its death is then not noticed.
  ParentLink(const boost::asio::any_io_executor& executor, pid_t parent, Hooks hooks);
  /// Makes the standard files blocking again, because a shell may share them.
  ~ParentLink();
  ParentLink(const ParentLink&) = delete;
  ParentLink& operator=(const ParentLink&) = delete;

  /// Writes the strings from Hooks::next until standard output is full, and continues when it is writable again.
  void write();
  /// Writes the rest without the event loop. Gives up if standard output stays full for `timeout`.
  void flush(std::chrono::milliseconds timeout);

  [[nodiscard]] pid_t parent() const { return parent_; }
  [[nodiscard]] bool has_parent() const;
  void signal_parent(int number) const;

 private:
  void read();
  void await_orphaning();
  bool write_some();  // returns whether something is left to write

  Hooks hooks_;
  pid_t parent_;
  int input_flags_;  // of fcntl(2), for the destructor to restore
  int output_flags_;
  boost::asio::posix::stream_descriptor input_;
  boost::asio::posix::stream_descriptor output_;
  boost::asio::posix::stream_descriptor parent_file_;  // a pidfd; closed if the kernel or a sandbox has none
  kube::BootTimer parent_timer_;                       // polls getppid() if there is no pidfd
  std::array<char, 512> received_{};
  std::string unwritten_;
  bool awaits_writable_ = false;
};

}  // namespace konductor::kondctl

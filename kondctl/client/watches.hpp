#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/protocol/machine/exit_codes.hpp"
#include "kube/http/watch_driver.hpp"

#include <memory>
#include <optional>
#include <vector>

namespace konductor::kondctl {

/// A set of list-and-watch loops on the event loop of a session. The session must outlive this object.
class Watches {
 public:
  explicit Watches(Session& session) : session_(session) {}
  ~Watches() { stop(); }
  Watches(const Watches&) = delete;
  Watches& operator=(const Watches&) = delete;

  /// Starts a watch. The consumer gets its first event after this has returned. The driver lives as long as `this`.
  kube::WatchDriver& start(kube::WatchSettings settings, kube::WatchDriver::Consumer consumer);
  /// Runs the event loop until finish() or a signal, and then closes the session's connections.
  ExitCode run();
  void finish(ExitCode code);  // makes run() return; the first code counts
  void stop();                 // ends all watches, but not the event loop
  [[nodiscard]] bool is_finished() const { return code_.has_value(); }
  [[nodiscard]] bool has_stopped() const { return has_stopped_; }

 private:
  Session& session_;
  std::vector<std::shared_ptr<kube::WatchDriver>> drivers_;  // each is shared with its coroutine
  std::optional<ExitCode> code_;
  bool has_stopped_ = false;
};

}  // namespace konductor::kondctl

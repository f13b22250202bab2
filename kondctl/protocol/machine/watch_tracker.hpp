#pragma once

#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kondctl/protocol/machine/retry_delay.hpp"
#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <memory>
#include <optional>

namespace konductor::kondctl {

/// Tracks a state machine's watch of one object, and schedules the GET that follows when the watch ends. If RBAC
/// forbids watches, it schedules GETs with growing pauses instead.
class WatchTracker {
 public:
  WatchTracker(const MachineSettings& settings, MonoTime started)
      : poll_at_(started),
        poll_delay_(settings.poll_first),
        max_poll_delay_(settings.retry_max),
        jitter_(settings.seed) {}

  struct Update {
    std::shared_ptr<const nlohmann::json> object;  // null: the object was deleted
  };

  [[nodiscard]] bool is_running() const { return id_ != 0; }
  [[nodiscard]] bool is_allowed() const { return !polling_; }
  [[nodiscard]] std::uint64_t id() const { return id_; }  // 0 while no watch runs
  /// Returns when to send the next GET while no watch runs.
  [[nodiscard]] MonoTime poll_at() const { return poll_at_; }

  /// Begins a watch, and returns its timeoutSeconds. The value is random, so that the watches of many clients that
  /// started together do not end together.
  [[nodiscard]] int begin(std::uint64_t id, MonoTime now);
  void adopt(std::uint64_t id, MonoTime now);  // takes over a running watch from another machine
  void drop() { id_ = 0; }                     // ignores all further events of the watch
  void set_poll_at(MonoTime time) { poll_at_ = time; }
  void forbid() { polling_ = true; }  // never watch again, only poll
  /// Returns the update if the event belongs to this watch and carries one. If the watch has ended, schedules a GET.
  [[nodiscard]] std::optional<Update> on_event(const MachineEvent& event, MonoTime now, RetryDelay& delay);
  /// Schedules the next GET. The pause doubles with each call.
  void plan_poll(MonoTime now);

 private:
  [[nodiscard]] bool has_id(std::uint64_t id) const { return id != 0 && id == id_; }
  void end(const std::optional<Error>& error, MonoTime now, RetryDelay& delay);

  std::uint64_t id_ = 0;
  bool polling_ = false;
  MonoTime since_;  // start of the latest watch
  MonoTime poll_at_;
  Duration poll_delay_;
  Duration max_poll_delay_;
  Jitter jitter_;
};

}  // namespace konductor::kondctl

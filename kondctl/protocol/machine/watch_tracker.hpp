#pragma once

#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kondctl/protocol/machine/retry_delay.hpp"
#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <memory>
#include <optional>

namespace konductor::kondctl {

/// Tracks the only watch of a machine, and says when to look instead. A look follows when the watch has ended. If
/// watches are forbidden, looks come again and again.
class WatchTracker {
 public:
  WatchTracker(const MachineSettings& settings, MonoTime started)
      : look_at_(started), poll_delay_(settings.poll_first), poll_most_(settings.retry_max), jitter_(settings.seed) {}

  /// The news that a watch brings.
  struct News {
    std::shared_ptr<const nlohmann::json> object;  // null: the object was deleted
  };

  [[nodiscard]] bool runs() const { return id_ != 0; }
  [[nodiscard]] bool is_allowed() const { return !polling_; }
  /// Returns 0 while no watch runs.
  [[nodiscard]] std::uint64_t id() const { return id_; }
  /// Returns when to look while no watch runs.
  [[nodiscard]] MonoTime look_at() const { return look_at_; }

  /// Begins a watch. Returns how many seconds the server shall let it run. This is a random number: if a thousand
  /// clients began together, their watches must not end together.
  [[nodiscard]] int begin(std::uint64_t id, MonoTime now);
  /// Tracks a watch that runs already.
  void adopt(std::uint64_t id, MonoTime now);
  /// Ignores all further events of the watch.
  void drop() { id_ = 0; }
  void look_at(MonoTime time) { look_at_ = time; }
  void forbid() { polling_ = true; }
  /// Takes an event of the watch. Returns its news, if any. If the watch has ended, the next look is due after a pause.
  /// Ignores all other events.
  [[nodiscard]] std::optional<News> follow(const MachineEvent& event, MonoTime now, RetryDelay& delay);
  /// Call this when a look was answered. The pauses between looks grow.
  void plan_look(MonoTime now);

 private:
  [[nodiscard]] bool is(std::uint64_t id) const { return id != 0 && id == id_; }
  void end(const std::optional<Error>& error, MonoTime now, RetryDelay& delay);

  std::uint64_t id_ = 0;
  bool polling_ = false;
  MonoTime since_;
  MonoTime look_at_;
  Duration poll_delay_;
  Duration poll_most_;
  Jitter jitter_;
};

}  // namespace konductor::kondctl

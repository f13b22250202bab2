#pragma once

#include "kube/client/clock.hpp"

#include <optional>

namespace konductor::engine {

/// Implements --withhold-grants: the operator grants nothing for a while after its start. This is for an etcd that was
/// restored from a backup, and so may lack holders that are still working.
class Withholding {
 public:
  explicit Withholding(kube::Duration time) : time_(time) {}

  void start(kube::MonoTime now) {  // only the first call counts
    if (!end_) end_ = now + time_;
  }
  [[nodiscard]] bool is_active(kube::MonoTime now) const { return end_ && now < *end_; }
  /// Returns when withholding ends. start() must have been called before.
  [[nodiscard]] kube::MonoTime end() const { return *end_; }

  /// Sets or clears active_until(). Returns true if withholding has begun or ended since the last call.
  bool update(kube::Now now) {
    if (is_active(now.mono) == active_until_.has_value()) return false;
    if (active_until_) {
      active_until_.reset();
    } else {
      active_until_ = now.server + (*end_ - now.mono);
    }
    return true;
  }
  void on_clock_jump(kube::Now now) {
    if (active_until_) active_until_ = now.server + (*end_ - now.mono);
  }
  /// Returns the end in the server's time, as of the last update(). Nullopt: grants are not withheld.
  [[nodiscard]] const std::optional<kube::WallTime>& active_until() const { return active_until_; }

 private:
  kube::Duration time_;
  std::optional<kube::MonoTime> end_;
  std::optional<kube::WallTime> active_until_;
};

}  // namespace konductor::engine

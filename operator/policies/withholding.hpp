#pragma once

#include "kube/client/clock.hpp"

#include <optional>

namespace konductor::engine {

/// After its start, an operator can withhold all grants for a while. This is for an etcd that was restored from a
/// backup: it may lack holders that are still working.
class Withholding {
 public:
  explicit Withholding(kube::Duration time) : time_(time) {}

  void start(kube::MonoTime now) {
    if (!end_) end_ = now + time_;
  }
  [[nodiscard]] bool is_active(kube::MonoTime now) const { return end_ && now < *end_; }
  /// Returns when withholding ends. start() must have been called before.
  [[nodiscard]] kube::MonoTime end() const { return *end_; }

  /// Returns true if withholding has begun or ended since the last call.
  bool announce(kube::Now now) {
    if (is_active(now.mono) == announced_.has_value()) return false;
    announced_ = announced_ ? std::nullopt : std::optional(now.server + (*end_ - now.mono));
    return true;
  }
  /// Returns the end by the last announce(). Nullopt: grants are not withheld.
  [[nodiscard]] const std::optional<kube::WallTime>& announced() const { return announced_; }

 private:
  kube::Duration time_;
  std::optional<kube::MonoTime> end_;
  std::optional<kube::WallTime> announced_;
};

}  // namespace konductor::engine

#pragma once

#include "kube/client/clock.hpp"

#include <optional>
#include <string_view>

namespace konductor::kube {

/// Estimates the API server's wall clock: its Date header plus our monotonic time since then. It is accurate to about a
/// second. It goes back only if the server's clock was set back by more than ten seconds.
class ServerClock {
 public:
  /// `date` is the Date header of a response read at `now`, to a request sent at `sent`. An invalid date is ignored.
  void learn(std::string_view date, MonoTime sent, MonoTime now);

  /// Returns `local_time` until the first Date header. After that, consecutive calls never return the same time.
  WallTime now(MonoTime now, WallTime local_time);

 private:
  std::optional<Duration> offset_;  // server's clock minus monotonic clock, both since their epochs
  MonoTime offset_changed_at_{};
  WallTime last_ = WallTime::min();  // the last result of now(); min() lets the next result be any time
};

}  // namespace konductor::kube

#pragma once

#include "kube/client/clock.hpp"

#include <optional>
#include <string_view>

namespace konductor::kube {

/// The API server's wall clock: its last Date header, moved on by our monotonic clock. It is right to about a second,
/// because the header has whole seconds. It goes back only if the server's clock was set back by more than ten seconds.
class ServerClock {
 public:
  /// `date` is the header of an answer that was read at `now`, to a request that began at `sent`.
  /// A text that is no date is ignored.
  void learn(std::string_view date, MonoTime sent, MonoTime now);

  /// Returns `own`, our wall clock, until the server has told its time. After that no two calls in a row
  /// return the same time.
  WallTime now(MonoTime now, WallTime own);

 private:
  std::optional<Duration> offset_;  // server's clock minus monotonic clock, both since their epochs
  MonoTime learned_{};              // when the offset changed
  WallTime last_ = WallTime::min();
};

}  // namespace konductor::kube

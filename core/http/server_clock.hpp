#pragma once

#include "client/clock.hpp"

#include <optional>
#include <string_view>

namespace konductor::io {

/// The API server's wall clock: its last Date header, moved on by our monotonic clock. It is right to about a second,
/// because the header has whole seconds. It never goes back.
class ServerClock {
 public:
  /// `date` is the header's value. Anything else is ignored.
  void learn(std::string_view date, runtime::MonoTime now);

  /// Returns `own`, our wall clock, until the server has told its time. After that each call returns a later time.
  runtime::WallTime now(runtime::MonoTime now, runtime::WallTime own);

 private:
  std::optional<runtime::Duration> offset_;  // server's clock minus monotonic clock, both since their epochs
  runtime::WallTime last_ = runtime::WallTime::min();
};

}  // namespace konductor::io

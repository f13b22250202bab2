#pragma once

#include "kube/client/clock.hpp"

#include <chrono>

namespace konductor::core {

/// Delays a plan until its dependencies are cached, or a timeout has passed. Otherwise each restart would briefly
/// publish a decision made without them.
class PendingDependencies {
 public:
  enum class Next {
    carry_out,     // apply the plan
    decide_again,  // the new dependencies are cached already, but the plan was made without them
    wait           // do not apply the plan; decide again when the objects arrive, or at until()
  };

  /// Call this after each decision. `asked`: its dependencies have changed. `unanswered`: some are not cached yet.
  Next after_decision(bool asked, bool unanswered, kube::MonoTime now) {
    if (asked) {
      since_ = now;
      ++rounds_;
    }
    const bool in_time = now < until() && rounds_ <= max_rounds;
    if (in_time && unanswered) return Next::wait;
    if (in_time && asked) return Next::decide_again;
    rounds_ = 0;
    return Next::carry_out;
  }

  [[nodiscard]] kube::MonoTime until() const { return since_ + timeout; }

 private:
  static constexpr kube::Duration timeout = std::chrono::seconds{5};
  static constexpr int max_rounds = 3;  // limits a plugin that asks for something else each time

  kube::MonoTime since_{};  // when the decision last asked for something new
  int rounds_ = 0;          // decisions that asked for something new since the last one was carried out
};

}  // namespace konductor::core
